// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmark results as JSON lines, and the pages generated from them: medians, ratios with their intervals, and plots.
 * Does not depend on systems or loads.
 */
@NullMarked
package io.tidemark.benchmarks.report;

import org.jspecify.annotations.NullMarked;
