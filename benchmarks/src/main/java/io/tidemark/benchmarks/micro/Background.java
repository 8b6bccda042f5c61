// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The logs' background threads. Their thread states are polled, because neither log reports when it is idle. */
final class Background {
    /** Tidemark's two and those of Kafka's scheduler. */
    static final List<String> LOG_THREADS = List.of("log-housekeeping", "log-space", "kafka-scheduler");

    /** A task that was just submitted may not have woken its thread yet. */
    private static final int IDLE_LOOKS = 4;

    private static final long LOOK_NANOS = 150_000;

    private final List<String> prefixes;
    private final long waitNanos;
    private int unsettled;

    /**
     * @param prefixes prefixes of the thread names
     * @param waitMs bound on a wait, milliseconds
     */
    Background(List<String> prefixes, long waitMs) {
        this.prefixes = List.copyOf(prefixes);
        this.waitNanos = TimeUnit.MILLISECONDS.toNanos(waitMs);
    }

    /** Waits until all are idle; false, and counted, when they were not within the bound. */
    boolean settle() {
        long startNanos = System.nanoTime();
        int idleLooks = 0;
        while (idleLooks < IDLE_LOOKS) {
            idleLooks = isIdle() ? idleLooks + 1 : 0;
            if (System.nanoTime() - startNanos > waitNanos) {
                unsettled++;
                return false;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        return true;
    }

    /** The number of waits that timed out before the threads were idle. */
    int unsettled() {
        return unsettled;
    }

    private boolean isIdle() {
        Thread[] threads = new Thread[Thread.activeCount() * 2 + 16];
        int count = Thread.enumerate(threads);
        for (int i = 0; i < count; i++) {
            Thread thread = threads[i];
            if (isOurs(thread.getName()) && !isWaiting(thread.getState())) {
                return false;
            }
        }
        return true;
    }

    private boolean isOurs(String name) {
        return prefixes.stream().anyMatch(name::startsWith);
    }

    private static boolean isWaiting(Thread.State state) {
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING || state == Thread.State.TERMINATED;
    }
}
