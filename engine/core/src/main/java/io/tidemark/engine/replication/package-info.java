// SPDX-License-Identifier: Apache-2.0
/**
 * The replication protocol as pure state machines. Inputs are method calls that carry the time, and outputs are {@link
 * Effect}s. The package uses no thread, clock, randomness, file or socket.
 *
 * <p>The entry class is {@link PartitionReplica}. Its host passes it each {@link PartitionAssignment}, request and
 * result, and executes its effects through an {@link EffectHandler}.
 *
 * <ul>
 *   <li>Leader: {@code PartitionLeader} delegates to {@code LeaderWrites}, {@code LeaderReads}, {@code LeaderTrims},
 *       {@code LeaderImports}, {@code IsrChanges} and {@code Completeness}, which share a {@code Leadership}.
 *   <li>Follower: {@code PartitionFollower}, {@code OpenTransactionCheck} and {@code FollowerReads}.
 *   <li>Log state: {@code ReplicaLog}, with its {@code HighWatermark}, {@link EpochHistory}, {@link ProducerStates} and
 *       {@code ArrivalClock}.
 *   <li>Transactions: {@code LeaderTransactions} handles grants and markers, and {@code MarkerIndex} locates outcomes.
 * </ul>
 *
 * <p>Nothing here is thread-safe. One thread at a time calls a replica: its shard's owner in {@code engine.runtime}, or
 * the simulator.
 */
@NullMarked
package io.tidemark.engine.replication;

import org.jspecify.annotations.NullMarked;
