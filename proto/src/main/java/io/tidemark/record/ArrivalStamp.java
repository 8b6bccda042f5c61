// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

/** The arrival time of a batch, two flags and an optional limit, packed into a long that is stored and replicated beside the batch. */
public final class ArrivalStamp {
    /** No stamp: the log uses its own clock, and the time is approximate. */
    public static final long NONE = Long.MIN_VALUE;
    /** The time is the one that the batch's first leader assigned. */
    public static final int EXACT = 1;
    /** The batch was imported, and creates no producer state. A mirror leaves this off its idempotent batches. */
    public static final int IMPORTED = 2;

    private static final int FLAG_BITS = 2;
    private static final int FLAG_MASK = EXACT | IMPORTED;

    /** The limit lies above the time, which has room for years beyond 9999. */
    private static final int LIMIT_SHIFT = 51;

    private static final long BELOW_LIMIT = (1L << LIMIT_SHIFT) - 1;
    private static final int LIMIT_UNIT = 64;
    private static final int LIMIT_UNITS_MAX = 4_095;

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
        return (stamp < 0 ? stamp : stamp & BELOW_LIMIT) >> FLAG_BITS;
    }

    /** How many producers the log keeps state of after this batch; 0 if the batch sets no limit. */
    public static int producerLimit(long stamp) {
        return stamp < 0 ? 0 : (int) (stamp >> LIMIT_SHIFT) * LIMIT_UNIT;
    }

    /** The stamp with a {@link #producerLimit}. A positive limit is rounded down to a multiple of 64, from 64 to 262,080. */
    public static long withProducerLimit(long stamp, int limit) {
        if (stamp < 0 || limit <= 0) {
            return stamp;
        }
        long units = Math.max(1, Math.min(LIMIT_UNITS_MAX, limit / LIMIT_UNIT));
        return (stamp & BELOW_LIMIT) | (units << LIMIT_SHIFT);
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
