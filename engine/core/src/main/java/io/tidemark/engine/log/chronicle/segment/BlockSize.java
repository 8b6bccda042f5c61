// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.LogConfig;

/**
 * Size of the blocks in which the queue maps a segment; a record may take a quarter of one, which is as far as the
 * mapping of a block reaches into the next.
 */
public final class BlockSize {
    public static final int RECORDS_PER_BLOCK = 4;

    private static final long SLACK_BYTES = 64 << 10;

    private BlockSize() {}

    /** The block size that a log starts with. It grows when a larger batch arrives. */
    public static long initial(LogConfig config) {
        return forBatches(Math.min(config.maxBatchBytes(), LogConfig.DEFAULT.maxBatchBytes()));
    }

    /** Chronicle expects two consecutive records to start less than a block apart, so a block must fit the last one. */
    public static long toContinue(Segment segment) {
        SegmentIndex index = segment.index();
        long tailBytes = index.size() == 0 ? 0 : segment.endPosition() - index.position(index.size() - 1);
        return forBatches((int) Math.min(tailBytes, LogConfig.STORABLE_BATCH_BYTES));
    }

    public static long forBatches(int maxBatchBytes) {
        long least = RECORDS_PER_BLOCK * (maxBatchBytes + SLACK_BYTES);
        long power = Long.highestOneBit(least);
        return power == least ? power : power << 1;
    }

    /** The end of the block that contains a position. */
    public static long endOf(long position, long blockBytes) {
        return (position / blockBytes + 1) * blockBytes;
    }
}
