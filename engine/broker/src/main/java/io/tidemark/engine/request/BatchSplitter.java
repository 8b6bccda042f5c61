// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.Batches;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Rewrites one partition's batches that are hidden in part. Their hidden records become holes, as after compaction, except at the end:
 * some clients advance only by records, so a placeholder follows. A share group would lock the holes, so for it each run of visible
 * records becomes a batch, and each run of hidden ones a placeholder. The result ends early if it outgrows its limit or the budget.
 */
final class BatchSplitter {
    /** A longer run becomes several batches, which bounds the memory for building one. */
    private static final int PIECE_BYTES = 256 << 10;

    /** Counted for each record: its view, and its encoding without the fields. */
    private static final int RECORD_BYTES = 128;

    /** The records, the spare room of their buffer, and both again for the compressed form. */
    private static final int BUILD_FACTOR = 4;

    private static final int LAST_OFFSET_DELTA_AT = 23;

    private final HiddenRecords hidden;
    private final Limits limits;
    private final boolean leavesHoles;
    private final List<ByteString> parts = new ArrayList<>();
    private final List<RecordView> kept = new ArrayList<>();
    private long keptBytes;
    private long sizeBytes;
    private long offset;
    private long lackedBytes;
    private boolean full;

    /**
     * @param mustAdvance whether the first batch may exceed {@code maxBytes}
     * @param budget tries to reserve this much memory in all
     */
    record Limits(long maxBytes, boolean mustAdvance, int decompressedBytes, LongPredicate budget) {}

    BatchSplitter(HiddenRecords hidden, long fetchOffset, Limits limits, boolean leavesHoles) {
        this.leavesHoles = leavesHoles;
        this.hidden = hidden;
        this.offset = fetchOffset;
        this.limits = limits;
    }

    /** The memory that the first batch needs, if there was no budget for it; otherwise 0. */
    long lackedBytes() {
        return lackedBytes;
    }

    /**
     * @param stamps the arrival stamps of the batches to split, by base offset
     * @throws CorruptBatchException if one of them cannot be read, or is too large
     */
    ByteString split(ByteString batches, Map<Long, Long> stamps) {
        int at = 0;
        for (ByteBuffer batch : Batches.split(batches.asReadOnlyByteBuffer())) {
            Long stamp = stamps.get(RecordBatch.baseOffset(batch));
            if (full) {
                break;
            } else if (stamp == null || RecordBatch.count(batch) == 0) {
                add(batches.substring(at, at + batch.remaining()), RecordBatch.endOffset(batch));
            } else if (parts.isEmpty()) {
                split(batch, stamp);
            } else {
                splitUnlessUnreadable(batch, stamp);
            }
            at += batch.remaining();
        }
        return ByteString.copyFrom(parts);
    }

    /** For a transfer, whose batches must match their arrival times: each stays one batch. Without the memory for all, it gets none. */
    ByteString strip(ByteString batches, Map<Long, Long> stamps) {
        List<ByteString> all = new ArrayList<>();
        for (ByteBuffer batch : Batches.split(batches.asReadOnlyByteBuffer())) {
            Long stamp = stamps.get(RecordBatch.baseOffset(batch));
            if (stamp != null && !hold(batches.size() + BUILD_FACTOR * plainBytes(batch))) {
                return ByteString.EMPTY;
            }
            all.add(UnsafeByteOperations.unsafeWrap(
                    stamp == null ? batch : BatchSubset.without(batch, hidden.within(batch, stamp))));
        }
        return ByteString.copyFrom(all);
    }

    private long plainBytes(ByteBuffer batch) {
        long bytes = 0;
        for (RecordView record : BatchRecords.of(batch, limits.decompressedBytes)) {
            bytes += record.fieldBytes() + RECORD_BYTES;
        }
        return bytes;
    }

    /** The batches before it are delivered, and the next fetch reports the fault. */
    private void splitUnlessUnreadable(ByteBuffer batch, long stamp) {
        try {
            split(batch, stamp);
        } catch (CorruptBatchException unreadable) {
            full = true;
        }
    }

    private void split(ByteBuffer batch, long stamp) {
        // The new checksums must not vouch for damaged records.
        Crc.requireMatch(batch);
        offset = Math.max(offset, RecordBatch.baseOffset(batch));
        LongPredicate hides = hidden.within(batch, stamp);
        long holeOffset = -1;
        for (RecordView record : BatchRecords.of(batch, limits.decompressedBytes)) {
            if (full) {
                return;
            } else if (record.offset() < offset) {
                continue;
            } else if (hides.test(record.offset())) {
                holeOffset = holeOffset < 0 ? record.offset() : holeOffset;
                continue;
            }
            if (keptBytes >= PIECE_BYTES || (holeOffset >= 0 && !leavesHoles)) {
                endPieces(batch, holeOffset, record.offset());
            }
            holeOffset = -1;
            kept.add(record);
            keptBytes += record.fieldBytes() + RECORD_BYTES;
        }
        endPieces(batch, holeOffset, RecordBatch.endOffset(batch));
    }

    /** Ends the kept records, and the hidden ones that follow them from {@code holeOffset} on, unless that is -1. */
    private void endPieces(ByteBuffer batch, long holeOffset, long endOffset) {
        if (holeOffset >= 0) {
            endPiece(batch, holeOffset);
        }
        endPiece(batch, endOffset);
    }

    private void endPiece(ByteBuffer batch, long endOffset) {
        if (endOffset > offset && !full && hold(sizeBytes + RecordBatch.HEADER_BYTES + BUILD_FACTOR * keptBytes)) {
            add(UnsafeByteOperations.unsafeWrap(piece(batch, endOffset)), endOffset);
        }
        kept.clear();
        keptBytes = 0;
    }

    private ByteBuffer piece(ByteBuffer batch, long endOffset) {
        if (kept.isEmpty()) {
            return BatchSubset.placeholder(offset, endOffset, RecordBatch.leaderEpoch(batch));
        }
        ByteBuffer header =
                ByteBuffer.allocate(RecordBatch.HEADER_BYTES).put(0, batch, batch.position(), RecordBatch.HEADER_BYTES);
        header.putLong(0, offset).putInt(LAST_OFFSET_DELTA_AT, (int) (endOffset - offset - 1));
        return BatchSubset.of(header, kept, -1);
    }

    private boolean hold(long bytes) {
        full = !limits.budget.test(bytes);
        lackedBytes = full && parts.isEmpty() ? bytes : 0;
        return !full;
    }

    private void add(ByteString batch, long endOffset) {
        full |= sizeBytes + batch.size() > limits.maxBytes && !(limits.mustAdvance && parts.isEmpty());
        if (!full) {
            parts.add(batch);
            sizeBytes += batch.size();
            offset = endOffset;
        }
    }
}
