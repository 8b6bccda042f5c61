// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.record.BatchFault;
import io.tidemark.record.BatchGrowth;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.wire.ProtoRecords;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * Decodes the batches of one fetch response into plain records. It stops at {@code max_bytes} of decoded records, at the end
 * of the budget or at the limit on objects, but never before the first record.
 */
final class RecordDecoder {
    /** An upper bound on the tags, lengths, offset and timestamp of a record on the wire. */
    private static final int RECORD_WIRE_BYTES = 36;

    private static final int HEADER_WIRE_BYTES = 8;
    private static final int OBJECT_BYTES = 160;

    private final int maxBytes;
    private final MemoryLimits limits;
    private final LongPredicate budget;
    private long decodedBytes;
    private long objectBytes;
    private long lackedBytes;
    private boolean full;

    /** @param budget tries to reserve memory for this total of decoded bytes */
    RecordDecoder(int maxBytes, MemoryLimits limits, LongPredicate budget) {
        this.maxBytes = maxBytes;
        this.limits = limits;
        this.budget = budget;
    }

    /** The size of the first record if there was no budget for it, else 0. */
    long lackedBytes() {
        return lackedBytes;
    }

    /** Verifies checksums too, because a consumer of plain records cannot. */
    FetchedPartition decode(ByteString batches, long fromOffset, FetchedPartition.Builder partition) {
        if (partition.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            return partition.build();
        }
        partition.setNextOffset(fromOffset);
        try {
            for (ByteBuffer batch : Batches.split(batches.asReadOnlyByteBuffer())) {
                if (!full) {
                    Crc.requireMatch(batch);
                    addRecords(batch, fromOffset, partition);
                }
            }
        } catch (CorruptBatchException unreadable) {
            if (unreadable.fault().kind() != BatchFault.Kind.BATCH_TOO_LARGE) {
                partition
                        .clearRecords()
                        .clearNextOffset()
                        .setError(ErrorCode.ERROR_CODE_CORRUPT_BATCH)
                        .setErrorMessage("this replica's log is corrupt: " + unreadable.getMessage());
            } else if (partition.getRecordsCount() == 0) {
                tooLarge(partition, String.valueOf(unreadable.getMessage()));
            }
        }
        return partition.build();
    }

    private void addRecords(ByteBuffer batch, long fromOffset, FetchedPartition.Builder partition) {
        for (RecordView record : BatchRecords.of(batch, BatchGrowth.limit(limits.decompressedBytes()))) {
            if (record.offset() >= fromOffset && !add(record, partition)) {
                full = true;
                return;
            }
        }
        partition.setNextOffset(RecordBatch.endOffset(batch));
    }

    private boolean add(RecordView view, FetchedPartition.Builder partition) {
        boolean first = decodedBytes == 0;
        long total =
                decodedBytes + view.fieldBytes() + RECORD_WIRE_BYTES + (long) view.headerCount() * HEADER_WIRE_BYTES;
        objectBytes += (view.headerCount() + 1L) * OBJECT_BYTES;
        if (objectBytes > limits.messageObjectBytes()) {
            if (first) {
                tooLarge(
                        partition, "the record at offset " + view.offset() + " has " + view.headerCount() + " headers");
            }
            return false;
        }
        if (!first && total > maxBytes) {
            return false;
        }
        if (!budget.test(total)) {
            lackedBytes = first ? total : 0;
            return false;
        }
        decodedBytes = total;
        partition.addRecords(ProtoRecords.record(view)).setNextOffset(view.offset() + 1);
        return true;
    }

    private static void tooLarge(FetchedPartition.Builder partition, String reason) {
        partition
                .clearNextOffset()
                .setError(ErrorCode.ERROR_CODE_BATCH_TOO_LARGE)
                .setErrorMessage(
                        "too large to decode in this node's heap: " + reason + "; fetch without decode_records");
    }
}
