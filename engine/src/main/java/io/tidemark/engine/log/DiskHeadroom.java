// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

/** The part of a broker's volume that records never fill. */
public final class DiskHeadroom {
    private static final long MIN_BYTES = 32L << 20;
    private static final long MAX_BYTES = 256L << 20;

    private DiskHeadroom() {}

    /** 1% of the volume, from 32 to 256 MiB, but at most a quarter of it. */
    public static long bytes(long totalBytes) {
        return Math.min(totalBytes / 4, Math.max(MIN_BYTES, Math.min(totalBytes / 100, MAX_BYTES)));
    }
}
