// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

/** The part of a broker's volume that records never fill, and the part that one segment may fill. */
public final class DiskHeadroom {
    private static final long MIN_BYTES = 32L << 20;
    private static final long MAX_BYTES = 256L << 20;

    private static final long SEGMENT_MIN_BYTES = 1 << 20;
    private static final int SEGMENTS_MIN = 64;

    private DiskHeadroom() {}

    /** The largest segment on a volume: 1/64 of it, at least 1 MiB. No limit if the size is unknown, which is 0. */
    public static long segmentLimitBytes(long totalBytes) {
        return totalBytes <= 0 ? Long.MAX_VALUE : Math.max(SEGMENT_MIN_BYTES, totalBytes / SEGMENTS_MIN);
    }

    /** 1% of the volume, from 32 to 256 MiB, but at most a quarter of it. */
    public static long bytes(long totalBytes) {
        return Math.min(totalBytes / 4, Math.max(MIN_BYTES, Math.min(totalBytes / 100, MAX_BYTES)));
    }
}
