// SPDX-License-Identifier: Apache-2.0
/**
 * The budgets that bound a node's memory: their sizes, derived from the JVM's limits, and the pools that share them between
 * peers. This package allocates no buffer and depends on no other part of the engine.
 */
@NullMarked
package io.tidemark.engine.memory;

import org.jspecify.annotations.NullMarked;
