// SPDX-License-Identifier: Apache-2.0
/** The producer state that outlives records: snapshots and digests. */
@NullMarked
package io.tidemark.engine.log.chronicle.internal.producer;

import org.jspecify.annotations.NullMarked;
