// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.memory;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A run of batches that is dropped as a whole. */
final class MemorySegment {
    private final long baseOffset;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<Long> stamps = new ArrayList<>();
    private long endOffset;
    private long sizeBytes;
    private long createdMs;
    private long lastAppendMs;
    private boolean begun;

    MemorySegment(long baseOffset) {
        this.baseOffset = baseOffset;
        this.endOffset = baseOffset;
    }

    /** Notes the time of the first record; later calls do nothing. */
    void begin(long nowMs) {
        if (!begun) {
            begun = true;
            createdMs = nowMs;
            lastAppendMs = nowMs;
        }
    }

    void touch(long nowMs) {
        lastAppendMs = nowMs;
    }

    List<ByteBuffer> batches() {
        return batches;
    }

    long baseOffset() {
        return baseOffset;
    }

    long createdMs() {
        return createdMs;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    long endOffset() {
        return endOffset;
    }

    private void updateEndOffset() {
        endOffset = isEmpty() ? baseOffset : RecordBatch.endOffset(batches.get(batches.size() - 1));
    }

    /** Index of the first batch that ends above the offset; the number of batches if none does. */
    int indexOf(long offset) {
        if (endOffset <= offset) {
            return batches.size();
        }
        int low = 0;
        int high = batches.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (RecordBatch.endOffset(batches.get(middle)) <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    long stamp(int index) {
        return stamps.get(index);
    }

    void add(ByteBuffer batch, long stamp) {
        batches.add(batch);
        stamps.add(stamp);
        sizeBytes += batch.remaining();
        lastAppendMs = ArrivalStamp.timeMs(stamp);
        updateEndOffset();
    }

    void removeLast() {
        stamps.remove(stamps.size() - 1);
        sizeBytes -= batches.remove(batches.size() - 1).remaining();
        updateEndOffset();
    }

    /** Replaces all batches. */
    void replaceAll(List<StampedBatch> others) {
        batches.clear();
        stamps.clear();
        for (StampedBatch other : others) {
            batches.add(other.batch());
            stamps.add(other.stamp());
        }
        sizeBytes = batches.stream().mapToLong(ByteBuffer::remaining).sum();
        updateEndOffset();
    }

    RetainedSegment retained() {
        long maxTimestampMs = -1;
        for (ByteBuffer batch : batches) {
            maxTimestampMs = Math.max(maxTimestampMs, RecordBatch.maxTimestampMs(batch));
        }
        return new RetainedSegment(endOffset(), sizeBytes, maxTimestampMs, lastAppendMs);
    }

    static ByteBuffer copyOf(ByteBuffer batch) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
        copy.put(batch.duplicate()).flip();
        return copy.asReadOnlyBuffer();
    }

    void erase(Erasure erasure) {
        List<StampedBatch> left = new ArrayList<>();
        for (int i = 0; i < batches.size(); i++) {
            left.add(new StampedBatch(erasure.apply(batches.get(i), stamp(i)).asReadOnlyBuffer(), stamp(i)));
        }
        replaceAll(left);
    }
}
