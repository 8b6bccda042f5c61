// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reusable direct memory for large batches. A node receives its own on the heap, so this exists only for compatibility. This is
 * not a budget and nobody waits for it: a caller that gets nothing uses the heap. It is one block that only the garbage collector
 * frees, so no use of it can crash the JVM. Thread-safe.
 */
public final class BatchBuffers {
    /** The smallest size that {@link #take(int)} provides. */
    public static final int MIN_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(BatchBuffers.class);
    private static final int PAGE_BYTES = 16 << 10;

    private final BitSet used = new BitSet();
    private int pageCount;
    private @Nullable ByteBuffer block;

    /** Allocates its memory on first use. */
    public BatchBuffers(MemoryLimits limits) {
        pageCount = (int) (Math.min(32L << 20, Math.min(limits.heapBytes(), limits.directBytes()) / 16) / PAGE_BYTES);
    }

    /** A buffer of this size with arbitrary content; null if the size is small, above half of the pool, or not free. */
    public @Nullable PooledBytes take(int sizeBytes) {
        return sizeBytes < MIN_BYTES ? null : take(sizeBytes, (sizeBytes - 1) / PAGE_BYTES + 1);
    }

    /** Takes the first gap that fits, which is the most likely to be in the processor's cache. */
    private synchronized @Nullable PooledBytes take(int sizeBytes, int pages) {
        int start = used.nextClearBit(0);
        for (int end = used.nextSetBit(start); end >= 0 && end - start < pages; end = used.nextSetBit(start)) {
            start = used.nextClearBit(end);
        }
        ByteBuffer all = pages > pageCount / 2 || start + pages > pageCount ? null : block();
        if (all == null) {
            return null;
        }
        int first = start;
        used.set(first, first + pages);
        return new PooledBytes(all.slice(first * PAGE_BYTES, sizeBytes), () -> free(first, pages));
    }

    private @Nullable ByteBuffer block() {
        try {
            if (block == null) {
                block = ByteBuffer.allocateDirect(pageCount * PAGE_BYTES);
            }
        } catch (OutOfMemoryError exhausted) {
            LOG.warn("No direct memory to receive batches into, so they use the heap; raise -XX:MaxDirectMemorySize");
            pageCount = 0;
        }
        return block;
    }

    private synchronized void free(int first, int pages) {
        used.clear(first, first + pages);
    }

    /** Hands out nothing more. The garbage collector can free the block once its buffers are gone, even if this object stays. */
    public synchronized void close() {
        pageCount = 0;
        block = null;
    }

    /** The memory that is taken. */
    public synchronized long usedBytes() {
        return (long) used.cardinality() * PAGE_BYTES;
    }
}
