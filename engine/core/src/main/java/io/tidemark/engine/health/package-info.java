// SPDX-License-Identifier: Apache-2.0
/**
 * Detects gray failures: a broker that still sends heartbeats while its storage hangs or nobody can reach it. The checks
 * run outside the shards and only report; the controller decides. {@code HealthChecks}, {@code StallTimer} and
 * {@code PeerChecks} read no clock and start no thread, so the simulator runs them unchanged.
 */
@NullMarked
package io.tidemark.engine.health;

import org.jspecify.annotations.NullMarked;
