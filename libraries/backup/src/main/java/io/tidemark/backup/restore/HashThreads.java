// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Hashes different partitions in parallel. At most 8 MiB wait to be hashed, whatever the number of threads; beyond that,
 * {@link #after} blocks. Not thread-safe.
 */
final class HashThreads implements AutoCloseable {
    private static final int QUEUED_BYTES_MAX = 8 << 20;
    private static final int THREADS_MAX = 8;

    private record Queued(Future<Void> done, long heapBytes) {}

    private final ExecutorService threads = Executors.newFixedThreadPool(
            Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors()), task -> {
                Thread thread = new Thread(task, "tidemark-restore-hash");
                thread.setDaemon(true);
                return thread;
            });
    private final Deque<Queued> queued = new ArrayDeque<>();
    private long queuedBytes;

    /** Runs a step, which keeps {@code heapBytes} in memory, once the partition's previous one has ended. */
    CompletableFuture<Void> after(CompletableFuture<Void> previous, long heapBytes, Runnable step) {
        CompletableFuture<Void> done = previous.thenRunAsync(step, threads);
        queued.add(new Queued(done, heapBytes));
        queuedBytes += heapBytes;
        awaitQueue(QUEUED_BYTES_MAX);
        return done;
    }

    /** Waits for every step. */
    void finish() {
        awaitQueue(0);
    }

    private void awaitQueue(long remainingBytes) {
        while (queuedBytes > remainingBytes) {
            Queued oldest = queued.remove();
            Await.result(oldest.done());
            queuedBytes -= oldest.heapBytes();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
