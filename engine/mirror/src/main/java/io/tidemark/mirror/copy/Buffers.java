// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import org.jspecify.annotations.Nullable;

/** Accounts for the memory of fetches, from the request until the last batch of the response is committed or dropped. */
final class Buffers {
    private final long capacityBytes;
    private long usedBytes;

    Buffers(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** A buffer with one reference; null if there is no room. Any batch has to pass, so none needs more than half the capacity. */
    @Nullable
    Buffer reserve(long bytes) {
        if (usedBytes + Math.min(bytes, capacityBytes / 2) > capacityBytes) {
            return null;
        }
        Buffer buffer = new Buffer();
        buffer.resize(bytes);
        return buffer;
    }

    /** One response. Its partitions share an array, so it counts in full while any of them refers to it. */
    final class Buffer {
        private long sizeBytes;
        private int references = 1;

        void resize(long bytes) {
            usedBytes += bytes - sizeBytes;
            sizeBytes = bytes;
        }

        Buffer retain() {
            references++;
            return this;
        }

        void release() {
            if (--references == 0) {
                resize(0);
            }
        }
    }
}
