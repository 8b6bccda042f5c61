// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.MirrorCutRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * Records the cuts that could tear a transaction once the source has removed records that a copy needs. A compacted record is
 * missing from its transaction until the cut includes its replacement, and a deleted one until the cut includes the transactions
 * that consumed it. Both had committed when the removal was seen, so the range ends at a source time that is known to be later.
 */
final class TornCuts {
    /** The start of a range that includes every earlier cut, and a link that has none yet. */
    static final long ALWAYS = -1;

    private static final long OPEN = Long.MAX_VALUE;

    private final Checkpoint checkpoint;

    /** Searches since the last removal, or since this broker became the leader. */
    private LaterSourceTime end = new LaterSourceTime();

    TornCuts(Checkpoint checkpoint) {
        this.checkpoint = checkpoint;
    }

    /** The last cut that needs nothing beyond a copy which is complete until a time. */
    static long lastIntactMs(long copiedUntilMs) {
        return Math.max(0, copiedUntilMs - CommitTimes.CLOCK_ERROR_MS);
    }

    /**
     * Takes the accepted batches of a response with a history, before they are queued.
     *
     * @param copiedUntilMs the copy is complete until then without them
     * @param cutMs negative unless the link's cut applies to the partition
     */
    void onFetched(
            CopyTask task,
            SourceRead.Records records,
            List<ByteBuffer> batches,
            long offset,
            long copiedUntilMs,
            long cutMs) {
        SourceRead.History history = Objects.requireNonNull(records.history());
        if (cutMs >= 0 && !batches.isEmpty() && isOvertaken(task, history, offset)) {
            // No cut withholds a batch without its commit time.
            open(batches.stream().anyMatch(CommitTimes::mayBeLost) ? ALWAYS : lastIntactMs(copiedUntilMs), cutMs);
        }
        MirrorCutRange range = checkpoint.row().getTornCuts();
        long laterMs = range.getBeforeMs() == OPEN ? end.onFetched(records, offset) : 0;
        if (laterMs > 0) {
            put(range.getAfterMs(), laterMs + 1 + CommitTimes.CLOCK_ERROR_MS);
        }
    }

    /** Begins a range, or continues one that the cut has not passed. */
    void open(long afterMs, long cutMs) {
        MirrorCutRange stored = checkpoint.row().getTornCuts();
        put(cutMs < stored.getBeforeMs() ? Math.min(afterMs, stored.getAfterMs()) : afterMs, OPEN);
        end = new LaterSourceTime();
    }

    /** Includes all cuts before a time. */
    void includeBefore(long timeMs) {
        put(ALWAYS, Math.max(timeMs, checkpoint.row().getTornCuts().getBeforeMs()));
    }

    private void put(long afterMs, long beforeMs) {
        MirrorCutRange range = MirrorCutRange.newBuilder()
                .setAfterMs(afterMs)
                .setBeforeMs(beforeMs)
                .build();
        if (!range.equals(checkpoint.row().getTornCuts())) {
            checkpoint.putTornCuts(range);
        }
    }

    /** A pass that is still running has not moved the compacted end. But a mirror's log lacks records at every marker. */
    private static boolean isOvertaken(CopyTask task, SourceRead.History history, long offset) {
        return history.lacksRecords()
                && (history.compactedEndOffset() > offset
                        || (task.tombstoneRetentionMs() != Long.MAX_VALUE && !task.chained()));
    }
}
