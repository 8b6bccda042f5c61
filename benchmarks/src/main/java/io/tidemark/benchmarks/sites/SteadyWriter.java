// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import io.tidemark.benchmarks.load.IntendedTimes;
import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Writes 100 records a second to the partitions of a new topic in turn, and times each from when it was due. Thread-safe. */
final class SteadyWriter implements AutoCloseable {
    private static final TopicSpec TOPIC = new TopicSpec("steady", 6);
    private static final int PER_SECOND = 100;
    private static final byte[] VALUE = new byte[1024];

    private final LoadProducer producer;
    private final IntendedTimes times;
    private final Thread thread = new Thread(this::write, "steady-writer");
    private final NavigableSet<Long> pending = new ConcurrentSkipListSet<>();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile boolean isClosed;

    SteadyWriter(LogSystem system) throws InterruptedException {
        system.createTopic(TOPIC, RunTimes.LIMIT);
        producer = system.producer(new ProducerSettings(16_384, 0));
        times = new IntendedTimes(System.nanoTime(), PER_SECOND);
        thread.start();
    }

    private void write() {
        while (!isClosed) {
            long index = sent.get();
            long dueNanos = times.dueNanos(index);
            if (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                continue;
            }
            pending.add(index);
            sent.incrementAndGet();
            producer.send(TOPIC.name(), (int) (index % TOPIC.partitionCount()), VALUE, failure -> {
                longestNanos.accumulateAndGet(System.nanoTime() - dueNanos, Math::max);
                failed.addAndGet(failure == null ? 0 : 1);
                pending.remove(index);
            });
        }
    }

    /** Waits for all records that are due until a second from now. Returns the longest wait of a record since the last call. */
    double takePauseSeconds() throws InterruptedException {
        long end = times.dueBy(System.nanoTime()) + PER_SECOND;
        StretchedCluster.await("the outcome of every write", () -> sent.get() >= end && pending.lower(end) == null);
        return longestNanos.getAndSet(0) / 1e9;
    }

    long sentCount() {
        return sent.get();
    }

    long failedCount() {
        return failed.get();
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.close();
    }
}
