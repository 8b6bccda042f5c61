// SPDX-License-Identifier: Apache-2.0
/** Measures the backup and restore commands as the distribution runs them, on a three-node cluster. */
@NullMarked
package io.tidemark.benchmarks.backup;

import org.jspecify.annotations.NullMarked;
