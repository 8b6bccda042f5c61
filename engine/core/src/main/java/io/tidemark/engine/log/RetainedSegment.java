// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

/**
 * The properties of a segment that retention needs.
 *
 * @param endOffset offset after its last record
 * @param sizeBytes bytes of its live batches
 * @param maxTimestampMs largest timestamp of its records, milliseconds since 1970-01-01 UTC; negative for none
 * @param lastAppendMs arrival time of its last record, milliseconds since 1970-01-01 UTC
 */
public record RetainedSegment(long endOffset, long sizeBytes, long maxTimestampMs, long lastAppendMs) {
    /** How far ahead of its arrival a timestamp counts. Kafka accepts no later one by default. */
    private static final long AHEAD_MAX_MS = 3_600_000;

    /** The later of the newest timestamp and the last arrival. A timestamp far in the future is a mistake, and does not count. */
    public long newestMs() {
        return maxTimestampMs > lastAppendMs + AHEAD_MAX_MS ? lastAppendMs : Math.max(maxTimestampMs, lastAppendMs);
    }

    /**
     * Time that the segment's age counts from under Kafka's rule. A timestamp from the future must not pin the segment, so
     * the time of the last append bounds it.
     */
    public long newestTimestampMs() {
        return maxTimestampMs < 0 ? lastAppendMs : Math.min(maxTimestampMs, lastAppendMs);
    }
}
