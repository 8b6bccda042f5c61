// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.client.transfer.BatchMark;
import java.util.List;
import java.util.Map;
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
     * @param lastBatch null if there is none, or if the timeline is of format version 1
     * @param transactions null if no transaction has written to the timeline
     * @param approximateTimes the times at which the batches below the approximate end offset may have arrived; null if there are
     *     none, or if the timeline does not record them, in which case they may have arrived at any time
     * @param unread null if the backup knows of no time at which the source could have lost records unread
     */
    public record Resume(
            int leaderEpoch,
            long logStartOffset,
            long cleanedOffset,
            long openedMs,
            long baseBytes,
            long bytes,
            @Nullable BatchMark lastBatch,
            @Nullable Transactions transactions,
            @Nullable List<Window> approximateTimes,
            @Nullable Unread unread) {
        /** Without unread times. */
        public Resume(
                int leaderEpoch,
                long logStartOffset,
                long cleanedOffset,
                long openedMs,
                long baseBytes,
                long bytes,
                @Nullable BatchMark lastBatch,
                @Nullable Transactions transactions,
                @Nullable List<Window> approximateTimes) {
            this(
                    leaderEpoch,
                    logStartOffset,
                    cleanedOffset,
                    openedMs,
                    baseBytes,
                    bytes,
                    lastBatch,
                    transactions,
                    approximateTimes,
                    null);
        }

        /** Without approximate times. */
        public Resume(
                int leaderEpoch,
                long logStartOffset,
                long cleanedOffset,
                long openedMs,
                long baseBytes,
                long bytes,
                @Nullable BatchMark lastBatch,
                @Nullable Transactions transactions) {
            this(leaderEpoch, logStartOffset, cleanedOffset, openedMs, baseBytes, bytes, lastBatch, transactions, null);
        }
        /** Without transactions. */
        public Resume(
                int leaderEpoch,
                long logStartOffset,
                long cleanedOffset,
                long openedMs,
                long baseBytes,
                long bytes,
                @Nullable BatchMark lastBatch) {
            this(leaderEpoch, logStartOffset, cleanedOffset, openedMs, baseBytes, bytes, lastBatch, null);
        }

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

    /**
     * The times at which the source may have held records that it lost before the backup read them. Unlike a {@link Gap}, such a loss
     * leaves no trace in the offsets, because later records reuse them.
     *
     * @param restart the last period between a read and a later start of the leader's broker; null if there is none
     * @param uncleanEpoch the leader epoch of the last unclean election that a listing showed, or -1
     * @param rolledBack the periods before a restart in which the cluster is known to have started from older data
     * @param elected the periods before an unclean election
     */
    public record Unread(@Nullable Window restart, int uncleanEpoch, List<Window> rolledBack, List<Window> elected) {}

    /**
     * What the backup has seen of a timeline's transactions.
     *
     * @param latenessMs the longest time by which a record has arrived after its commit time. Group offsets are written after the
     *     commit, and other records seem to be if clocks differ.
     * @param pendingOffsets the open transactions at the end of a timeline of group offsets; see {@code OffsetsLog}
     * @param misdated the times at which a transaction may have committed although its commit time is later, because a clock was
     *     far ahead; oldest first
     * @param filtered whether a backup has read transactions while its filter left out a topic, to which they may also have written
     * @param sharedUntilMs all partitions had been read until this time while the source still had this history
     * @param forked whether the source may have lost this history. Other partitions can then have records after {@code
     *     sharedUntilMs} from the history that replaced it.
     * @param filteredTimes when {@code filtered} applies; null for all times
     * @param lastLateMs the arrival time of the last record that was later than clocks may differ; null if there was none, or if the
     *     timeline does not record it
     */
    public record Transactions(
            long latenessMs,
            Map<String, Long> pendingOffsets,
            List<Window> misdated,
            boolean filtered,
            long sharedUntilMs,
            boolean forked,
            @Nullable List<Window> filteredTimes,
            @Nullable Long lastLateMs) {}

    public Timeline {
        gaps = List.copyOf(gaps);
    }

    /** Whether a transaction has written to it. */
    public boolean hasTransactions() {
        return resume.transactions() != null;
    }

    /** How far a restore must read past its time to find every record that had committed by then. */
    public long latenessMs() {
        Transactions seen = resume.transactions();
        return seen == null ? 0 : seen.latenessMs();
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
