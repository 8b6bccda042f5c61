// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

/** Times that the cluster has stored, which a clock that was ahead can have left in the future. */
final class RecordedTimes {
    /** A time that is no further ahead is the present, as another synchronized clock saw it. */
    private static final long AHEAD_MAX_MS = 5_000;

    private RecordedTimes() {}

    /** Such a time would count as recent until the clock reaches it, whatever happens meanwhile. */
    static boolean isInFuture(long timeMs, long wallMs) {
        return timeMs - wallMs > AHEAD_MAX_MS;
    }
}
