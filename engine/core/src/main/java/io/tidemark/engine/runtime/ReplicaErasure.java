// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.ErasedKeys;
import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.read.RetractionIndex;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.MirrorVoid;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;

/** Removes a topic's erased records from one open log and, in a leader, from the tier. Shard thread only. */
final class ReplicaErasure {
    private static final long BYTES_PER_SECOND = 64L << 20;
    static final long RETRY_MS = 10_000;

    final PartitionLog log;
    private final Executor thread;
    private final UnseenRecords unseen;
    private final ClosedTierErasure closedTier;
    /** The erasures that the last complete pass has covered, and the leader epoch in which it began. */
    private List<Retraction> covered = List.of();

    private int coveredEpoch = -1;
    /** Those of a pass that came before the log had all their offsets, or had lost its unseen records. */
    private List<Retraction> begun = List.of();

    private volatile boolean isHurried;
    private boolean isRunning;
    private long retryMs = Long.MIN_VALUE;
    private String failure = "";

    /**
     * A topic's erasures.
     *
     * @param isConfirmed whether the controller has found all brokers clean, so that no replica can get the records back from another
     */
    record Work(
            List<Retraction> rows,
            long layout,
            boolean isConfirmed,
            boolean isHurried,
            UnseenRecords.Searches searches) {}

    /** The reasons are empty for a copy that is clean. */
    record Progress(long layout, int leaderEpoch, String reason, String tierReason, boolean keepsVersions) {}

    ReplicaErasure(PartitionLog log, Executor thread, TierService tiers) {
        this.log = log;
        this.thread = thread;
        this.unseen = new UnseenRecords(thread);
        this.closedTier = new ClosedTierErasure(tiers);
    }

    /** Starts a pass if one is due. */
    Progress check(PartitionHost host, Work work, long nowMs) {
        isHurried = work.isHurried;
        ReplicaState state = host.state();
        String reason = checkLog(host, work, state, nowMs);
        HostTier tier = host.tier;
        if (work.isConfirmed || state.role() != ReplicaState.Role.LEADER || (tier != null && tier.isMounted())) {
            return new Progress(work.layout, state.leaderEpoch(), reason, "", false);
        } else if (tier == null) {
            String left = closedTier.require(host, work.layout, nowMs);
            return new Progress(work.layout, state.leaderEpoch(), reason, left, closedTier.keepsVersions());
        }
        TierErasure objects = tier.erasure();
        String tierReason = objects == null
                ? "its leader is starting"
                : objects.require(
                        work.layout,
                        work.searches.startOffset(host.key.partition()),
                        () -> RetractionIndex.recordsOf(work.rows, host.key.partition()));
        String error = tierReason.isEmpty() ? "" : tier.status(nowMs).getError();
        return new Progress(
                work.layout,
                state.leaderEpoch(),
                reason,
                error.isEmpty() ? tierReason : error,
                objects != null && objects.keepsVersions());
    }

    private String checkLog(PartitionHost host, Work work, ReplicaState state, long nowMs) {
        if (state.role() == ReplicaState.Role.OFFLINE || !(log instanceof ErasableLog.Owner owner)) {
            return "its log is offline";
        }
        boolean isCurrent = work.isConfirmed || coveredEpoch == state.leaderEpoch();
        List<Retraction> due = work.rows.stream()
                .filter(row -> !isCurrent || !covered.contains(row))
                .toList();
        List<Long> older =
                host.olderValues.removable(host.ports.image().get(), state.highWatermark(), Erasures.lastMs(work.rows));
        if (due.isEmpty()) {
            host.olderValues.onRemoved(older);
            return "";
        }
        boolean mayStart = !isRunning && nowMs >= retryMs;
        if (work.searches.mustKeepKeys(host.key.partition())) {
            if (mayStart && !older.isEmpty()) {
                Erasure olderValues = new Erasure(HiddenRecords.NONE, 0, 0, 0, batch -> false, keys(host, due));
                start(host, owner.erasable(), olderValues, () -> host.olderValues.onRemoved(older));
            }
            return "a replica is out of sync, and must first learn the keys from the erased records";
        }
        long endOffset = due.stream()
                .flatMap(row -> row.getSpansList().stream())
                .filter(span -> span.getPartition() == host.key.partition())
                .mapToLong(RetractedSpan::getEndOffset)
                .max()
                .orElse(0);
        String obstacle = state.highWatermark() < endOffset
                ? "it has not committed offset " + (endOffset - 1) + " yet"
                : unseen.check(host, owner.erasable(), work, nowMs);
        boolean hasAll = obstacle.isEmpty();
        if (mayStart && (hasAll || !older.isEmpty() || !begun.equals(work.rows))) {
            start(host, owner.erasable(), erasure(host, due, state), () -> {
                host.olderValues.onRemoved(older);
                if (hasAll) {
                    covered = work.rows;
                    coveredEpoch = state.leaderEpoch();
                } else {
                    begun = work.rows;
                }
            });
        }
        return !failure.isEmpty() ? failure : hasAll ? "its segments are being rewritten" : obstacle;
    }

    private static Erasure erasure(PartitionHost host, List<Retraction> rows, ReplicaState state) {
        var visibility = host.storedCut().visibility();
        long voidFrom = Long.MAX_VALUE;
        long voidEnd = 0;
        for (MirrorVoid range : visibility.voids()) {
            EpochHistory.End end = host.replica.epochs().endOffsetFor(range.getLeaderEpoch(), state.logEndOffset());
            voidFrom = Math.min(voidFrom, range.getOffset());
            voidEnd = Math.max(voidEnd, end == null ? state.logEndOffset() : end.endOffset());
        }
        return new Erasure(
                RetractionIndex.recordsOf(rows, host.key.partition()),
                host.log().logStartOffset(),
                voidFrom,
                voidEnd,
                batch -> visibility.isVoid(
                        RecordBatch.endOffset(batch), RecordBatch.leaderEpoch(batch), CommitTimes.of(batch)),
                keys(host, rows));
    }

    private static ErasedKeys keys(PartitionHost host, List<Retraction> rows) {
        return new ErasedKeys(RetractionIndex.recordsOf(
                rows.stream().filter(Retraction::getWholeKeys).toList(), host.key.partition()));
    }

    private void start(PartitionHost host, ErasableLog files, Erasure erasure, Runnable onClean) {
        isRunning = true;
        thread.execute(() -> {
            try {
                ErasableLog.Outcome outcome = files.erase(erasure, BYTES_PER_SECOND, () -> isHurried);
                host.log.deliver((same, nowMs) -> {
                    isRunning = false;
                    failure = "";
                    if (outcome == ErasableLog.Outcome.NEEDS_ROLL) {
                        roll(files, nowMs);
                    } else if (outcome == ErasableLog.Outcome.CLEAN) {
                        onClean.run();
                    }
                });
            } catch (IOException | RuntimeException failed) {
                host.log.deliver((same, nowMs) -> onFailure(failed, nowMs));
            }
        });
    }

    private void roll(ErasableLog files, long nowMs) {
        try {
            files.roll();
        } catch (IOException failed) {
            onFailure(failed, nowMs);
        }
    }

    /** A log that has failed reports that by itself. */
    private void onFailure(Exception failed, long nowMs) {
        isRunning = false;
        retryMs = nowMs + RETRY_MS;
        failure = "its segments cannot be rewritten: " + failed.getMessage();
    }
}
