// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs requests with a deadline and retries. They run on separate threads because name resolution, credential look-ups
 * and socket writes block without a timeout, and ignore interrupts.
 */
final class Requests implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 64;
    private static final long BACKOFF_MIN_MS = 200;
    private static final long BACKOFF_MAX_MS = 10_000;

    private final Duration timeout;
    private final int attempts;
    private final ExecutorService threads =
            new ThreadPoolExecutor(0, IN_FLIGHT_MAX, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "tidemark-store-request");
                thread.setDaemon(true);
                return thread;
            });

    Requests(Duration timeout, int attempts) {
        this.timeout = timeout;
        this.attempts = attempts;
    }

    /** One attempt at an operation, which consists of one or more calls of {@link Requests#once}. */
    interface Attempt<T> {
        T run() throws InterruptedException;
    }

    /** Repeats the attempt while it fails transiently. {@code action} completes "Cannot ..." in the error. */
    <T> T retry(String action, Attempt<T> attempt) {
        try {
            long backoffMs = BACKOFF_MIN_MS;
            for (int count = 1; ; count++) {
                try {
                    return attempt.run();
                } catch (RequestFailure e) {
                    if (e.kind() != Kind.UNAVAILABLE || count == attempts || threads.isShutdown()) {
                        String tries = count > 1 ? " (" + count + " attempts)" : "";
                        throw StoreException.cannot(action, e.kind(), e.getMessage() + tries, e.getCause());
                    }
                }
                Thread.sleep(ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs));
                backoffMs = Math.min(2 * backoffMs, BACKOFF_MAX_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.UNAVAILABLE, "Cannot " + action + ": interrupted.", e);
        }
    }

    <T> T once(Callable<T> request) throws InterruptedException {
        Future<T> response;
        try {
            response = threads.submit(request);
        } catch (RejectedExecutionException e) {
            throw new RequestFailure(
                    Kind.UNAVAILABLE,
                    threads.isShutdown() ? "the store is closed" : IN_FLIGHT_MAX + " requests are in flight",
                    e);
        }
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new RequestFailure(Kind.UNAVAILABLE, "timed out after " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RequestFailure failure ? failure : RequestFailure.network(e);
        } finally {
            response.cancel(true);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
