// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A fake cluster with a topic of two partitions, for consumer tests. */
abstract class ConsumerFixture {
    static final TopicPartition FIRST = new TopicPartition("orders", 0);
    static final TopicPartition SECOND = new TopicPartition("orders", 1);
    static final Duration SHORT = Duration.ofMillis(200);

    final FakeCluster cluster = new FakeCluster(3);

    @BeforeEach
    void createTopic() {
        cluster.createTopic("orders", 2);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    ClientConfig config() {
        return cluster.config().with("auto.offset.reset", "earliest").with("fetch.max.wait.ms", "200");
    }

    void append(TopicPartition partition, Compression codec, int from, int to) {
        BatchBuilder builder = new BatchBuilder(codec);
        for (int i = from; i < to; i++) {
            builder.append(1000 + i, null, Integer.toString(i).getBytes(StandardCharsets.UTF_8), List.of());
        }
        cluster.withLog(partition, log -> log.append(builder.build(0, -1), 0));
    }

    static List<String> pollUntil(Consumer consumer, int count) {
        List<String> values = new ArrayList<>();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (values.size() < count && System.nanoTime() < endNanos) {
            consumer.poll(SHORT).forEach(record -> values.add(valueOf(record)));
        }
        return values;
    }

    static String valueOf(ConsumerRecord record) {
        return new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8);
    }
}
