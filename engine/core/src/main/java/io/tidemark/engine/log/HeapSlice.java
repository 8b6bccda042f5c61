// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.StampedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** Immutable batches on the heap, which need no explicit release. */
public final class HeapSlice implements LogSlice {
    private final List<StampedBatch> batches;
    private final int sizeBytes;
    private final long endOffset;
    private volatile boolean closed;

    /**
     * Wraps ordered batches with their stamps, each between the position and limit of its buffer.
     *
     * @param sizeBytes the sum of their bytes
     * @param endOffset offset after the last record; the requested offset when there is none
     */
    public HeapSlice(int sizeBytes, long endOffset, List<StampedBatch> batches) {
        this.batches = batches;
        this.sizeBytes = sizeBytes;
        this.endOffset = endOffset;
    }

    @Override
    public List<ByteBuffer> buffers() {
        if (closed) {
            throw new IllegalStateException("the slice is closed");
        }
        List<ByteBuffer> buffers = new ArrayList<>(batches.size());
        for (StampedBatch each : batches) {
            buffers.add(each.batch());
        }
        return Collections.unmodifiableList(buffers);
    }

    @Override
    public void forEachStamped(ObjLongConsumer<ByteBuffer> visitor) {
        for (StampedBatch each : batches) {
            visitor.accept(each.batch(), each.stamp());
        }
    }

    @Override
    public List<ByteBuffer> lasting() {
        return buffers();
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public long endOffset() {
        return endOffset;
    }

    @Override
    public void close() {
        closed = true;
    }
}
