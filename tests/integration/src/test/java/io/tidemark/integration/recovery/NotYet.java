// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** An attempt met a passing state, such as a partition without a leader. */
final class NotYet extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("recovery.patience", 90));
    private static final long PAUSE_MAX_MS = 150;

    NotYet(String reason) {
        super(reason, null, false, false);
    }

    static void unless(boolean condition, String reason) {
        if (!condition) {
            throw new NotYet(reason);
        }
    }

    /** Repeats an attempt until it does not throw {@link NotYet}. Any other failure is a violation, and ends the wait. */
    static <T> T get(Supplier<T> attempt) {
        long startNs = System.nanoTime();
        for (long pauseMs = 10; ; pauseMs = Math.min(PAUSE_MAX_MS, 2 * pauseMs)) {
            try {
                return attempt.get();
            } catch (NotYet notYet) {
                if (System.nanoTime() - startNs > LIMIT.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw new AssertionError("no progress: " + notYet.getMessage());
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
            }
        }
    }

    static void await(Runnable attempt) {
        get(() -> {
            attempt.run();
            return true;
        });
    }
}
