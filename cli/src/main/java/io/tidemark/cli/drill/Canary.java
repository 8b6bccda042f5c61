// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.ProofReader;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** An ordinary producer and consumer that keep every partition of a topic busy, and know nothing of the drill. */
final class Canary implements AutoCloseable {
    private static final int RECORDS_PER_PARTITION_PER_SECOND = 100;
    private static final long READ_INTERVAL_MS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<TopicPartition> partitions;
    private final CanaryLoad load;
    private final Producer producer;
    private final Consumer consumer;
    private final PacedWriter writer;
    private final ProofReader reader;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    Canary(Clients clients, ClientConfig config, TopicDescription topic) {
        partitions = IntStream.range(0, topic.getPartitionsCount())
                .mapToObj(number -> new TopicPartition(topic.getName(), number))
                .toList();
        load = new CanaryLoad(partitions);
        producer = clients.producer(config.with("acks", "all").with("enable.idempotence", "true"));
        consumer = clients.consumer(config);
        writer = new PacedWriter(producer, RECORDS_PER_PARTITION_PER_SECOND * partitions.size(), load.recorded());
        reader = new ProofReader(
                consumer,
                partitions,
                load.delivered(),
                (record, number) -> load.onDelivered(record, number, MonotonicClock.nowMs()));
    }

    CanaryLoad start() {
        threads.execute(guarded(() -> writer.send(Long.MAX_VALUE)));
        Future<?> unused =
                threads.scheduleWithFixedDelay(guarded(reader::poll), 0, READ_INTERVAL_MS, TimeUnit.MILLISECONDS);
        return load;
    }

    private Runnable guarded(Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (RuntimeException e) {
                load.onFailed(e);
            }
        };
    }

    /** Stops writing and lets the consumer catch up. */
    void drain() throws InterruptedException {
        writer.stop();
        threads.shutdown();
        if (!threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw CommandException.failed("the canary's clients are blocked; run 'tidemark cluster health'");
        }
        producer.close(TIMEOUT);
        reader.readToEnd(TIMEOUT);
    }

    /** Reads the topic again, which finds records that were delivered and then taken back. */
    CanaryLoad.Result verify() {
        new ProofReader(consumer, partitions, load.stored(), load::onRead).readToEnd(TIMEOUT);
        return load.result();
    }

    @Override
    public void close() {
        writer.stop();
        threads.shutdownNow();
        try (consumer) {
            producer.close(Duration.ZERO);
            threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
