// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.runtime.Outcomes;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.AbortedTransaction;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.v1.TransferInfo;
import io.tidemark.wire.OffsetGaps;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Describes a read for a backup or a mirror. */
final class TransferInfos {
    private TransferInfos() {}

    /** For a response without batches, which leaves the reader at {@code offset}. */
    static TransferInfo.Builder at(long offset, Effect.ServeFetch limits) {
        boolean isAtEnd = offset >= limits.highWatermark() && limits.lastStableOffset() == limits.highWatermark();
        TransferInfo.Builder info = TransferInfo.newBuilder()
                .setLeaderEpoch(limits.leaderEpoch())
                .setCompleteUntilMs(isAtEnd ? limits.completeUntilMs() : 0);
        return limits.sealed() ? info.setSealedEndOffset(limits.logEndOffset()) : info;
    }

    /**
     * For a response with the batches of a slice. The skipped offsets never had records, so they show no compaction.
     *
     * @param trimmedEndOffset an erasure may have removed the records below it from the first batch
     */
    static TransferInfo.Builder of(
            LogSlice slice,
            Effect.ServeFetch limits,
            List<SkippedOffsets> skipped,
            HiddenRecords erased,
            long trimmedEndOffset) {
        TransferInfo.Builder info = at(slice.endOffset(), limits);
        slice.forEachStamped((batch, stamp) -> {
            long timeMs = Math.max(0, ArrivalStamp.timeMs(stamp));
            info.addArrivalTimesMs(timeMs);
            if (ArrivalStamp.isExact(stamp)) {
                // The next batch may have arrived in the same millisecond.
                info.setCompleteUntilMs(Math.max(info.getCompleteUntilMs(), timeMs - 1));
            } else {
                info.setApproximateEndOffset(RecordBatch.endOffset(batch));
            }
            long trimmed = Math.max(0, trimmedEndOffset - RecordBatch.baseOffset(batch));
            if (RecordBatch.count(batch) + trimmed <= RecordBatch.lastOffsetDelta(batch)
                    && !erased.mayHide(RecordBatch.baseOffset(batch), RecordBatch.endOffset(batch))
                    && OffsetGaps.count(skipped, RecordBatch.baseOffset(batch), RecordBatch.endOffset(batch))
                            <= RecordBatch.lastOffsetDelta(batch)) {
                // The local cleaner's position is no bound: the batch may have been compacted before it was copied
                // here.
                info.setCleanedEndOffset(limits.logEndOffset());
            }
        });
        return info;
    }

    /** The placeholder of an aborted batch has no producer, and looks like that of a marker. */
    static void addAborted(LogSlice slice, Outcomes outcomes, TransferInfo.Builder info) {
        for (ByteBuffer batch : slice.buffers()) {
            if (RecordBatch.isTransactionalData(batch) && outcomes.isAborted(batch)) {
                info.addAbortedBatches(AbortedTransaction.newBuilder()
                        .setProducerId(RecordBatch.producerId(batch))
                        .setFirstOffset(RecordBatch.baseOffset(batch)));
            }
        }
    }

    /**
     * Whether a stored batch may be of a transaction without showing it. Compaction leaves no commit time in a batch whose sequence
     * its producer still needs, and only the marker that follows tells it from a plain one.
     *
     * @param reachesEnd whether no committed batch follows these
     */
    static boolean mayLackCommitTimes(List<ByteBuffer> batches, long compactedEndOffset, boolean reachesEnd) {
        Set<Long> producers = new HashSet<>();
        for (ByteBuffer batch : batches) {
            if (CommitTimes.mayBeLost(batch)) {
                if (!reachesEnd && RecordBatch.baseOffset(batch) < compactedEndOffset) {
                    return true;
                }
                producers.add(RecordBatch.producerId(batch));
            } else if (RecordBatch.isControl(batch) && producers.contains(RecordBatch.producerId(batch))) {
                return true;
            }
        }
        return false;
    }
}
