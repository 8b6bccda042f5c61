// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.MirrorCutRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * Records the cuts that could tear a transaction once the source's compaction has overtaken a copy. A removed record is missing
 * from its transaction until the cut includes its replacement. The replacements and their markers lie below the source's high
 * watermark, so the range ends when the copy has that.
 */
final class TornCuts {
    private static final long OPEN = Long.MAX_VALUE;

    private final Checkpoint checkpoint;

    /** Where an open range ends; -1 until the source responds to this leader. */
    private long endOffset = -1;

    TornCuts(Checkpoint checkpoint) {
        this.checkpoint = checkpoint;
    }

    /**
     * Takes the accepted batches of a response with a history, before they are queued.
     *
     * @param copiedUntilMs the copy is complete until then without them
     */
    void onFetched(
            CopyTask task,
            SourceRead.Records records,
            List<ByteBuffer> batches,
            long offset,
            long copiedUntilMs,
            long cutMs) {
        SourceRead.History history = Objects.requireNonNull(records.history());
        MirrorCutRange stored = checkpoint.row().getTornCuts();
        MirrorCutRange.Builder range = stored.toBuilder();
        if (!batches.isEmpty() && isOvertaken(task, history, offset)) {
            // No cut withholds a batch without its commit time.
            long afterMs = batches.stream().anyMatch(CommitTimes::mayBeLost)
                    ? -1
                    : Math.max(0, copiedUntilMs - CommitTimes.CLOCK_ERROR_MS);
            range.setAfterMs(cutMs < stored.getBeforeMs() ? Math.min(afterMs, stored.getAfterMs()) : afterMs)
                    .setBeforeMs(OPEN);
            endOffset = Math.max(endOffset, records.highWatermark());
        } else if (endOffset < 0) {
            endOffset = records.highWatermark();
        }
        long reachedOffset = batches.isEmpty() ? offset : RecordBatch.endOffset(batches.get(batches.size() - 1));
        if (range.getBeforeMs() == OPEN && reachedOffset >= endOffset && history.completeUntilMs() > 0) {
            range.setBeforeMs(history.completeUntilMs() + 1 + CommitTimes.CLOCK_ERROR_MS);
        }
        if (!range.build().equals(stored)) {
            checkpoint.putTornCuts(range.build());
        }
    }

    /** A pass that is still running has not moved the compacted end. But a mirror's log lacks records at every marker. */
    private static boolean isOvertaken(CopyTask task, SourceRead.History history, long offset) {
        return history.lacksRecords()
                && (history.compactedEndOffset() > offset
                        || (task.tombstoneRetentionMs() != Long.MAX_VALUE && !task.chained()));
    }
}
