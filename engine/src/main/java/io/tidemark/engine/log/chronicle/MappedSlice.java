// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogSlice;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches in the mapped files, whose mappings it holds until closed. It stores only ranges and finds batches by their
 * headers on demand, which is cheaper than an object per small batch.
 */
final class MappedSlice implements LogSlice {
    private static final AtomicIntegerFieldUpdater<MappedSlice> CLOSED =
            AtomicIntegerFieldUpdater.newUpdater(MappedSlice.class, "closed");

    private final @Nullable MappedRange first;
    private final int sizeBytes;
    private final long endOffset;
    private volatile int closed;

    /** @param first the ranges that were read, in order, which this slice now owns; null if empty */
    MappedSlice(@Nullable MappedRange first, int sizeBytes, long endOffset) {
        this.first = first;
        this.sizeBytes = sizeBytes;
        this.endOffset = endOffset;
    }

    @Override
    public List<ByteBuffer> buffers() {
        List<ByteBuffer> buffers = new ArrayList<>();
        forEachBatch((mapping, index, count) -> buffers.add(mapping.slice(index, count)));
        return Collections.unmodifiableList(buffers);
    }

    @Override
    public void copyTo(ByteBuffer target) {
        forEachBatch((mapping, index, count) -> {
            target.put(target.position(), mapping, index, count);
            target.position(target.position() + count);
        });
    }

    @Override
    public void forEachStamped(ObjLongConsumer<ByteBuffer> visitor) {
        forEachBatch((mapping, index, count) ->
                visitor.accept(mapping.slice(index, count), Envelope.stamp(mapping, index - Envelope.BYTES)));
    }

    @Override
    public void forEachStamp(LongConsumer visitor) {
        forEachBatch((mapping, index, count) -> visitor.accept(Envelope.stamp(mapping, index - Envelope.BYTES)));
    }

    /** Visits each batch in place. Its envelope precedes it in the mapping. */
    void forEachBatch(MappedRange.BatchRange visitor) {
        if (closed != 0) {
            throw new IllegalStateException("the slice is closed");
        }
        try {
            for (MappedRange at = first; at != null; at = at.next()) {
                at.forEachBatch(visitor);
            }
        } catch (InternalError fault) {
            throw new UncheckedIOException(Unreadable.of(fault));
        }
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
        if (CLOSED.compareAndSet(this, 0, 1)) {
            MappedRange.release(first);
        }
    }
}
