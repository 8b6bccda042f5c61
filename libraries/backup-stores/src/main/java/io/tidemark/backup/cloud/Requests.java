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
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs requests with a deadline and retries. They run on separate threads because name resolution, credential look-ups
 * and socket writes block without a timeout, and ignore interrupts.
 */
final class Requests implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 64;

    /** After so many failed writes in a row, all threads together try one in each pause. */
    private static final int FAILED_WRITES_MAX = 16;

    private static final long WRITE_PAUSE_MS = 1_000;

    private final AtomicLong failedWrites = new AtomicLong();
    private final Semaphore writeTurn = new Semaphore(1, true);
    private final Duration timeout;
    private final int attempts;
    private volatile boolean serverHasResponded;
    private volatile Consumer<String> listener = message -> {};
    private final ExecutorService threads =
            new ThreadPoolExecutor(0, IN_FLIGHT_MAX, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "tidemark-store-request");
                thread.setDaemon(true);
                // The SDKs find their plugins through it, and a broker does not have them on its class path.
                thread.setContextClassLoader(Requests.class.getClassLoader());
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

    void onRetry(Consumer<String> receiver) {
        listener = receiver;
    }

    /** Repeats the attempt while it fails transiently. {@code action} completes "Cannot ..." in the error. */
    <T> T retry(String action, Attempt<T> attempt) {
        try {
            RetrySchedule schedule = new RetrySchedule(attempts);
            long startNanos = System.nanoTime();
            for (int count = 1; ; count++) {
                try {
                    T result = attempt.run();
                    serverHasResponded = true;
                    return result;
                } catch (RequestFailure e) {
                    if (e.isResponse()) {
                        serverHasResponded = true;
                    }
                    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                    if (e.kind() != Kind.UNAVAILABLE
                            || !schedule.onFailure(elapsedMs, serverHasResponded)
                            || threads.isShutdown()) {
                        String tries = count > 1 ? " (" + count + " attempts)" : "";
                        throw StoreException.cannot(action, e.kind(), e.getMessage() + tries, e.getCause());
                    }
                    if (schedule.takeWarning(elapsedMs)) {
                        listener.accept("Cannot " + action + ": " + e.getMessage() + ". Retrying.");
                    }
                }
                Thread.sleep(schedule.takePauseMs());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.UNAVAILABLE, "Cannot " + action + ": interrupted.", e);
        }
    }

    /** Like {@link #retry}, but all writes back off together, however many callers each retry their own. */
    <T> T write(String action, Attempt<T> attempt) {
        return retry(action, () -> {
            awaitWriteTurn();
            try {
                T result = attempt.run();
                failedWrites.set(0);
                return result;
            } catch (RequestFailure e) {
                failedWrites.updateAndGet(count -> e.kind() == Kind.UNAVAILABLE ? count + 1 : 0);
                throw e;
            }
        });
    }

    /** Whether writes are waiting for their turns. */
    boolean isBackingOff() {
        return failedWrites.get() >= FAILED_WRITES_MAX;
    }

    private void awaitWriteTurn() throws InterruptedException {
        if (isBackingOff()) {
            writeTurn.acquire();
            try {
                Thread.sleep(isBackingOff() ? WRITE_PAUSE_MS : 0);
            } finally {
                writeTurn.release();
            }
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
