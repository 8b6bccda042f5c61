// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.runtime.Clock;

/** Keeps optional work to half of a thread's time: after each run, it is not due for as long as the run took. Not thread-safe. */
final class Pacing {
    private final Clock clock;
    private long dueMs = Long.MIN_VALUE;

    Pacing(Clock clock) {
        this.clock = clock;
    }

    boolean isDue() {
        return clock.monotonicMs() >= dueMs;
    }

    /** Runs the work, whether or not it is due. */
    void run(Runnable work) {
        long startMs = clock.monotonicMs();
        work.run();
        long endMs = clock.monotonicMs();
        dueMs = endMs + (endMs - startMs);
    }
}
