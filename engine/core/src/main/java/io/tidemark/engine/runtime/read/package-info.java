// SPDX-License-Identifier: Apache-2.0
/** Caches, queues and bounds for reads of a partition. */
@NullMarked
package io.tidemark.engine.runtime.read;

import org.jspecify.annotations.NullMarked;
