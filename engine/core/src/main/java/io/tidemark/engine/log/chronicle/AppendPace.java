// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

/**
 * Decides whether a log is fast enough to store its small records through the mapping. The kernel caches a file in folios of up
 * to hundreds of KiB. A mapped store makes a whole folio dirty, whereas a positioned write makes only its own blocks dirty. So
 * the mapping pays only if the log fills several folios between two writebacks. Either way the file gets the same bytes. Owner
 * thread only.
 */
final class AppendPace {
    /** A fast log appends this much within {@link #WINDOW_MS}. */
    static final int WINDOW_BYTES = 1 << 20;

    static final long WINDOW_MS = 1000;

    /** The fastest log has a background fsync now and then. */
    private static final int WINDOW_FSYNCS_MAX = 1;

    /** Until the first window ends. A log seldom opens its queue before that. */
    private boolean isFast = true;

    private long startMs;
    private long bytes;
    private int fsyncs;
    private long forcedPosition;

    boolean isFast() {
        return isFast;
    }

    /**
     * Counts a batch that is about to be written.
     *
     * @param forcedTo how far its segment is fsynced
     * @param nowMs the wall clock, which may step back
     */
    void onAppend(int batchBytes, long forcedTo, long nowMs) {
        if (bytes == 0) {
            startMs = nowMs;
        }
        if (forcedTo > forcedPosition) {
            fsyncs++;
        }
        forcedPosition = forcedTo;
        boolean isSlow = fsyncs > WINDOW_FSYNCS_MAX || Math.abs(nowMs - startMs) >= WINDOW_MS;
        if (isSlow || bytes >= WINDOW_BYTES) {
            isFast = !isSlow;
            startMs = nowMs;
            bytes = 0;
            fsyncs = 0;
        }
        bytes += batchBytes;
    }
}
