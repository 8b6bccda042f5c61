// SPDX-License-Identifier: Apache-2.0
/** Tiered storage on real processes, with faults of nodes and of the store. */
@NullMarked
package io.tidemark.chaos.tier;

import org.jspecify.annotations.NullMarked;
