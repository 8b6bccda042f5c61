// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * Tracks whether the leader has accepted a follower's log that may be from before an unclean election or a failback. Leader
 * epochs cannot show that for an empty log, or for records that the leader has already deleted.
 */
final class LogVerification {
    private final ReplicaLog log;
    private boolean isPending;

    LogVerification(ReplicaLog log) {
        this.log = log;
    }

    /** The log counts as unverified until {@link #end}. Only a replica that cannot be elected may begin this. */
    void begin() {
        isPending = true;
    }

    /** The leader has accepted or reset the log. */
    void end() {
        isPending = false;
    }

    /** An empty log has no epoch to compare, but its start and its producer state may belong to records that were lost. */
    boolean lacksEpoch() {
        return isPending && log.lastEpoch().isEmpty() && log.logEndOffset() > 0;
    }

    /** The leader trusts the records below this offset if it has deleted its own, and otherwise resets the log. */
    long reportedHighWatermark() {
        return isPending ? 0 : log.highWatermark();
    }

    /**
     * Whether the follower should claim its records instead of resetting its log to the offset. After a quorum recovery, they may
     * be the only copy of what the leader has uploaded and deleted.
     */
    boolean keepsRecordsBelow(long offset) {
        return isPending
                && log.tier().mayLackCommits()
                && Math.max(log.logStartOffset(), log.tier().endOffset()) < Math.min(offset, log.logEndOffset());
    }

    /** Where a log restarts that the leader resets. One without an epoch goes back to the first offset that is only on disks. */
    long restartOffset(long named, long leaderLogStart) {
        return lacksEpoch()
                ? Math.min(named, Math.max(leaderLogStart, log.tier().endOffset()))
                : named;
    }
}
