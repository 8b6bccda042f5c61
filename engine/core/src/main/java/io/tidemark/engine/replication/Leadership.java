// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.List;
import java.util.function.Predicate;

/** What the parts of a leader share: one leader epoch of one partition, from election to loss. */
final class Leadership {
    final ReplicationConfig config;
    final ReplicaLog log;
    final int leaderEpoch;
    /** Log end when the epoch began: until the high watermark reaches it, its true value may be higher. */
    final long epochStartOffset;

    final InSyncReplicas isr;
    final Followers followers;
    private PartitionAssignment assignment;
    private boolean leaseValid;
    private long endKeptBackUntilMs = Long.MIN_VALUE;

    Leadership(ReplicationConfig config, ReplicaLog log, PartitionAssignment assignment, boolean leaseValid) {
        this.config = config;
        this.log = log;
        this.assignment = assignment;
        this.leaseValid = leaseValid;
        this.leaderEpoch = assignment.leaderEpoch();
        this.epochStartOffset = isEpochKnown() ? log.epochs().latestStartOffset() : log.logEndOffset();
        this.isr = new InSyncReplicas(assignment.isr());
        this.followers = new Followers(config.brokerId());
        followers.assign(assignment.replicas(), assignment.registered());
    }

    PartitionAssignment assignment() {
        return assignment;
    }

    void setAssignment(PartitionAssignment assignment) {
        this.assignment = assignment;
        followers.assign(assignment.replicas(), assignment.registered());
    }

    /** Whether the lease is valid, so that no other broker can have been elected. */
    boolean isLeaseValid() {
        return leaseValid;
    }

    /** Whether the in-sync replicas are fewer than the minimum (KIP-966), or in too few racks. */
    boolean isBelowMinimum() {
        return !assignment.meetsMinimum(isr.committed());
    }

    /**
     * Whether the high watermark may be reported as the latest offset: it is up to date, no successor can have advanced
     * it, and no predecessor can still report a smaller one.
     */
    boolean mayTellCommittedEnd(long nowMs) {
        return isHighWatermarkCertain() && isGapCommitted() && isLeaseValid() && isPredecessorSilent(nowMs);
    }

    /** Until then, a reader with a position in lost history would take the log end for proof that it has read everything. */
    private boolean isGapCommitted() {
        return log.highWatermark() >= resumeOffset();
    }

    long resumeOffset() {
        return assignment.access().resumeOffset();
    }

    /** Whether every former leader's lease has expired or was revoked by fencing (R60). */
    boolean isPredecessorSilent(long nowMs) {
        return nowMs >= endKeptBackUntilMs;
    }

    boolean isWritable() {
        return assignment.access().mode() == WriteAccess.Mode.PRODUCE;
    }

    /** Whether the log end is final: nobody may append, no marker is due, and no possible successor holds more or less. */
    boolean isSealed() {
        return assignment.access().mode().isClosed()
                && log.lastStableOffset() == log.nextOffset()
                && isConfirmedBy(progress -> progress.endOffset() == log.nextOffset());
    }

    /**
     * Whether every replica that may lead next has fetched in this epoch and meets the condition. The lease counts as
     * in R15.
     */
    boolean isConfirmedBy(Predicate<ReplicaProgress> condition) {
        if (isBelowMinimum() || (assignment.acksNeedLease() && !isLeaseValid())) {
            return false;
        }
        for (ReplicaProgress progress : followers.all()) {
            if (isr.isMaximal(progress.replica) && !(progress.isFetching() && condition.test(progress))) {
                return false;
            }
        }
        return true;
    }

    void keepEndBack(long untilMs) {
        endKeptBackUntilMs = Math.max(endKeptBackUntilMs, untilMs);
    }

    void setLeaseValid(boolean valid) {
        leaseValid = valid;
    }

    /** Whether the log holds the start of this epoch already: the same election was seen before a restart. */
    boolean isEpochKnown() {
        return log.lastEpoch().orElse(-1) == leaderEpoch;
    }

    /** Whether the high watermark is known to be the true one: it has reached where this epoch began (guard G46). */
    boolean isHighWatermarkCertain() {
        return log.highWatermark() >= epochStartOffset;
    }

    /** Whether the metadata allows the follower, under the broker epoch of its fetch, to join the ISR (guard G26). */
    boolean isEligible(ReplicaProgress progress) {
        for (ReplicaLife life : assignment.eligible()) {
            if (life.brokerId() == progress.replica) {
                return life.brokerEpoch() == progress.brokerEpoch();
            }
        }
        return false;
    }

    /** The broker epoch under which a replica is registered; -1 when it is not. */
    long registeredEpoch(int replica) {
        return epochIn(assignment.registered(), replica);
    }

    void reject(long replyToken, ReplicaError error, boolean appended, Effects out) {
        out.emit(new Effect.RejectRequest(
                replyToken,
                error,
                appended,
                assignment.leader(),
                assignment.leaderEpoch(),
                log.firstOffset(),
                log.logEndOffset()));
    }

    private static long epochIn(List<ReplicaLife> lives, int replica) {
        for (ReplicaLife life : lives) {
            if (life.brokerId() == replica) {
                return life.brokerEpoch();
            }
        }
        return -1;
    }
}
