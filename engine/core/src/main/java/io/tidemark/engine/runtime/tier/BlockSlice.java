// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.record.StampedBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** Batches of a cached block. Unlike a {@code HeapSlice} it lends nothing, so a slow reader never keeps a whole block alive. */
public record BlockSlice(List<StampedBatch> batches, long endOffset) implements LogSlice {
    @Override
    public List<ByteBuffer> buffers() {
        return batches.stream().map(StampedBatch::batch).toList();
    }

    @Override
    public void forEachStamped(ObjLongConsumer<ByteBuffer> visitor) {
        batches.forEach(next -> visitor.accept(next.batch(), next.stamp()));
    }

    @Override
    public int sizeBytes() {
        return batches.stream().mapToInt(next -> next.batch().remaining()).sum();
    }

    @Override
    public void close() {
        // The block is on the heap.
    }
}
