// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.replication.Effects;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.StoredCopy;
import io.tidemark.engine.tier.TierEpochs;
import io.tidemark.engine.tier.TierPolicy;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierStatus;
import org.jspecify.annotations.Nullable;

/** The tier of one replica: its row, its local retention, and on a leader the uploads. Exists only while the partition uses the tier. Shard thread only. */
final class HostTier {
    private static final long CHECK_MS = 500;

    /** How long writes may wait for the store to confirm a log that has to be reset. */
    private static final long URGENT_RESET_MS = 5_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final PartitionHost host;
    private final TierService service;
    private final TierInputs<Effects> core;
    private final TierReads reads;
    private final LocalDeletion deletion;
    private final Runnable replaceLog;
    private TierRecord row;
    private TopicImage topic;
    private @Nullable TierLeader leader;

    /** Null unless the partition is leaving the tier. */
    private @Nullable TierExit exit;

    private long nextCheckMs = Long.MIN_VALUE;
    private long urgentSinceMs = NEVER;
    private boolean isReplacingLog;

    private HostTier(PartitionHost host, TierService service, TierRecord row, TopicImage topic, Runnable replaceLog) {
        this.replaceLog = replaceLog;
        this.host = host;
        this.service = service;
        this.core = TierEpochs.inputsOf(host.replica);
        this.row = row;
        this.topic = topic;
        this.reads = new TierReads(host, service, core, row);
        this.deletion = new LocalDeletion(LocalCopy.of(host), service, host.shard::wallMs, this::onVerified);
        host.log.reads().useTier(reads);
    }

    /**
     * Applies a row, before the assignment of the same image.
     *
     * @param row null if the topic is not tiered
     * @param replaceLog quarantines the log, and opens the replica again with an empty one
     */
    static void update(
            PartitionHost host,
            TierService service,
            @Nullable TierRecord row,
            TopicImage topic,
            Runnable replaceLog,
            long nowMs) {
        HostTier tier = host.tier;
        if (row != null) {
            tier = tier == null ? new HostTier(host, service, row, topic, replaceLog) : tier;
            tier.updateExit(row);
            if (tier.leader != null && !row.getSuspectKey().equals(tier.row.getSuspectKey())) {
                tier.leader.audit().onLoss(row.getSuspectKey());
            }
            tier.row = row;
            tier.topic = topic;
            tier.reads.onRow(row);
        } else if (tier == null) {
            return;
        } else {
            tier.close();
        }
        host.tier = row == null ? null : tier;
        TierInputs<Effects> core = tier.core;
        TierBounds bounds = row == null ? null : TierEpochs.bounds(row);
        // The old leader must not act on a row that may be of a later leader epoch.
        if (host.replica.leaderEpoch()
                != topic.partitions().get(host.key.partition()).leaderEpoch()) {
            tier.resign();
        }
        tier.nextCheckMs = Long.MIN_VALUE;
        host.accept((r, now, out) -> core.onBounds(bounds, out), nowMs);
    }

    private void updateExit(TierRecord next) {
        if (!Tiers.isLeaving(next)) {
            exit = null;
        } else if (exit == null || next.getLeavingEpoch() != row.getLeavingEpoch()) {
            TierExit.Moment moment = new TierExit.Moment(
                    host.shard.wallMs(),
                    host.log().logEndOffset(),
                    service.policy(topic, false).local());
            exit = new TierExit(host, service, core, Tiers.isLeaving(row) ? null : moment);
        }
    }

    /** A trim that a client waits for should not wait for a tick. */
    void afterInputs(long nowMs) {
        if (leader != null && leader.isCurrent()) {
            leader.commitStart(row, nowMs);
        }
    }

    void tick(long nowMs) {
        service.tick();
        reads.tick(nowMs);
        if (nowMs >= nextCheckMs && host.offlineReason() == null && !isReplacingLog) {
            nextCheckMs = nowMs + CHECK_MS;
            check(nowMs);
        }
    }

    private void check(long nowMs) {
        ReplicaState state = host.state();
        TierPolicy policy = service.policy(topic, Housekeeping.mayExpire(topic, host.key));
        TierInputs.Reset reset = core.awaitedReset();
        urgentSinceMs = reset != null && reset.isUrgent() ? Math.min(urgentSinceMs, nowMs) : NEVER;
        if (reset == null) {
            deletion.restartRelease();
            retainLocally(state, policy, nowMs);
        } else {
            release(reset, nowMs);
        }
        if (state.role() != ReplicaState.Role.LEADER) {
            deletion.repair().check(row, topic, nowMs);
        }
        boolean uploads = state.role() == ReplicaState.Role.LEADER && !row.getMounted();
        if (leader != null && !(uploads && leader.isCurrent())) {
            resign();
        }
        if (uploads) {
            leader = leader == null ? new TierLeader(host, service, core) : leader;
            leader.check(row, topic, policy, nowMs);
            if (exit != null) {
                exit.lead(row, nowMs);
            }
        }
    }

    private void release(TierInputs.Reset reset, long nowMs) {
        LocalDeletion.Verdict verdict = deletion.release(row, topic, reset.endOffset(), true, nowMs);
        if (verdict == LocalDeletion.Verdict.DELETE) {
            core.onResetPermitted(reset.endOffset());
        } else if (verdict == LocalDeletion.Verdict.QUARANTINE || urgentSinceMs <= nowMs - URGENT_RESET_MS) {
            isReplacingLog = true;
            replaceLog.run();
        }
    }

    private void retainLocally(ReplicaState state, TierPolicy policy, long nowMs) {
        TierContent content = row.getContent();
        long startOffset = row.getClosed() ? 0 : content.getStartOffset();
        long uploaded = Math.min(content.getEndOffset(), state.highWatermark());
        long wanted = row.getClosed() || exit != null
                ? 0
                : policy.localStart(host.log(), service.space(), host.shard.wallMs(), uploaded);
        long offset = deletion.permit(content, Math.max(startOffset, core.localStartOffset()), wanted, nowMs);
        if (Math.max(offset, startOffset) > core.localStartOffset()) {
            host.accept((r, now, out) -> core.onLocalRetention(offset, out), nowMs);
        }
    }

    private void onVerified(StoredCopy.Result result) {
        nextCheckMs = Long.MIN_VALUE;
        if (leader != null && result.loss() != null) {
            leader.audit().onLoss(result.loss().key());
        }
    }

    /** A reader has met a lost object. Returns whether a follower has the offset, and so uploads it again. */
    boolean onUnreadable(String key, long offset, long nowMs) {
        deletion.repair().report(key, row, topic, nowMs);
        return core.followerStarts().values().stream().anyMatch(start -> start >= 0 && start <= offset);
    }

    /**
     * Whether the row may be out of date, so that a missing object proves nothing. A follower's image may lag, and a mount learns of
     * its source's deletions only later.
     */
    boolean isUnconfirmed() {
        return leader == null || !leader.isCurrent() || !leader.hasChecked();
    }

    TierStatus status(long nowMs) {
        long endOffset = row.getClosed() ? 0 : row.getContent().getEndOffset();
        PartitionLog log = host.log();
        boolean hasBacklog = exit == null && log.logEndOffset() > Math.max(endOffset, log.logStartOffset());
        return TierStatus.newBuilder()
                .setRow(row)
                .setLocalStartOffset(core.localStartOffset())
                .setBacklogBytes(hasBacklog ? Math.max(RecordBatch.HEADER_BYTES, log.sizeBytesFrom(endOffset)) : 0)
                .setOverdueMs(leader == null ? 0 : leader.overdueMs(nowMs))
                .setDeletionHold(leader == null ? "" : service.deletionHold(host.key))
                .setHeldRecords(leader == null ? "" : leader.heldRecords())
                .setStillNeeded(leader == null || exit == null ? "" : exit.obstacle())
                .setError(error(nowMs))
                .build();
    }

    /** The progress of a leader that has objects of its own; otherwise null. */
    @Nullable
    TierErasure erasure() {
        return leader != null && leader.isCurrent() ? leader.erasure : null;
    }

    boolean isMounted() {
        return row.getMounted();
    }

    private String error(long nowMs) {
        String error = leader == null || leader.error().isEmpty() ? reads.error(nowMs) : leader.error();
        error = error.isEmpty() ? deletion.error() : error;
        return error.isEmpty() ? service.heartbeatFailure() : error;
    }

    private void resign() {
        if (leader != null) {
            leader.resign();
            leader = null;
        }
    }

    void close() {
        resign();
        reads.close();
        host.log.reads().useTier(null);
    }
}
