// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.wire.TransferReads;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a read, from any kind of source. A log start is always the first offset that readers can fetch, wherever the
 * broker stores it.
 */
public sealed interface SourceResponse {
    /** The response of a Tidemark broker. */
    static SourceResponse of(ReadResult read) {
        return switch (TransferReads.outcome(read.from().offset(), read.response())) {
            case RECORDS ->
                new Records(
                        read.batches().split(),
                        read.logStartOffset(),
                        read.lastStableOffset(),
                        new History(
                                read.batches().arrivalTimesMs(),
                                read.batches().approximateEndOffset(),
                                read.committedUntilMs(),
                                read.compactedEndOffset(),
                                read.response().getTransfer().getKeepsCopiedAt()),
                        read.session());
            case BELOW_START -> new BelowStart(read.logStartOffset());
            case DIVERGED -> new Diverged();
            case FAILED -> new Failed(read.status() == ReadResult.Status.TOPIC_GONE);
        };
    }

    /**
     * Committed batches, possibly none.
     *
     * @param endOffset the end of the readable records
     * @param history null for a source that keeps neither arrival times nor marks of expired tombstones, such as Kafka
     * @param session null for a source that cannot name one
     */
    record Records(
            List<ByteBuffer> batches,
            long logStartOffset,
            long endOffset,
            @Nullable History history,
            @Nullable ReadSession session)
            implements SourceResponse {
        /** The mark of the batch with this index; null if there is no such batch. */
        public @Nullable BatchMark mark(int index) {
            if (index < 0 || index >= batches.size()) {
                return null;
            }
            return history == null || index >= history.arrivalTimesMs().size()
                    ? BatchMark.of(batches.get(index), -1)
                    : BatchMark.of(
                            batches.get(index), history.arrivalTimesMs().get(index), history.approximateEndOffset());
        }
    }

    /**
     * What a Tidemark log knows about a response's batches.
     *
     * @param approximateEndOffset arrival times below this offset are approximate
     * @param completeUntilMs all later batches arrive after this time; 0 if unknown
     * @param compactedEndOffset how far the broker itself had compacted the log before the read
     * @param keepsEpoch whether the source has recognized the id of the copy's last leader epoch
     */
    record History(
            List<Long> arrivalTimesMs,
            long approximateEndOffset,
            long completeUntilMs,
            long compactedEndOffset,
            boolean keepsEpoch) {}

    /** The offset is below the log start. */
    record BelowStart(long logStartOffset) implements SourceResponse {}

    /** The log lacks the position's epoch, or ends below its offset. */
    record Diverged() implements SourceResponse {}

    /** Nothing was read. */
    record Failed(boolean isTopicGone) implements SourceResponse {}
}
