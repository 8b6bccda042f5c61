// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Tries again until it works or the time is up. */
public final class Waiting {
    private static final long PAUSE_MS = 20;

    private Waiting() {}

    /** One attempt; true when done. A thrown exception is kept to explain a timeout. */
    @FunctionalInterface
    public interface Attempt {
        boolean isDone() throws Exception;
    }

    /** Fails with an {@link IllegalStateException} that names {@code what} after {@code limit}. */
    public static void until(String what, Duration limit, Attempt attempt) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        Exception last = null;
        while (System.nanoTime() - deadlineNanos < 0) {
            try {
                if (attempt.isDone()) {
                    return;
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                last = e;
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
        throw new IllegalStateException(what + " did not come about in " + limit.toSeconds() + " s", last);
    }

    /** Waits for a load's thread, and passes on its failure. */
    static void forResult(Future<?> task) throws InterruptedException {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the load broke", e.getCause());
        }
    }
}
