// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

/** Measures how long a worker has had work without completing a step. A long queue that moves is not a stall. */
final class StallTimer {
    /** More than a thread uses that only wakes up to wait again. */
    private static final long COMPUTING_NANOS = 10_000_000;

    private final Progress worker;
    private long cpuNanos = -1;
    private long computedAtMs = Long.MIN_VALUE;
    private long marker = Progress.IDLE;
    private long changedAtMs;

    StallTimer(Progress worker) {
        this.worker = worker;
    }

    /** Samples the worker and returns the length of its current stall. */
    long sample(long nowMs) {
        long current = worker.marker();
        if (current == Progress.IDLE || current != marker) {
            marker = current;
            changedAtMs = nowMs;
            cpuNanos = -1;
            computedAtMs = Long.MIN_VALUE;
        } else {
            sampleCpu(nowMs);
        }
        return nowMs - changedAtMs;
    }

    /** Whether the unfinished step has used the CPU since that time, so that it is long but not blocked. */
    boolean hasComputedSince(long timeMs) {
        return computedAtMs >= timeMs;
    }

    private void sampleCpu(long nowMs) {
        long current = worker.cpuNanos();
        if (cpuNanos < 0) {
            cpuNanos = current;
        } else if (current - cpuNanos >= COMPUTING_NANOS) {
            cpuNanos = current;
            computedAtMs = nowMs;
        }
    }
}
