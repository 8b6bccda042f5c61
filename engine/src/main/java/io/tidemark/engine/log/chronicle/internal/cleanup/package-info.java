// SPDX-License-Identifier: Apache-2.0
/** Compaction and checksum verification. */
@NullMarked
package io.tidemark.engine.log.chronicle.internal.cleanup;

import org.jspecify.annotations.NullMarked;
