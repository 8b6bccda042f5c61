// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Finds the record with the largest timestamp by bisecting the range of timestamps, in about 64 indexed look-ups. */
public final class LargestTimestamp {
    private LargestTimestamp() {}

    /** The first such record below {@code upperOffset}; null if no record has a timestamp. May block on the disk. */
    public static @Nullable TimestampedOffset of(PartitionLog log, long upperOffset) throws IOException {
        TimestampedOffset best = log.offsetForTime(0, upperOffset);
        long boundMs = Long.MAX_VALUE;
        while (best != null && best.timestampMs() < boundMs) {
            long probeMs = boundMs - (boundMs - best.timestampMs()) / 2;
            TimestampedOffset later = log.offsetForTime(probeMs, upperOffset);
            if (later == null) {
                boundMs = probeMs - 1;
            } else {
                best = later;
            }
        }
        return best;
    }
}
