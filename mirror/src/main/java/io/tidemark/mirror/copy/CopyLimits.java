// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

/**
 * The sizes that bound one broker's copying, for all links together.
 *
 * @param bufferBytes batches that are requested or fetched and not yet committed
 * @param batchMaxBytes the largest batch that can be copied
 * @param chunkBytes the size of an import and the least memory that a fetch reserves
 */
public record CopyLimits(long bufferBytes, int batchMaxBytes, int chunkBytes) {
    /** A trim waits no longer for the cut. A full disk stops the cut, and trims are what frees it. */
    public static final long TRIM_DELAY_MAX_MS = 300_000;

    private static final int BATCH_LIMIT_BYTES = 16 << 20;

    /** The limits for a JVM. Responses pass through direct memory before they reach the heap. */
    public static CopyLimits of(long heapBytes, long directBytes) {
        long bufferBytes = Math.min(heapBytes / 8, directBytes / 4);
        int batchMaxBytes = (int) Math.min(BATCH_LIMIT_BYTES, bufferBytes / 2);
        return new CopyLimits(bufferBytes, batchMaxBytes, Math.min(1 << 20, batchMaxBytes));
    }

    /** Imports in flight use the broker's produce budget, most of which stays with its clients. */
    long importingBytes() {
        return bufferBytes / 4;
    }
}
