// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.coordinator;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that runs all of a broker's coordinators of one kind, or its share groups. A failed action does not end it. */
public record CoordinatorThread(ScheduledExecutorService executor) {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorThread.class);
    private static final int TICK_MS = 50;

    /** Runs an action on the thread. Returns false once that has stopped. May be called on any thread. */
    public boolean execute(Runnable action) {
        try {
            executor.execute(() -> guarded(action));
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    public void later(long delayMs, Runnable action) {
        try {
            var unused = executor.schedule(() -> guarded(action), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("Dropped a retry after the coordinator thread stopped");
        }
    }

    public void start(Runnable tick) {
        var unused = executor.scheduleWithFixedDelay(() -> guarded(tick), TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** Runs a last action and ends the thread. */
    public void stop(Runnable last) throws InterruptedException {
        execute(last);
        executor.shutdown();
        if (!executor.awaitTermination(5, TimeUnit.SECONDS)) {
            LOG.warn("Timed out stopping a coordinator thread");
        }
    }

    private static void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException failed) {
            // The thread must keep running: it serves the other coordinators and the next tick.
            LOG.error("A request to a coordinator failed", failed);
        }
    }
}
