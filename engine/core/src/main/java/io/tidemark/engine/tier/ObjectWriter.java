// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierBlockHeader;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierExtentKind;
import io.tidemark.v1.TierIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Builds a data object: blocks, then the footer that indexes them. It copies the batches only in {@link #finish}. */
public final class ObjectWriter {
    private final List<Block> blocks = new ArrayList<>();
    private long endOffset;
    private int blockBytes;

    private record Block(TierExtent.Builder extent, ByteString header, LogSlice batches) {}

    /** The object, and the extent by which an index lists it. */
    @SuppressWarnings("ArrayRecordComponent") // A copy would double the memory of an upload.
    public record Written(byte[] bytes, TierExtent extent) {}

    public ObjectWriter(long baseOffset) {
        this.endOffset = baseOffset;
    }

    public long endOffset() {
        return endOffset;
    }

    /** The size of the blocks so far. */
    public int sizeBytes() {
        return blockBytes;
    }

    /**
     * Adds a block of one or more batches, which must stay readable until {@link #finish}.
     *
     * @param transactions every transaction that has records or its marker among them
     * @param mayEndInTransaction whether any transaction may span their end
     */
    public void add(LogSlice slice, List<ClosedTransaction> transactions, boolean mayEndInTransaction) {
        List<StampedBatch> batches = new ArrayList<>();
        slice.forEachStamped((batch, stamp) -> batches.add(new StampedBatch(batch, stamp)));
        TierBlockHeader.Builder header = TierBlockHeader.newBuilder().setMayEndInTransaction(mayEndInTransaction);
        TierExtent.Builder extent = TierExtent.newBuilder()
                .setKind(TierExtentKind.TIER_EXTENT_KIND_BLOCK)
                .setBaseOffset(endOffset)
                .setMaxTimestampMs(-1);
        long stamp = 0;
        long commitMs = 0;
        for (StampedBatch next : batches) {
            header.addStampDeltas(next.stamp() - stamp);
            stamp = next.stamp();
            endOffset = RecordBatch.endOffset(next.batch());
            commitMs = Math.max(commitMs, CommitTimes.of(next.batch()));
            extent.setSizeBytes(extent.getSizeBytes() + next.batch().remaining())
                    .setMaxTimestampMs(Math.max(extent.getMaxTimestampMs(), RecordBatch.maxTimestampMs(next.batch())))
                    .setLastArrivalMs(Math.max(extent.getLastArrivalMs(), ArrivalStamp.timeMs(stamp)));
        }
        for (ClosedTransaction closed : transactions) {
            header.addMarkers(TierBlock.encode(closed));
            commitMs = Math.max(commitMs, closed.marker().commitTimeMs());
        }
        ByteString encoded = header.build().toByteString();
        extent.setEndOffset(endOffset)
                .setLastArrivalOrCommitMs(Math.max(extent.getLastArrivalMs(), commitMs))
                .setPosition(blockBytes)
                .setLength(Math.toIntExact(Integer.BYTES + encoded.size() + extent.getSizeBytes()))
                .setCrc(0);
        blockBytes += extent.getLength();
        blocks.add(new Block(extent, encoded, slice));
    }

    public Written finish(String key) {
        // A checksum has a fixed width, so the footer's size is known before its content.
        int footerBytes = footer().getSerializedSize();
        ByteBuffer out = ByteBuffer.allocate(blockBytes + footerBytes);
        for (Block block : blocks) {
            int position = out.position();
            out.putInt(block.header.size()).put(block.header.asReadOnlyByteBuffer());
            block.batches.copyTo(out);
            block.extent.setCrc(TierFormat.crc(out.array(), position, out.position() - position));
        }
        TierIndex footer = footer();
        out.put(footer.toByteArray());
        return new Written(
                out.array(),
                TierFormat.summary(footer.getExtentsList())
                        .setKind(TierExtentKind.TIER_EXTENT_KIND_OBJECT)
                        .setKey(key)
                        .setPosition(blockBytes)
                        .setLength(footerBytes)
                        .setCrc(TierFormat.crc(out.array(), blockBytes, footerBytes))
                        .build());
    }

    private TierIndex footer() {
        TierIndex.Builder footer = TierIndex.newBuilder();
        blocks.forEach(block -> footer.addExtents(block.extent));
        return footer.build();
    }
}
