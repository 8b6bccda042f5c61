// SPDX-License-Identifier: Apache-2.0
/** One segment with its index and checkpoint, and immutable views of a log's segments. */
@NullMarked
package io.tidemark.engine.log.chronicle.segment;

import org.jspecify.annotations.NullMarked;
