// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

/** Ages of stored times, which a clock that was ahead can have left in the future. */
final class Ages {
    /** A time that is no further ahead is the present, as another synchronized clock saw it. */
    private static final long AHEAD_MAX_MS = 5_000;

    private Ages() {}

    /** Whether nothing can be said about the age. Reporting 0 would silence the alerts on it. */
    static boolean isUnknown(long timeMs, long wallMs) {
        return timeMs - wallMs > AHEAD_MAX_MS;
    }

    /** NaN if unknown. */
    static double seconds(long timeMs, long wallMs) {
        return isUnknown(timeMs, wallMs) ? Double.NaN : Math.max(0, wallMs - timeMs) / 1e3;
    }
}
