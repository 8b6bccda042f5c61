// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.client.transfer.ReadSession;
import io.tidemark.v1.HistoryPosition;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a fetch for one partition. */
public sealed interface SourceRead {
    /**
     * Committed batches, possibly none.
     *
     * @param batches complete batches in a slice of an array, with the source's leader epochs; neither transactional nor control batches
     * @param history null for a source that does not keep it
     * @param session who served the read; null if unknown, so that the history is compared only at the start and after failures
     * @param lastStableOffset where an open transaction holds the readable batches back; otherwise the high watermark
     * @param requestedStartOffset as in {@link History}, also for a source without one
     * @param lineage null for a source that records no controller terms
     */
    record Records(
            ByteBuffer batches,
            long logStartOffset,
            long highWatermark,
            @Nullable History history,
            @Nullable ReadSession session,
            long lastStableOffset,
            long requestedStartOffset,
            @Nullable Lineage lineage)
            implements SourceRead {
        /** Without a lineage. */
        public Records(
                ByteBuffer batches,
                long logStartOffset,
                long highWatermark,
                @Nullable History history,
                @Nullable ReadSession session,
                long lastStableOffset,
                long requestedStartOffset) {
            this(
                    batches,
                    logStartOffset,
                    highWatermark,
                    history,
                    session,
                    lastStableOffset,
                    requestedStartOffset,
                    null);
        }

        /** Only the history can show that the start was not requested. */
        public Records(
                ByteBuffer batches,
                long logStartOffset,
                long highWatermark,
                @Nullable History history,
                @Nullable ReadSession session,
                long lastStableOffset) {
            this(
                    batches,
                    logStartOffset,
                    highWatermark,
                    history,
                    session,
                    lastStableOffset,
                    history == null ? Long.MAX_VALUE : history.requestedStartOffset());
        }
    }

    /**
     * The offset is below the source's log start.
     *
     * @param requestedStartOffset as in {@link History}
     * @param lineage null for a source that records no controller terms
     */
    record BelowStart(
            long logStartOffset,
            long requestedStartOffset,
            @Nullable Lineage lineage) implements SourceRead {
        /** Without a lineage. */
        public BelowStart(long logStartOffset, long requestedStartOffset) {
            this(logStartOffset, requestedStartOffset, null);
        }

        /** After retention or a trim. */
        public BelowStart(long logStartOffset) {
            this(logStartOffset, Long.MAX_VALUE);
        }
    }

    /** The source lacks the position's epoch or records. Its nearest {@code epoch} ends at {@code endOffset}. */
    record Diverged(long endOffset, int epoch) implements SourceRead {
        /** Without the source's epoch that ends at the offset. */
        public Diverged(long endOffset) {
            this(endOffset, -1);
        }
    }

    /** Nothing was read. */
    record Failed(Cause cause, String message) implements SourceRead {}

    /**
     * What a Tidemark log knows about its batches.
     *
     * @param arrivalTimesMs one per batch
     * @param approximateEndOffset arrival times below this offset are approximate
     * @param completeUntilMs all later batches arrive after this time; 0 if unknown
     * @param compactedEndOffset values that were replaced or deleted below this offset had been removed before the read
     * @param hasTransactions whether the partition may get batches with a commit time
     * @param lacksRecords whether a stored batch may have lost records, or its commit time, to compaction or an earlier copy
     * @param requestedStartOffset the source may lack the records from here to its log start only because it has turned tiering off
     * @param replacementsEndOffset the records that replace the compacted ones lie below this offset, also if the source is a mirror
     */
    record History(
            List<Long> arrivalTimesMs,
            long approximateEndOffset,
            long completeUntilMs,
            long compactedEndOffset,
            boolean hasTransactions,
            boolean lacksRecords,
            long requestedStartOffset,
            long replacementsEndOffset) {}

    /**
     * What a Tidemark cluster has recorded of its own history.
     *
     * @param position where it is now
     * @param lostAfterMs it lacks the batches that had been copied at the request's position and that arrived after this time; the
     *     highest value if it knows of none
     * @param keepsCopiedAt whether it still has the request's position
     */
    record Lineage(HistoryPosition position, long lostAfterMs, boolean keepsCopiedAt) {}

    /** Why a read failed. */
    enum Cause {
        /** The leader is being looked up, or the mirror has replaced its connection. */
        RESOLVING,
        /** The source is unreachable or refuses the request. */
        UNAVAILABLE,
        /** The topic does not exist. */
        DELETED,
        /** The topic's name has another id. */
        RECREATED,
        /** The response, for all its partitions, exceeds the reserved memory. */
        TOO_LARGE,
        /** The next batch is corrupt or has an unsupported format. */
        UNREADABLE
    }
}
