// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import io.tidemark.metadata.control.HealthGrade;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Distinguishes a broker that is overloaded from one that is unreachable. Its peers see the same silence in both cases,
 * but only an overloaded or paused broker is also late for its own tasks on the threads that serve their probes. Used
 * by one thread.
 */
public final class NetworkLag {
    private static final int SLOW_FRACTION = 4;

    /** Well above the interval of the checks, which counts as lag too. */
    private static final long SLOW_MIN_MS = 300;

    /** Threads that are this late are stuck, and the peers' probes count again. */
    private static final int EXCUSED_TIMEOUTS = 5;

    private final List<? extends Executor> threads;
    private final AtomicInteger unanswered = new AtomicInteger();
    private boolean started;
    private long askedAtMs;

    /** Measures these threads; without any, it never reports a lag. */
    public NetworkLag(List<? extends Executor> threads) {
        this.threads = threads;
    }

    /** {@code SLOW} while the threads are late, by the real time, which includes pauses of the process. Never {@code FAILED}. */
    HealthGrade check(long nowMs, long timeoutMs) {
        long lagMs = started ? nowMs - askedAtMs : 0;
        if (!threads.isEmpty() && unanswered.get() == 0) {
            started = true;
            askedAtMs = nowMs;
            threads.forEach(this::ask);
        }
        return lagMs >= Math.max(SLOW_MIN_MS, timeoutMs / SLOW_FRACTION) && lagMs < EXCUSED_TIMEOUTS * timeoutMs
                ? HealthGrade.SLOW
                : HealthGrade.OK;
    }

    private void ask(Executor thread) {
        unanswered.incrementAndGet();
        try {
            thread.execute(unanswered::decrementAndGet);
        } catch (RejectedExecutionException stopping) {
            unanswered.decrementAndGet();
        }
    }
}
