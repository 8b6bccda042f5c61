// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceRead;

/** Tracks for how long a source has delivered neither records nor a later completeness time. */
final class Standstill {
    /** Longer than an election, or the moment in which a restarting source node knows no topics. */
    static final long LIMIT_MS = 5_000;

    private long sinceMs = Long.MAX_VALUE;
    private long completeUntilMs;

    /** Where an open transaction holds the copy back, and since when; -1 if none does. */
    private long heldOffset = -1;

    private long heldSinceMs;

    /** Takes the response to a fetch at {@code offset}. Records that the source withholds are still to come. */
    void onRead(SourceRead read, long offset, long nowMs) {
        boolean moved = false;
        long held = -1;
        if (read instanceof SourceRead.Records records) {
            SourceRead.History history = records.history();
            held = records.lastStableOffset() == offset && records.highWatermark() > offset ? offset : -1;
            moved = history == null || records.highWatermark() > offset || history.completeUntilMs() > completeUntilMs;
            completeUntilMs = history == null ? 0 : history.completeUntilMs();
        }
        heldSinceMs = held == heldOffset ? heldSinceMs : nowMs;
        heldOffset = held;
        sinceMs = moved ? Long.MAX_VALUE : Math.min(sinceMs, nowMs);
    }

    void reset() {
        sinceMs = Long.MAX_VALUE;
    }

    boolean isLong(long nowMs) {
        return sinceMs <= nowMs - LIMIT_MS;
    }

    /** Why the recovery point grows although the source responds; empty if that is not known. */
    String describe(long nowMs) {
        return heldOffset >= 0 && nowMs - heldSinceMs >= LIMIT_MS
                ? "an open transaction of the source blocks the records from offset " + heldOffset
                        + "; end or abort it there"
                : "";
    }
}
