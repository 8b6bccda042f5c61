// SPDX-License-Identifier: Apache-2.0
/**
 * The simulated machines and what connects them.
 *
 * <ul>
 *   <li>Time and chance: {@code World} runs each {@code Event} in virtual time, and {@code Prng} is the only source of
 *       randomness. {@code SimProcess}, {@code SimThread} and {@code SimClock} stand in for a process, a thread and a clock.
 *   <li>Brokers: a {@code Machine} keeps its {@code SimDisk} and {@code SimLog}s across restarts. {@code SimBroker} is one
 *       process on it, with the production request layer ({@code SimRequests}) and health checks.
 *   <li>Network: {@code SimNetwork} loses, delays and repeats messages, and {@code SimConnection} is an ordered stream over
 *       it. {@code SimFetches} and {@code SimReplicaStream} carry replication; {@code SimLink} and {@code SimCopier}, a mirror.
 *   <li>Metadata: {@code SimQuorum} is the log, {@code SimVoter} applies it, and {@code SimMetadataClient} follows it.
 *   <li>Transactions: {@code SimCoordinators} hosts both coordinators, and {@code SimTransactionPeers} carries their calls.
 *   <li>The run: {@code Stage} gives access to all parts, and {@code SimulationConfig} is its shape. Events go to the
 *       {@code Witness}. {@code Truth} holds what a partition ever committed, {@code OriginalBatches} undoes compaction for the
 *       comparison, and {@code ScannedLog} caches what is derived from a log.
 * </ul>
 */
@NullMarked
package io.tidemark.simulator.simulation.cluster;

import org.jspecify.annotations.NullMarked;
