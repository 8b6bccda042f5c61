// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.util.List;

/**
 * How much data a log retains.
 *
 * @param retentionBytes bytes to keep at least; -1 for no bound
 * @param retentionMs age of the newest record of a segment at which it may be deleted, milliseconds; -1 for no bound
 * @param countsArrival whether a record's age counts from its arrival, if that is later than its timestamp
 */
public record RetentionPolicy(long retentionBytes, long retentionMs, boolean countsArrival) {
    /** A policy that counts ages from timestamps. */
    public RetentionPolicy(long retentionBytes, long retentionMs) {
        this(retentionBytes, retentionMs, false);
    }

    /**
     * Where the log may start. Only entire segments are deleted, oldest first. The size limit never deletes the active
     * segment.
     *
     * @param segments all segments, oldest first
     * @param logStartOffset the current start
     * @param upperOffset nothing at or above it goes
     */
    public long retainedStart(List<RetainedSegment> segments, long logStartOffset, long nowMs, long upperOffset) {
        long excessBytes = retentionBytes < 0 ? 0 : totalBytes(segments) - retentionBytes;
        long start = logStartOffset;
        for (int i = 0; i < segments.size(); i++) {
            RetainedSegment segment = segments.get(i);
            boolean last = i == segments.size() - 1;
            boolean bySize = !last && excessBytes >= segment.sizeBytes() && excessBytes > 0;
            if (segment.endOffset() > upperOffset || !(bySize || isExpired(segment, nowMs))) {
                break;
            }
            excessBytes -= segment.sizeBytes();
            start = Math.max(start, segment.endOffset());
        }
        return start;
    }

    /** Whether all of the segment's records are older than the retention time. */
    public boolean isExpired(RetainedSegment segment, long nowMs) {
        long newestMs = countsArrival ? segment.newestMs() : segment.newestTimestampMs();
        return retentionMs >= 0 && nowMs - newestMs > retentionMs;
    }

    private static long totalBytes(List<RetainedSegment> segments) {
        long total = 0;
        for (RetainedSegment segment : segments) {
            total += segment.sizeBytes();
        }
        return total;
    }
}
