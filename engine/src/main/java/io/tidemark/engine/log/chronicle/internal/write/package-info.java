// SPDX-License-Identifier: Apache-2.0
/** Appends, truncates, fsyncs and deletes. */
@NullMarked
package io.tidemark.engine.log.chronicle.internal.write;

import org.jspecify.annotations.NullMarked;
