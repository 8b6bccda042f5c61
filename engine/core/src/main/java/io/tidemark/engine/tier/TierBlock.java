// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.record.StampedBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.v1.TierBlockHeader;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A verified block: batches with their arrival stamps, and the outcomes of their transactions. Immutable. */
public final class TierBlock {
    private static final int CRC_AT = 17;
    private static final int LAST_OFFSET_DELTA_AT = 23;

    private final TierExtent extent;
    private final ByteBuffer batches;
    private final TierBlockHeader header;

    private TierBlock(TierExtent extent, ByteBuffer batches, TierBlockHeader header) {
        this.extent = extent;
        this.batches = batches;
        this.header = header;
    }

    /** Decodes the bytes that an extent points to, and keeps the array. */
    public static TierBlock of(TierExtent extent, byte[] bytes) throws TierException {
        TierFormat.verify(extent, bytes);
        ByteBuffer all = ByteBuffer.wrap(bytes);
        int headerBytes = all.getInt();
        TierBlockHeader header =
                TierFormat.parse(extent.getKey(), TierBlockHeader.parser(), all.slice(Integer.BYTES, headerBytes));
        return new TierBlock(extent, all.position(Integer.BYTES + headerBytes).slice(), header);
    }

    public TierExtent extent() {
        return extent;
    }

    /** All batches, as views of the block. */
    public List<StampedBatch> batches() {
        return batches(extent.getBaseOffset(), Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Selects batches as {@code PartitionLog#read} does. They are views of the block. */
    public List<StampedBatch> batches(long offset, int maxBytes, long upperOffset) {
        List<StampedBatch> found = new ArrayList<>();
        ByteBuffer rest = batches.duplicate();
        long stamp = 0;
        long bytes = 0;
        for (int i = 0; rest.hasRemaining() && RecordBatch.baseOffset(rest) < extent.getEndOffset(); i++) {
            int sizeBytes = RecordBatch.sizeBytes(rest);
            stamp += header.getStampDeltas(i);
            if (RecordBatch.endOffset(rest) > offset) {
                ByteBuffer batch = withinExtent(rest.slice(rest.position(), sizeBytes));
                bytes += batch.remaining();
                if (RecordBatch.endOffset(batch) > upperOffset || (bytes > maxBytes && !found.isEmpty())) {
                    break;
                }
                found.add(new StampedBatch(batch, stamp));
            }
            rest.position(rest.position() + sizeBytes);
        }
        return found;
    }

    /** The tier can end inside a batch after a failback, because the other cluster's batches may have had other bounds. */
    private ByteBuffer withinExtent(ByteBuffer batch) {
        long endOffset = extent.getEndOffset();
        if (RecordBatch.endOffset(batch) <= endOffset) {
            return batch;
        }
        List<RecordView> kept = new ArrayList<>();
        for (RecordView record : BatchRecords.of(batch.duplicate())) {
            if (record.offset() < endOffset) {
                kept.add(record);
            }
        }
        ByteBuffer cut = BatchSubset.of(batch, kept, -1);
        cut.putInt(LAST_OFFSET_DELTA_AT, (int) (endOffset - RecordBatch.baseOffset(cut) - 1));
        return cut.putInt(CRC_AT, Crc.compute(cut));
    }

    /** Every transaction that has records in the block. */
    public List<ClosedTransaction> transactions() {
        return header.getMarkersList().stream()
                .map(stored -> new ClosedTransaction(
                        new TransactionMarker(
                                stored.getProducerId(),
                                (short) stored.getProducerEpoch(),
                                stored.getNumber(),
                                stored.getCommit(),
                                stored.getCommitTimeMs()),
                        stored.getFirstOffset(),
                        stored.getMarkerOffset()))
                .toList();
    }

    /** Whether a transaction that {@link #transactions} lacks may be open anywhere in the block. */
    public boolean mayBeInTransaction() {
        return header.getMayEndInTransaction();
    }

    /** An estimate of the heap that it holds. */
    public long heapBytes() {
        return extent.getLength() + 8L * header.getStampDeltasCount() + 96L * header.getMarkersCount();
    }

    static TierMarker encode(ClosedTransaction closed) {
        TransactionMarker marker = closed.marker();
        return TierMarker.newBuilder()
                .setProducerId(marker.producerId())
                .setProducerEpoch(marker.producerEpoch())
                .setNumber(marker.number())
                .setCommit(marker.isCommit())
                .setCommitTimeMs(marker.commitTimeMs())
                .setFirstOffset(closed.firstOffset())
                .setMarkerOffset(closed.markerOffset())
                .build();
    }
}
