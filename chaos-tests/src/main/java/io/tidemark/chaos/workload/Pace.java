// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntSupplier;

/**
 * Lengthens the clients' pauses while the machine is saturated. Two dozen closed-loop clients otherwise keep so many threads
 * runnable that a restarting node gets almost no processor time. Thread-safe.
 */
final class Pace {
    static final int MAX_FACTOR = 64;
    static final long MAX_EXTRA_NANOS = 500_000_000L;
    static final long SAMPLE_NANOS = 100_000_000L;

    private static final int RUNNABLE_PER_PROCESSOR = 2;
    private static final double STEP = 1.1;

    private final IntSupplier runnableThreads;
    private final int processors;
    private long sampledNanos;
    private double factor = MAX_FACTOR;

    /** Starts slowly, because clients and nodes are still loading classes. */
    Pace(IntSupplier runnableThreads, int processors, long nowNanos) {
        this.runnableThreads = runnableThreads;
        this.processors = processors;
        this.sampledNanos = nowNanos;
    }

    static Pace ofThisMachine() {
        return new Pace(Pace::runnableThreads, Runtime.getRuntime().availableProcessors(), System.nanoTime());
    }

    /** The pause to take in place of the requested one. */
    synchronized long stretch(long pauseNanos, long nowNanos) {
        if (nowNanos - sampledNanos >= SAMPLE_NANOS) {
            sampledNanos = nowNanos;
            boolean isSaturated = runnableThreads.getAsInt() > RUNNABLE_PER_PROCESSOR * processors;
            factor = isSaturated ? Math.min(MAX_FACTOR, factor * STEP) : Math.max(1, factor / STEP);
        }
        return Math.min((long) (pauseNanos * factor), pauseNanos + MAX_EXTRA_NANOS);
    }

    /** Reads the 3 in "0.20 0.18 0.12 3/80 11206". Without that file the clients run at full speed. */
    private static int runnableThreads() {
        try {
            return Integer.parseInt(Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3]);
        } catch (IOException unavailable) {
            return 0;
        }
    }
}
