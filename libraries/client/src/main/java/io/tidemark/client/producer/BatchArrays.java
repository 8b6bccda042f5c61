// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Reusable arrays that each hold one full batch, so that a busy partition neither allocates nor grows one per batch. Lent and
 * free arrays together never exceed the limit. Thread-safe.
 */
final class BatchArrays {
    private final long arrayBytes;
    private final long maxCount;
    private final Deque<byte[]> free = new ArrayDeque<>();
    private int lentCount;

    BatchArrays(Compression compression, int batchBytes, int limitBytes) {
        this.arrayBytes = BatchBuilder.capacityFor(compression, batchBytes);
        this.maxCount = limitBytes / arrayBytes;
    }

    /** Whether a batch of this size uses at least half of an array. */
    boolean isWorthwhile(int batchBytes) {
        return batchBytes >= arrayBytes / 2;
    }

    /** Returns null at the limit. */
    synchronized byte @Nullable [] borrow() {
        if (lentCount == maxCount) {
            return null;
        }
        byte[] array = free.isEmpty() ? new byte[(int) arrayBytes] : free.pop();
        lentCount++;
        return array;
    }

    /** Ends a loan. An array that something may still read is left to the garbage collector. */
    synchronized void release(byte[] array, boolean isReusable) {
        lentCount--;
        if (isReusable) {
            free.push(array);
        }
    }

    /** Drops the free arrays. */
    synchronized void trim() {
        free.clear();
    }
}
