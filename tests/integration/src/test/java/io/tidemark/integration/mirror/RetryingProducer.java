// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/** An application that keeps writing to partition 0 with Kafka's producer, whose metadata requests create missing topics. */
final class RetryingProducer implements AutoCloseable {
    final List<String> acknowledged = new CopyOnWriteArrayList<>();

    private final AtomicInteger refusals = new AtomicInteger();
    private final KafkaProducer<String, String> producer;
    private final Thread thread;
    private volatile boolean closed;

    RetryingProducer(LinkSite site, String topic) {
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers", site.cluster.kafkaBootstrap(),
                        "max.block.ms", "300",
                        "linger.ms", "20",
                        "request.timeout.ms", "9000",
                        "delivery.timeout.ms", "10000",
                        "metadata.max.age.ms", "10",
                        "retry.backoff.ms", "10",
                        "retry.backoff.max.ms", "10"),
                new StringSerializer(),
                new StringSerializer());
        thread = new Thread(() -> run(topic), "retrying-producer");
        thread.start();
    }

    private void run(String topic) {
        for (int number = 0; !closed; number++) {
            String value = "p" + number;
            try {
                producer.send(new ProducerRecord<>(topic, 0, value, value)).get();
                acknowledged.add(value);
            } catch (ExecutionException | KafkaException refused) {
                refusals.incrementAndGet();
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Waits until a write that begins after this call has failed, and requires that none has ever succeeded. */
    void assertRefused() {
        awaitRefusal();
        assertThat(acknowledged).isEmpty();
    }

    void awaitRefusal() {
        int refused = refusals.get();
        int written = acknowledged.size();
        LinkSite.eventually(() -> assertThat(refusals.get() > refused + 1 || acknowledged.size() > written + 1)
                .isTrue());
        assertThat(acknowledged).hasSize(written);
    }

    void awaitWrite() {
        int written = acknowledged.size();
        LinkSite.eventually(() -> assertThat(acknowledged).hasSizeGreaterThan(written));
    }

    /** Ends after the write in flight, so that {@link #acknowledged} is complete. */
    void stop() {
        closed = true;
        LinkSite.eventually(() -> assertThat(thread.isAlive()).isFalse());
    }

    @Override
    public void close() {
        try {
            stop();
        } finally {
            producer.close(Duration.ZERO);
        }
    }
}
