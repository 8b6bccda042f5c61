// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.mirror.SwitchHistory.Cluster;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.producer.Producer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Keeps trying to write every partition on both clusters, so that a moment with two writers shows in the history. */
final class SwitchWriters implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final SwitchHistory history;
    private final AtomicLong ids;
    private final List<CompletableFuture<Void>> threads;
    private volatile boolean closed;

    SwitchWriters(ProcessCluster from, ProcessCluster to, SwitchHistory history, AtomicLong ids) {
        this.history = history;
        this.ids = ids;
        this.threads = Stream.<Runnable>of(() -> write(from, Cluster.OLD), () -> write(to, Cluster.NEW))
                .map(writer -> CompletableFuture.runAsync(writer, task -> new Thread(task, "switch-writer").start()))
                .toList();
    }

    long count(Cluster cluster) {
        return history.count(cluster);
    }

    private void write(ProcessCluster cluster, Cluster role) {
        try (Producer producer = Producer.create(
                cluster.config().with("request.timeout.ms", "3000").with("delivery.timeout.ms", "10000"))) {
            while (!closed) {
                try {
                    CompletableFuture.allOf(Sites.PARTITIONS.stream()
                                    .map(each -> send(producer, role, each.partition()))
                                    .toArray(CompletableFuture<?>[]::new))
                            .join();
                } catch (TidemarkException | CompletionException e) {
                    // One cluster always refuses, and the other may be down. The run requires writes on both.
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private CompletableFuture<Void> send(Producer producer, Cluster role, int partition) {
        long id = ids.decrementAndGet();
        long sentNs = System.nanoTime();
        return producer.send(MirrorClients.record(partition, id))
                .thenAccept(stored -> history.acknowledged(
                        new SwitchHistory.Write(role, partition, stored.offset(), id, sentNs, System.nanoTime())));
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(CompletableFuture::join);
    }
}
