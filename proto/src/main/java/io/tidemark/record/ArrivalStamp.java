// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

/** The arrival time of a batch and two flags, packed into a long that is stored and replicated beside the batch. */
public final class ArrivalStamp {
    /** No stamp: the log uses its own clock, and the time is approximate. */
    public static final long NONE = Long.MIN_VALUE;
    /** The time is the one that the batch's first leader assigned. */
    public static final int EXACT = 1;
    /** The batch was imported, and creates no producer state. A mirror leaves this off its idempotent batches. */
    public static final int IMPORTED = 2;

    private static final int FLAG_BITS = 2;
    private static final int FLAG_MASK = EXACT | IMPORTED;

    private ArrivalStamp() {}

    /** Packs epoch milliseconds and flags. */
    public static long of(long timeMs, int flags) {
        return (timeMs << FLAG_BITS) | (flags & FLAG_MASK);
    }

    /** The stamp itself, or an approximate one if it is {@link #NONE}. */
    public static long orApproximate(long stamp, long timeMs) {
        return stamp == NONE ? of(timeMs, 0) : stamp;
    }

    /** Epoch milliseconds; negative for {@link #NONE}. */
    public static long timeMs(long stamp) {
        return stamp >> FLAG_BITS;
    }

    /** The flag bits. */
    public static int flags(long stamp) {
        return (int) stamp & FLAG_MASK;
    }

    /** Whether {@link #EXACT} is set. */
    public static boolean isExact(long stamp) {
        return (stamp & EXACT) != 0;
    }

    /** Whether {@link #IMPORTED} is set. */
    public static boolean isImported(long stamp) {
        return (stamp & IMPORTED) != 0;
    }
}
