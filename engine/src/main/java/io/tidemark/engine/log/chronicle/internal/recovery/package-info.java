// SPDX-License-Identifier: Apache-2.0
/** Rebuilds a log from its files. */
@NullMarked
package io.tidemark.engine.log.chronicle.internal.recovery;

import org.jspecify.annotations.NullMarked;
