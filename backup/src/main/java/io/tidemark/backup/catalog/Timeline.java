// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.client.transfer.BatchMark;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One continuous copy of a partition's log. A truncated source, or a new base copy of a compacted log, starts the
 * partition's next timeline. A restore reads exactly one timeline per partition.
 *
 * @param id unique in the repository; a later timeline has a higher id
 * @param fromMs the first point in time that it serves; 0 if it holds the log from its creation
 * @param firstArrivalMs the partition had no records before this time
 * @param startOffset the first offset that can be restored; the first batch may begin below it
 * @param approximateEndOffset batches below it may have approximate arrival times, having been written before an upgrade
 * @param completeUntilMs every record that arrived up to and including this time was read; -1 before the first read
 */
public record Timeline(
        int id,
        UUID topicId,
        int partition,
        long fromMs,
        long firstArrivalMs,
        long startOffset,
        long endOffset,
        long approximateEndOffset,
        long completeUntilMs,
        List<Gap> gaps,
        Resume resume) {
    /**
     * What the next backup needs in order to continue.
     *
     * @param leaderEpoch epoch of the last batch, or -1
     * @param logStartOffset the source's log start when last seen
     * @param cleanedOffset tombstones below it had taken effect when the copy began
     * @param baseBytes bytes copied when the timeline first caught up, or -1 until then
     * @param bytes batch bytes copied so far
     * @param lastBatch null if there is none, or if release 0.2.0 wrote the timeline
     */
    public record Resume(
            int leaderEpoch,
            long logStartOffset,
            long cleanedOffset,
            long openedMs,
            long baseBytes,
            long bytes,
            @Nullable BatchMark lastBatch) {
        /** Without a last batch. */
        public Resume(
                int leaderEpoch, long logStartOffset, long cleanedOffset, long openedMs, long baseBytes, long bytes) {
            this(leaderEpoch, logStartOffset, cleanedOffset, openedMs, baseBytes, bytes, null);
        }
        /** Before the first read. */
        public static Resume opened(long nowMs, long cleanedOffset) {
            return new Resume(-1, 0, cleanedOffset, nowMs, -1, 0);
        }
    }

    public Timeline {
        gaps = List.copyOf(gaps);
    }

    /** The points in time that this timeline restores exactly. */
    public List<Window> windows() {
        return Window.subtract(
                List.of(new Window(fromMs, completeUntilMs)),
                gaps.stream().map(Gap::affected).toList());
    }

    /** Raises the start offset, and forgets the gaps that end before {@code beforeMs}. */
    public Timeline pruned(long offset, long beforeMs) {
        List<Gap> kept =
                gaps.stream().filter(gap -> gap.affected().lastMs() >= beforeMs).toList();
        return new Timeline(
                id,
                topicId,
                partition,
                fromMs,
                firstArrivalMs,
                Math.max(startOffset, offset),
                endOffset,
                approximateEndOffset,
                completeUntilMs,
                kept,
                resume);
    }
}
