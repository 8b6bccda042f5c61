// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

/**
 * Bounds how much larger than the accepted batch a stored one can be. Whatever reads or copies stored batches must allow for it.
 *
 * <p>Compaction rewrites a batch, here as in Kafka. A delete horizon becomes the base of its timestamps, which adds up to ten bytes
 * to each record. The records are then compressed again, at worst not at all, so a batch can reach its decompressed size.
 */
public final class BatchGrowth {
    /** Ten bytes for each of the 1.4 million keys that one pass can map, and the framing of a codec. */
    public static final int MAX_BYTES = 16 << 20;

    private static final int RECORD_BYTES = 10;

    private BatchGrowth() {}

    /** The most that the decompressed records of a batch gain. Unlike their count, its last offset delta survives compaction. */
    public static int ofRecords(int lastOffsetDelta) {
        return (int) Math.min(MAX_BYTES, RECORD_BYTES * (Math.max(0, lastOffsetDelta) + 1L));
    }

    /**
     * The largest size, stored or decompressed, of a batch that was accepted within this limit in both forms. It at most doubles,
     * because the records of a large batch with distinct keys take more than ten bytes each.
     */
    public static int limit(int acceptedBytes) {
        return acceptedBytes + Math.min(acceptedBytes, MAX_BYTES);
    }
}
