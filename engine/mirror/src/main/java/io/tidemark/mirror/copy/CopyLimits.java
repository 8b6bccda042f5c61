// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.engine.memory.Budget;
import io.tidemark.record.BatchGrowth;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.ImportedBatches;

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

    private static final int FETCH_LIMIT_BYTES = 16 << 20;

    /** The same for a node with this {@code message.max.bytes}. However small its heap, it copies what it would accept. */
    public static CopyLimits of(long heapBytes, long directBytes, int nodeMaxMessageBytes) {
        long bufferBytes = Budget.MIRROR.ceiling(heapBytes, directBytes);
        int affordableBytes = (int) Math.min(BatchRecords.DECOMPRESSED_MAX_BYTES, bufferBytes / 2);
        int storedBytes = BatchGrowth.limit(Math.max(affordableBytes, nodeMaxMessageBytes));
        return new CopyLimits(
                bufferBytes,
                Math.max(storedBytes, ImportedBatches.maxBytes(nodeMaxMessageBytes)),
                Math.min(1 << 20, affordableBytes));
    }

    /** The most that a fetch reserves, unless it is for one batch that has proved to be larger. */
    int fetchMaxBytes() {
        return (int) Math.min(Math.min(FETCH_LIMIT_BYTES, batchMaxBytes), bufferBytes / 2);
    }

    /** Imports in flight use the broker's produce budget, most of which stays with its clients. */
    long importingBytes() {
        return bufferBytes / 4;
    }
}
