// SPDX-License-Identifier: Apache-2.0
/** Comparisons in which all clusters stay running and take short turns, so that a drift in the machine's speed affects all alike. */
@NullMarked
package io.tidemark.benchmarks.turns;

import org.jspecify.annotations.NullMarked;
