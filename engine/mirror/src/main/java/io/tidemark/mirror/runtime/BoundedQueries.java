// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Limits the queries in an unbounded queue. A query that has timed out counts until it leaves the queue. Thread-safe. */
final class BoundedQueries {
    private final Executor queue;
    private final Semaphore slots;

    BoundedQueries(Executor queue, int limit) {
        this.queue = queue;
        this.slots = new Semaphore(limit);
    }

    /** Queues a query, or returns a failed future at the limit. */
    <T> CompletableFuture<T> submit(Supplier<T> query) {
        if (!slots.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new RejectedExecutionException("too many requests are waiting for the mirror copier; retry"));
        }
        // The supplier cannot release the slot, because it is skipped after a timeout.
        return CompletableFuture.supplyAsync(
                query,
                task -> queue.execute(() -> {
                    slots.release();
                    task.run();
                }));
    }
}
