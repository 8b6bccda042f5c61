// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs store requests in parallel and passes their results on in order, on the calling thread. At most 32 requests and
 * 32 MiB of results are outstanding, or one larger result. Not thread-safe.
 */
final class Prefetch implements AutoCloseable {
    /** The heap that a decoded index entry takes. */
    static final int ENTRY_BYTES = 256;

    private static final int REQUESTS_MAX = 32;
    private static final long BYTES_MAX = 32 << 20;
    private static final long CLOSE_WAIT_S = 10;

    private record Request(long bytes, FutureTask<Runnable> delivery) {}

    private final Deque<Request> outstanding = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "tidemark-repository-read");
        thread.setDaemon(true);
        return thread;
    });
    private long outstandingBytes;

    /** The only outstanding request. It runs on the caller's thread unless another one follows. */
    private @Nullable Runnable deferred;

    /** Starts a request, after passing on as many earlier results as that needs. */
    <T> void add(long resultBytes, Supplier<T> request, Consumer<T> action) {
        while (!outstanding.isEmpty()
                && (outstanding.size() >= REQUESTS_MAX || outstandingBytes + resultBytes > BYTES_MAX)) {
            deliver();
        }
        outstandingBytes += resultBytes;
        FutureTask<Runnable> task = new FutureTask<>(() -> {
            T result = request.get();
            return () -> action.accept(result);
        });
        if (outstanding.isEmpty()) {
            deferred = task;
        } else {
            Optional.ofNullable(deferred).ifPresent(threads::execute);
            deferred = null;
            threads.execute(task);
        }
        outstanding.add(new Request(resultBytes, task));
    }

    /** Passes on all results. */
    void finish() {
        while (!outstanding.isEmpty()) {
            deliver();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            threads.awaitTermination(CLOSE_WAIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void deliver() {
        Request next = outstanding.remove();
        outstandingBytes -= next.bytes();
        if (deferred != null) {
            deferred = null;
            next.delivery().run();
        }
        try {
            next.delivery().get().run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackupException(BackupException.Kind.INTERRUPTED, "Interrupted while reading the repository.", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }
}
