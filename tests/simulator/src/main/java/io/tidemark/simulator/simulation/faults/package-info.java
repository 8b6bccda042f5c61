// SPDX-License-Identifier: Apache-2.0
/**
 * The faults of a run, and the operators' actions on the cluster.
 *
 * <ul>
 *   <li>A {@code FaultPlan} is a list of {@code Fault}s drawn from the seed. It is plain data, so it can be shrunk and stored.
 *   <li>{@code FaultActions} executes it, and {@code Operator} submits the administrative commands.
 *   <li>{@code ConfigChanges} and {@code Maintenance} cover changes of topic configs and the rarer operations.
 *   <li>{@code TransactionOperator} adds the topics and operations of a run with transactions.
 * </ul>
 */
@NullMarked
package io.tidemark.simulator.simulation.faults;

import org.jspecify.annotations.NullMarked;
