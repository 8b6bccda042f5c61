// SPDX-License-Identifier: Apache-2.0
/** The parts of a shard's event loop. */
@NullMarked
package io.tidemark.engine.runtime.internal.shard;

import org.jspecify.annotations.NullMarked;
