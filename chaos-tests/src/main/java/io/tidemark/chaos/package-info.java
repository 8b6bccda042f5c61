// SPDX-License-Identifier: Apache-2.0
/** Chaos runs and campaigns of runs. A run consists of a cluster, clients, faults and the final checks. */
@NullMarked
package io.tidemark.chaos;

import org.jspecify.annotations.NullMarked;
