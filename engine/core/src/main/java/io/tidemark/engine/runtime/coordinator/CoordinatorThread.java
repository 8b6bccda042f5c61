// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs all of a broker's coordinators of one kind, or its share groups. A failed action does not end it.
 *
 * <p>Each tick reports when the next one is due. Any action may start a timer, so a tick also follows it within
 * {@link #TICK_MS}. A busy thread therefore ticks at that interval, and an idle one sleeps.
 */
public final class CoordinatorThread {
    static final int TICK_MS = 50;

    /** Bounds the delay of work that no timer announces. */
    static final int SLEEP_MAX_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorThread.class);

    private final ScheduledExecutorService executor;
    private final LongSupplier clockMs;
    /** The scheduled ticks by their time. One is added only before all others, so there are few. */
    private final SortedMap<Long, Future<?>> planned = new TreeMap<>();

    private LongSupplier tick = () -> Long.MAX_VALUE;
    private boolean isTicking;
    private long tickedMs;

    /** @param clockMs a clock that never goes back */
    public CoordinatorThread(ScheduledExecutorService executor, LongSupplier clockMs) {
        this.executor = executor;
        this.clockMs = clockMs;
    }

    /** Only for reads, because no tick follows its tasks. */
    public ScheduledExecutorService executor() {
        return executor;
    }

    /** Runs an action on the thread. Returns false once that has stopped. May be called on any thread. */
    public boolean execute(Runnable action) {
        try {
            executor.execute(() -> run(action));
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    public void later(long delayMs, Runnable action) {
        try {
            var unused = executor.schedule(() -> run(action), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("Dropped a retry after the coordinator thread stopped");
        }
    }

    /** Starts the ticks. Each does what is due, and returns the time of its earliest timer, which may have passed. */
    public void start(LongSupplier ticks) {
        execute(() -> {
            tick = ticks;
            tickedMs = clockMs.getAsLong();
            isTicking = true;
        });
    }

    /** Runs a last action and ends the thread. */
    public void stop(Runnable last) throws InterruptedException {
        execute(() -> {
            isTicking = false;
            planned.values().forEach(each -> each.cancel(false));
            last.run();
            // Again, because the executor otherwise waits for the cancelled ticks.
            executor.shutdown();
        });
        executor.shutdown();
        if (!executor.awaitTermination(5, TimeUnit.SECONDS)) {
            LOG.warn("Timed out stopping a coordinator thread");
        }
    }

    private void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException failed) {
            // The thread must keep running: it serves the other coordinators and the next tick.
            LOG.error("A request to a coordinator failed", failed);
        } finally {
            if (isTicking) {
                long nowMs = clockMs.getAsLong();
                plan(nowMs + TICK_MS - (nowMs - tickedMs) % TICK_MS, nowMs);
            }
        }
    }

    private void onTick(long plannedMs) {
        planned.remove(plannedMs);
        long dueMs = Long.MIN_VALUE;
        try {
            dueMs = tick.getAsLong();
        } catch (RuntimeException failed) {
            LOG.error("A coordinator failed to process its timers", failed);
        } finally {
            tickedMs = clockMs.getAsLong();
            plan(Math.min(Math.max(dueMs, tickedMs + TICK_MS), tickedMs + SLEEP_MAX_MS), tickedMs);
        }
    }

    /** An earlier tick makes this one needless, because it plans the next. */
    private void plan(long atMs, long nowMs) {
        if (isTicking && (planned.isEmpty() || atMs < planned.firstKey())) {
            try {
                planned.put(atMs, executor.schedule(() -> onTick(atMs), atMs - nowMs, TimeUnit.MILLISECONDS));
            } catch (RejectedExecutionException stopped) {
                isTicking = false;
            }
        }
    }
}
