// SPDX-License-Identifier: Apache-2.0
/** Reads batches through the mappings. */
@NullMarked
package io.tidemark.engine.log.chronicle.internal.read;

import org.jspecify.annotations.NullMarked;
