// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

/** Stored times, which a clock that was ahead can have left in the future. Times are epoch milliseconds. */
public final class StoredTimes {
    /** A time that is no further ahead is the present, as another synchronized clock saw it. */
    private static final long AHEAD_MAX_MS = 5_000;

    private StoredTimes() {}

    /** Such a time has no age. It would count as recent until the clock reaches it, which would silence the alerts on it. */
    public static boolean isInFuture(long timeMs, long wallMs) {
        return timeMs > wallMs + AHEAD_MAX_MS;
    }
}
