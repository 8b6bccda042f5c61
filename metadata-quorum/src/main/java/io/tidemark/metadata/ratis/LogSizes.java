// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

/**
 * How much of the Raft log a voter keeps. Ratis holds about 440 bytes of heap for each small entry until a snapshot lets it purge
 * the entry's whole segment. Below 1 GiB of heap, the segments and the snapshot interval therefore shrink in proportion.
 */
record LogSizes(long heapBytes) {
    private static final long FULL_HEAP_BYTES = 1 << 30;
    private static final long FULL_SEGMENT_BYTES = 4 << 20;
    private static final long FULL_INTERVAL_ENTRIES = 20_000;

    static LogSizes ofProcess() {
        return new LogSizes(Runtime.getRuntime().maxMemory());
    }

    long segmentBytes() {
        return scaled(FULL_SEGMENT_BYTES);
    }

    int snapshotEveryEntries(int configured) {
        return heapBytes >= FULL_HEAP_BYTES ? configured : (int) Math.min(configured, scaled(FULL_INTERVAL_ENTRIES));
    }

    private long scaled(long full) {
        return full * Math.min(heapBytes, FULL_HEAP_BYTES) / FULL_HEAP_BYTES;
    }
}
