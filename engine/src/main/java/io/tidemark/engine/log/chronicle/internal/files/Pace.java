// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.internal.files;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Bounds how fast a background thread uses the disk. One thread. */
public final class Pace {
    /** No bound. */
    public static final Pace UNBOUNDED = new Pace(Long.MAX_VALUE);

    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long bytesPerSecond;
    private long freeAtNanos = System.nanoTime();

    public Pace(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Sleeps as long as the rate limit requires for these bytes.
     *
     * @throws InterruptedIOException if the thread is interrupted
     */
    public void used(long bytes) throws InterruptedIOException {
        if (bytesPerSecond == Long.MAX_VALUE) {
            return;
        }
        long nowNanos = System.nanoTime();
        freeAtNanos = Math.max(freeAtNanos, nowNanos) + (long) ((double) bytes * NANOS / bytesPerSecond);
        while (freeAtNanos - System.nanoTime() > 0) {
            if (Thread.interrupted()) {
                throw new InterruptedIOException("interrupted");
            }
            LockSupport.parkNanos(freeAtNanos - System.nanoTime());
        }
    }
}
