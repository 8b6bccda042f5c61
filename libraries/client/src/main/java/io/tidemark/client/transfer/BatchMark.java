// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a copier remembers of a batch in order to recognize it later, even after compaction.
 *
 * @param arrivalMs its exact arrival time; -1 if unknown
 * @param crc its checksum as an unsigned number; -1 if compaction has rewritten it
 * @param producer a hash of its producer id and sequence; 0 if it has no records, or a commit time in their place
 * @param epochId that of its leader epoch; null if unknown, or if the copier stores it elsewhere
 */
public record BatchMark(
        long baseOffset,
        long endOffset,
        long arrivalMs,
        long crc,
        int producer,
        Content content,
        @Nullable EpochId epochId) {
    /** What is left of the batch. */
    public enum Content {
        /** At least one record. */
        RECORDS,
        /** The header of one batch. */
        HEADER,
        /** Nothing, of any number of batches. None of them arrived after the mark's time. */
        NONE
    }

    /** The mark of a batch. */
    public static BatchMark of(ByteBuffer batch, long arrivalMs) {
        int count = RecordBatch.count(batch);
        // Compaction eventually removes the source's marker, and with it the commit time.
        boolean stamped = CommitTimes.of(batch) != CommitTimes.NONE;
        boolean original =
                !stamped && count > RecordBatch.lastOffsetDelta(batch) && BatchSubset.deleteHorizonMs(batch) < 0;
        boolean merged = CompactedBatches.isPlaceholder(batch) && RecordBatch.maxTimestampMs(batch) < 0;
        return new BatchMark(
                RecordBatch.baseOffset(batch),
                RecordBatch.endOffset(batch),
                arrivalMs > 0 ? arrivalMs : -1,
                original ? Integer.toUnsignedLong(RecordBatch.crc(batch)) : -1,
                count == 0 || stamped
                        ? 0
                        : 31 * Long.hashCode(RecordBatch.producerId(batch)) + RecordBatch.baseSequence(batch),
                count > 0 ? Content.RECORDS : merged ? Content.NONE : Content.HEADER,
                null);
    }

    /** The mark of a batch in a response whose arrival times are approximate below {@code approximateEndOffset}. */
    public static BatchMark of(ByteBuffer batch, long arrivalMs, long approximateEndOffset) {
        return of(batch, RecordBatch.baseOffset(batch) < approximateEndOffset ? -1 : arrivalMs);
    }

    /** For a copy that only knows its end, and a time after which none of its batches arrived. */
    public static BatchMark endingAt(long endOffset, long latestArrivalMs) {
        return new BatchMark(endOffset - 1, endOffset, latestArrivalMs, -1, 0, Content.NONE, null);
    }

    public BatchMark withEpochId(@Nullable EpochId id) {
        return new BatchMark(baseOffset, endOffset, arrivalMs, crc, producer, content, id);
    }

    BatchMark withoutTime() {
        return new BatchMark(baseOffset, endOffset, -1, crc, producer, content, epochId);
    }

    /** Whether a log with this batch cannot also have {@code other}, which begins below this one's end. */
    boolean excludes(BatchMark other, long logStartOffset) {
        if (other.endOffset > endOffset) {
            return other.content != Content.NONE;
        }
        boolean timed = isTimedLike(other);
        if (timed && other.arrivalMs > arrivalMs) {
            return true;
        } else if (other.endOffset < endOffset || content != Content.RECORDS || other.content != Content.RECORDS) {
            return false;
        }
        if (other.baseOffset != baseOffset) {
            // A copy that starts inside a batch holds only the rest of it.
            return timed ? other.arrivalMs != arrivalMs : Math.max(baseOffset, other.baseOffset) > logStartOffset;
        }
        return (timed && other.arrivalMs != arrivalMs)
                || (producer != 0 && other.producer != 0 && other.producer != producer)
                || (crc >= 0 && other.crc >= 0 && other.crc != crc);
    }

    boolean isTimedLike(BatchMark other) {
        return arrivalMs >= 0 && other.arrivalMs >= 0;
    }
}
