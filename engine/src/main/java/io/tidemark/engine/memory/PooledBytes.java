// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reference-counted bytes from {@link BatchBuffers}, which start with one hold. After the last release they belong to another
 * request, so nothing may read or write them without a hold. Thread-safe.
 */
public final class PooledBytes {
    private final ByteBuffer bytes;
    private final AtomicInteger holds;
    private final Runnable free;

    PooledBytes(ByteBuffer bytes, Runnable free) {
        this(bytes, new AtomicInteger(1), free);
    }

    private PooledBytes(ByteBuffer bytes, AtomicInteger holds, Runnable free) {
        this.bytes = bytes;
        this.holds = holds;
        this.free = free;
    }

    /** A new writable view, from position 0. */
    public ByteBuffer bytes() {
        return bytes.slice();
    }

    /** The number of bytes. */
    public int sizeBytes() {
        return bytes.remaining();
    }

    /** The remaining bytes of a view of these, which share their holds. */
    public PooledBytes part(ByteBuffer view) {
        return new PooledBytes(view.slice(), holds, free);
    }

    /** Takes a hold. Returns false if it is too late, because the last one was released. */
    public boolean retain() {
        return holds.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    /** Releases one hold. */
    public void release() {
        int left = holds.decrementAndGet();
        if (left == 0) {
            free.run();
        } else if (left < 0) {
            throw new IllegalStateException("a pooled buffer was released too often");
        }
    }
}
