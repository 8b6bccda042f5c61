// SPDX-License-Identifier: Apache-2.0
/**
 * Checks what transactional clients saw, in the manner of Elle. Pure: the simulator and the chaos campaign both pass a
 * {@code TransactionHistory} to {@code IsolationChecker}, which reports each {@code Anomaly}.
 *
 * <p>Every value is written once, so a record identifies its transaction. {@code Outcomes} infers from the final reads how the
 * transactions with an unknown outcome ended. {@code WriteChecks}, {@code ReadChecks}, {@code CycleChecks} and
 * {@code OffsetChecks} then compare the history with those outcomes.
 */
@NullMarked
package io.tidemark.simulator.isolation;

import org.jspecify.annotations.NullMarked;
