// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Real nodes in this JVM: brokers 1 and 2, a separate voter, and a topic with one partition on both brokers. */
final class SplitCluster implements AutoCloseable {
    static final int VOTER = 3;
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    final EmbeddedCluster nodes;

    SplitCluster(Map<String, String> settings) {
        nodes = EmbeddedCluster.builder()
                .brokers(2)
                .voters(1)
                .settings(settings)
                .start();
    }

    void createTopic() {
        try (Admin admin = Admin.create(clientConfig())) {
            admin.createTopic(ORDERS.topic(), 1, 2, Map.of("min.insync.replicas", "2"));
        }
    }

    ClientConfig clientConfig() {
        return nodes.clientConfig();
    }

    static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(condition::getAsBoolean);
    }

    /** Writes the numbers of the range and waits for their acknowledgements. */
    static void write(Producer producer, int from, int to) throws Exception {
        var sends = IntStream.range(from, to)
                .mapToObj(number -> producer.send(ProducerRecord.of(
                        ORDERS.topic(), null, String.valueOf(number).getBytes(StandardCharsets.UTF_8))))
                .toList();
        for (var send : sends) {
            send.get(60, TimeUnit.SECONDS);
        }
    }

    /** Requires that the consumer reads exactly the numbers of the range next. */
    static void assertReads(Consumer consumer, int from, int to) {
        List<Integer> read = new ArrayList<>();
        await("records " + from + " to " + to + " are read", () -> {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(record -> read.add(Integer.valueOf(
                            new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8))));
            return read.size() >= to - from;
        });
        assertThat(read).isEqualTo(IntStream.range(from, to).boxed().toList());
    }

    void assertHolds(int records) {
        try (Consumer consumer = Consumer.create(clientConfig())) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            assertReads(consumer, 0, records);
        }
    }

    @Override
    public void close() {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }
}
