// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;

/** Assigns arrival times that never decrease along a log and stay above the floor. Times are epoch milliseconds. */
final class ArrivalClock {
    /** A time that had to be set further ahead of the wall clock than this is approximate. */
    private static final long SKEW_MAX_MS = 5_000;

    private static final long UNKNOWN = Long.MIN_VALUE;

    private long wallMs = UNKNOWN;
    private long lastMs;
    private long floorMs;

    void setWallMs(long nowMs) {
        wallMs = nowMs;
    }

    long wallMs() {
        return Math.max(0, wallMs);
    }

    /** The arrival time of the log's last batch; 0 if there is none. */
    long lastMs() {
        return lastMs;
    }

    void setLastMs(long timeMs) {
        lastMs = timeMs;
    }

    /** Readers may have been promised that nothing more arrives at or before this time; 0 if none has asked. */
    long floorMs() {
        return floorMs;
    }

    void raiseFloor(long timeMs) {
        floorMs = Math.max(floorMs, timeMs);
    }

    /** The stamp of a batch that arrives now. */
    long stamp(int flags) {
        if (wallMs == UNKNOWN && flags == 0) {
            return ArrivalStamp.NONE;
        }
        long timeMs = inOrder(wallMs());
        return ArrivalStamp.of(timeMs, timeMs - wallMs() > SKEW_MAX_MS ? flags & ~ArrivalStamp.EXACT : flags);
    }

    /** The stamp of an imported batch, which keeps its time if the order allows. */
    long stampImported(StampedBatch source) {
        if (source.stamp() == ArrivalStamp.NONE) {
            return stamp(ArrivalStamp.EXACT | ArrivalStamp.IMPORTED);
        }
        long timeMs = inOrder(ArrivalStamp.timeMs(source.stamp()));
        boolean moved = timeMs != ArrivalStamp.timeMs(source.stamp()) && RecordBatch.count(source.batch()) > 0;
        return ArrivalStamp.of(timeMs, (moved ? 0 : ArrivalStamp.flags(source.stamp())) | ArrivalStamp.IMPORTED);
    }

    private long inOrder(long timeMs) {
        return Math.max(timeMs, Math.max(lastMs, floorMs + 1));
    }
}
