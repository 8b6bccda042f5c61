// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.remote.LoopThread;

/**
 * Runs a task on a loop at the earliest requested time, so that the loop can sleep until then. Loop thread only. Times
 * are milliseconds of the caller's monotonic clock.
 */
final class Alarm {
    private static final long NEVER = Long.MAX_VALUE;

    private final LoopThread loop;
    private final Runnable task;
    private long dueMs = NEVER;

    Alarm(LoopThread loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    /** Ensures that the task runs no later than the given time. */
    void setBy(long timeMs, long nowMs) {
        if (timeMs >= dueMs) {
            return;
        }
        dueMs = timeMs;
        loop.after(Math.max(0, timeMs - nowMs), () -> ring(timeMs));
    }

    /** Ignores a timer that an earlier deadline has superseded. */
    private void ring(long timeMs) {
        if (timeMs == dueMs) {
            dueMs = NEVER;
            task.run();
        }
    }
}
