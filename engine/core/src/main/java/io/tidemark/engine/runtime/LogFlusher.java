// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.health.Progress;
import io.tidemark.engine.log.PartitionLog;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fsyncs logs off the shard threads. Requests for an already queued log share one fsync. Thread-safe. */
final class LogFlusher {
    private static final Logger LOG = LoggerFactory.getLogger(LogFlusher.class);

    private final Set<HostLog> waiting = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads;
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong committing = new AtomicLong();
    private final AtomicLong commits = new AtomicLong();

    LogFlusher(ExecutorService threads) {
        this.threads = threads;
    }

    /** Schedules an fsync. Its result reaches the partition as an input. */
    void request(HostLog log) {
        if (!waiting.add(log)) {
            return;
        }
        try {
            threads.execute(() -> {
                // Remove it first, so that a later append schedules another fsync.
                waiting.remove(log);
                started.incrementAndGet();
                try {
                    log.flush();
                } finally {
                    completed.incrementAndGet();
                }
            });
        } catch (RejectedExecutionException stopped) {
            waiting.remove(log);
            LOG.debug("Skipped the fsync of {}: the node is shutting down", log.key());
        }
    }

    /** See {@link PartitionLog#commit}. If the journal declines later, this schedules the fsync. */
    @Nullable
    Runnable commit(HostLog log, LongConsumer onDurable) {
        committing.incrementAndGet();
        Runnable start = log.port().commit(new PartitionLog.Commit() {
            @Override
            public void onDurable(long flushedEndOffset) {
                commits.incrementAndGet();
                committing.decrementAndGet();
                onDurable.accept(flushedEndOffset);
            }

            @Override
            public void onDeclined() {
                committing.decrementAndGet();
                request(log);
            }
        });
        if (start == null) {
            committing.decrementAndGet();
        }
        return start;
    }

    /** The {@link Progress} of the journal. */
    long journalMarker() {
        return committing.get() > 0 ? commits.get() : Progress.IDLE;
    }

    /** The {@link Progress} of the fsyncs that acknowledgements wait for. */
    long progressMarker() {
        long done = completed.get();
        return started.get() > done || !waiting.isEmpty() ? done : Progress.IDLE;
    }

    /** Waits for the queued and running fsyncs. */
    void stop() throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(30, TimeUnit.SECONDS)) {
            LOG.warn("Timed out waiting for an fsync to complete");
        }
    }
}
