// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.HeapSlice;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierExtent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds one data object from the verified batches, stamps and markers of consecutive ones. It joins their blocks too. */
final class ObjectMerge {
    private final ObjectWriter object;
    private final int blockBytes;
    private final List<StampedBatch> batches = new ArrayList<>();
    private final SortedMap<Long, ClosedTransaction> transactionsByMarker = new TreeMap<>();
    private boolean mayBeInTransaction;
    private int pendingBytes;
    private long endOffset;

    ObjectMerge(long baseOffset, int blockBytes) {
        this.object = new ObjectWriter(baseOffset);
        this.blockBytes = blockBytes;
        this.endOffset = baseOffset;
    }

    /** Adds the next object, given all its bytes. */
    void add(TierExtent source, byte[] bytes) throws TierException {
        for (TierExtent block : TierFormat.index(source, slice(source, bytes))) {
            add(TierBlock.of(block, slice(block, bytes)));
        }
        if (endOffset != source.getEndOffset()) {
            throw TierException.corrupt(source.getKey(), "it does not end at offset " + source.getEndOffset());
        }
    }

    private static byte[] slice(TierExtent extent, byte[] bytes) throws TierException {
        if (extent.getPosition() + extent.getLength() > bytes.length) {
            throw TierException.corrupt(extent.getKey(), "it does not have the size that its index gives");
        }
        return Arrays.copyOfRange(bytes, (int) extent.getPosition(), (int) extent.getPosition() + extent.getLength());
    }

    private void add(TierBlock block) throws TierException {
        TierExtent extent = block.extent();
        List<StampedBatch> next = block.batches();
        if (extent.getBaseOffset() != endOffset || next.isEmpty()) {
            throw TierException.corrupt(extent.getKey(), "it does not continue at offset " + endOffset);
        }
        // Only a block's first batch may begin below its offset.
        if (pendingBytes + extent.getSizeBytes() > blockBytes
                || RecordBatch.baseOffset(next.get(0).batch()) < endOffset) {
            endBlock();
        }
        batches.addAll(next);
        block.transactions().forEach(closed -> transactionsByMarker.put(closed.markerOffset(), closed));
        mayBeInTransaction |= block.mayBeInTransaction();
        pendingBytes += next.stream().mapToInt(each -> each.batch().remaining()).sum();
        endOffset = RecordBatch.endOffset(next.get(next.size() - 1).batch());
    }

    private void endBlock() {
        if (!batches.isEmpty()) {
            object.add(
                    new HeapSlice(pendingBytes, endOffset, List.copyOf(batches)),
                    List.copyOf(transactionsByMarker.values()),
                    mayBeInTransaction);
        }
        batches.clear();
        transactionsByMarker.clear();
        mayBeInTransaction = false;
        pendingBytes = 0;
    }

    ObjectWriter.Written finish(String key) {
        endBlock();
        return object.finish(key);
    }
}
