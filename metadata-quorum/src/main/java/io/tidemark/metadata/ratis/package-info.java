// SPDX-License-Identifier: Apache-2.0
/**
 * The metadata quorum on Apache Ratis. No other package may use {@code org.apache.ratis}.
 *
 * <p>The entry classes are {@link QuorumNode}, a running voter, {@link DirectoryFormat}, which formats its data
 * directory, and {@link QuorumRebuild}, which recovers a lost quorum offline.
 *
 * <ul>
 *   <li>Raft: {@code QuorumDivision} wraps Ratis, {@code MetadataStateMachine} applies commands, and {@code
 *       ImageSnapshots} stores snapshots.
 *   <li>Active controller: {@code ControllerLoop}, {@code Proposals} and {@code ProcessProbe}.
 *   <li>Bootstrap: {@code QuorumFounding}, {@code QuorumBootstrap} and {@code QuorumOriginFile}.
 *   <li>Membership: {@code QuorumMembership}, {@code VoterDiscovery}, {@code VoterReentry} and {@code
 *       CloseDeadlockBreaker}.
 *   <li>Failover: {@code LeaderWatch}, {@code PathWatch}, {@code StepDownTimer} and {@code Handovers}.
 *   <li>Transport: {@code RaftTransport}, {@code RaftHandshake} and {@code RecipientCheck}.
 * </ul>
 *
 * <p>Ratis' own threads replicate and apply the log. Each node also runs the threads {@code controller}, {@code
 * leader-watch} and {@code quorum-discovery}, suffixed with its id. Bootstrap, reentry, handover, probes and closing
 * use short-lived threads.
 */
@NullMarked
package io.tidemark.metadata.ratis;

import org.jspecify.annotations.NullMarked;
