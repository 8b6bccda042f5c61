// SPDX-License-Identifier: Apache-2.0
/**
 * Plans the replica moves that the controller starts by itself. Pure. {@code BalancerDuty} is the entry point and keeps the timers
 * and disk reports. Each pass fills one {@code Plan}: {@code Emptying} first, then {@code Spreading}. {@code Balancer} evens out
 * replica counts, for the command line too.
 */
@NullMarked
package io.tidemark.metadata.control.balance;

import org.jspecify.annotations.NullMarked;
