// SPDX-License-Identifier: Apache-2.0
/**
 * Loads on a replicated log, the same for every {@link io.tidemark.benchmarks.load.LogSystem}: scenarios, generators
 * and their measurements. Open loops count latency from the moment a record was due, so that a stall counts for every
 * record that it would have delayed.
 */
@NullMarked
package io.tidemark.benchmarks.load;

import org.jspecify.annotations.NullMarked;
