// SPDX-License-Identifier: Apache-2.0
/**
 * Executes the effects of the pure replication, group and transaction cores: log I/O, fetches and controller requests.
 *
 * <p>The entry classes are {@link PartitionEngine}, which assembles the parts, {@link PartitionDirectory}, which finds
 * a partition's shard, {@code GroupHost} and {@code TransactionHost}.
 *
 * <ul>
 *   <li>Event loop: a {@link PartitionShard} takes inputs from its {@code Mailbox} and runs one {@link PartitionHost}
 *       per partition.
 *   <li>Metadata: {@link AssignmentTracker} turns images into assignments.
 *   <li>Log access: {@link StoredLogs}, {@code HostLog}, {@code HostReads}, {@code LogFlusher} and {@link
 *       ProducerFold}.
 *   <li>Replication: {@link ReplicaFetchers}, {@link IsrProposer} and {@link BrokerLease}.
 *   <li>Failures: {@code LogFaults}, {@code FailureReports}, {@code DamagedReplicas} and {@code LogEndReports}.
 *   <li>Crash detection: {@link StopReport}, {@link CleanShutdownFile}, {@link RegisteredBoot}, {@link VolumeStamp} and
 *       {@link UntoldReport}.
 *   <li>Coordinators: {@code internal.coordinator}, {@code TransactionGrants} and {@code TransactionCaller}.
 * </ul>
 *
 * <p>A shard runs on one thread at a time: its {@code tidemark-shard} thread or, while that is parked, a network
 * thread. Blocking work runs on the {@link EngineThreads}: {@code tidemark-log} (opening, closing and cold reads),
 * {@code tidemark-flush}, {@code tidemark-cleaner} and {@code tidemark-housekeeping}. All group coordinators share the
 * {@code tidemark-groups} thread, and all transaction coordinators {@code tidemark-transactions}.
 */
@NullMarked
package io.tidemark.engine.runtime;

import org.jspecify.annotations.NullMarked;
