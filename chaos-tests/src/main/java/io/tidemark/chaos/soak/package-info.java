// SPDX-License-Identifier: Apache-2.0
/** Soak tests: saturated CPUs must get no node declared dead, and churn must make no resource grow. */
@NullMarked
package io.tidemark.chaos.soak;

import org.jspecify.annotations.NullMarked;
