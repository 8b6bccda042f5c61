// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs asynchronous steps one at a time, each with a time limit, and pauses after one that has failed. */
final class Attempts {
    private static final long FIRST_PAUSE_MS = 25;

    private final ShareParts parts;
    private final long timeoutMs;
    private final long pauseMaxMs;
    private final Runnable afterEach;
    private long current;
    private long dueMs = Long.MIN_VALUE;
    private int failures;

    /** {@code afterEach} runs on the share thread when a step has ended. */
    Attempts(ShareParts parts, long timeoutMs, long pauseMaxMs, Runnable afterEach) {
        this.parts = parts;
        this.timeoutMs = timeoutMs;
        this.pauseMaxMs = pauseMaxMs;
        this.afterEach = afterEach;
    }

    /** False during a pause, and while a step is in flight and within its time limit. */
    boolean mayStart() {
        return parts.nowMs() >= dueMs;
    }

    /**
     * Starts a step. The result may be passed to the returned consumer on any thread. It is dropped if another step has started since.
     *
     * @param next takes the result on the share thread, and returns whether the step has succeeded
     */
    <T> Consumer<T> start(Predicate<T> next) {
        long attempt = ++current;
        dueMs = parts.nowMs() + timeoutMs;
        return result -> parts.thread().execute(() -> {
            if (attempt == current) {
                abandon();
                if (next.test(result)) {
                    failures = 0;
                } else {
                    dueMs = parts.nowMs() + Math.min(pauseMaxMs, FIRST_PAUSE_MS * ++failures);
                }
                afterEach.run();
            }
        });
    }

    /** Starts no step for the longest pause. */
    void pause() {
        dueMs = parts.nowMs() + pauseMaxMs;
    }

    /** Gives up the step in flight, or ends the pause. */
    void abandon() {
        current++;
        dueMs = Long.MIN_VALUE;
    }
}
