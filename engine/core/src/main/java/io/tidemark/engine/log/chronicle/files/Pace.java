// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import io.tidemark.rate.TokenBucket;
import java.io.InterruptedIOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Bounds how fast a background thread uses the disk. One thread. */
public final class Pace {
    /** No bound. */
    public static final Pace UNBOUNDED = new Pace(Long.MAX_VALUE);

    /** Most reads are paid for within a millisecond, so the bucket counts nanoseconds and millionths of a byte. */
    private static final long SCALE = 1_000_000;

    private final long bytesPerSecond;
    private final TokenBucket bucket = new TokenBucket();

    private final BooleanSupplier isLifted;

    public Pace(long bytesPerSecond) {
        this(bytesPerSecond, () -> false);
    }

    /** With a bound that another thread can lift. */
    public Pace(long bytesPerSecond, BooleanSupplier isLifted) {
        this.isLifted = isLifted;
        this.bytesPerSecond = bytesPerSecond;
        bucket.setRate(bytesPerSecond, 0, System.nanoTime());
    }

    /**
     * Sleeps as long as the rate limit requires for these bytes.
     *
     * @throws InterruptedIOException if the thread is interrupted
     */
    public void used(long bytes) throws InterruptedIOException {
        if (bytesPerSecond == Long.MAX_VALUE || isLifted.getAsBoolean()) {
            return;
        }
        long nowNanos = System.nanoTime();
        bucket.take(bytes * SCALE, nowNanos);
        long freeAtNanos = nowNanos + (long) bucket.msUntil(0, nowNanos);
        while (freeAtNanos - System.nanoTime() > 0) {
            if (Thread.interrupted()) {
                throw new InterruptedIOException("interrupted");
            }
            LockSupport.parkNanos(freeAtNanos - System.nanoTime());
        }
    }
}
