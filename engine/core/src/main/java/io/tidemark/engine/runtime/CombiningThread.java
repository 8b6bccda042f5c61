// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the shard loop on one thread at a time. While the shard thread is parked, the submitting network thread runs it,
 * since waking a thread costs more than most iterations (flat combining, Hendler et al., SPAA 2010). The shard thread
 * takes over any remaining work, so under load both are busy. Thread-safe.
 */
final class CombiningThread {
    /** A value of {@code sleepsUntilMs}: the thread is not parked. */
    private static final long AWAKE = Long.MIN_VALUE;

    private static final long FALLING_ASLEEP = Long.MAX_VALUE;
    private static final long STOP_LOOK_NANOS = 100_000;

    private final Rounds rounds;
    private final Helpers helpers;
    private final Clock clock;
    private final FatalListener fatal;
    private final Thread thread;
    private final Runnable help = this::help;
    private final AtomicBoolean working = new AtomicBoolean();
    private volatile long nextTickMs;
    private volatile long sleepsUntilMs = AWAKE;
    private volatile boolean stopping;

    /** Set after a slow iteration. A network thread has one task queued for each input, and would otherwise run them all. */
    private volatile boolean hasBacklog;

    CombiningThread(String name, Rounds rounds, Helpers helpers, Clock clock, FatalListener fatal) {
        this.rounds = rounds;
        this.helpers = helpers;
        this.clock = clock;
        this.fatal = fatal;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Ensures that an iteration runs after work was submitted. */
    void wake() {
        if (sleepsUntilMs != AWAKE && !helpers.runNext(help)) {
            LockSupport.unpark(thread);
        }
    }

    /** Stops the thread after its current iteration, and waits for it and for any combining thread. */
    void stop() throws InterruptedException {
        stopping = true;
        LockSupport.unpark(thread);
        thread.join();
        while (working.get()) {
            LockSupport.parkNanos(this, STOP_LOOK_NANOS);
        }
    }

    private void run() {
        while (!stopping) {
            if (!work()) {
                hasBacklog = false;
                sleep();
            }
        }
    }

    private void help() {
        if (!hasBacklog) {
            long startMs = clock.monotonicMs();
            if (work() && !rounds.isIdle() && clock.monotonicMs() - startMs >= Rounds.ROUND_MS) {
                hasBacklog = true;
            }
        }
        if (!rounds.isIdle() || nextTickMs < sleepsUntilMs) {
            LockSupport.unpark(thread);
        }
    }

    /** Runs an iteration unless another thread is running one. Returns whether there was work. */
    private boolean work() {
        if (!working.compareAndSet(false, true)) {
            return false;
        }
        try {
            boolean worked = !stopping && rounds.runOnce();
            nextTickMs = rounds.nextTickMs();
            return worked;
        } catch (Throwable death) {
            // The state may be inconsistent, so no thread may continue.
            stopping = true;
            fatal.onFatal(thread.getName() + " died", death);
            throw death;
        } finally {
            working.set(false);
        }
    }

    private void sleep() {
        // A thread that changes the next tick after the read below sees this later time and unparks us.
        sleepsUntilMs = FALLING_ASLEEP;
        long untilMs = nextTickMs;
        sleepsUntilMs = untilMs;
        // A combining thread checks for remaining work when it finishes, so it is safe to park meanwhile.
        if (!stopping && (working.get() || rounds.isIdle())) {
            long waitMs = Math.max(1, untilMs - clock.monotonicMs());
            LockSupport.parkNanos(this, waitMs * 1_000_000);
        }
        sleepsUntilMs = AWAKE;
    }
}
