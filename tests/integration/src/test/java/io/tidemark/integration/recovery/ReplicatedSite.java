// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.PartitionRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Two brokers and a separate voter, so that either broker can fail. It has one topic of interest, whose values are numbers. */
final class ReplicatedSite implements AutoCloseable {
    static final String TOPIC = "numbers";

    final EmbeddedCluster cluster = EmbeddedCluster.builder()
            .brokers(2)
            .voters(1)
            .set("offsets.topic.num.partitions", "1")
            .set("num.shards", "1")
            .set("min.insync.replicas", "1")
            .set("broker.session.timeout.ms", "20000")
            .set("broker.stall.timeout.ms", "0")
            .start();
    final ClientConfig config = cluster.clientConfig().with("follow.redirects", "false");
    final Admin admin = Admin.create(config);

    List<PartitionRecord> partitions() {
        return admin.describeTopics(List.of(TOPIC)).get(0).getPartitionsList();
    }

    long endOffset(int partition) {
        var key = new io.tidemark.client.TopicPartition(TOPIC, partition);
        try (Consumer consumer = Consumer.create(config)) {
            return consumer.endOffsets(List.of(key)).getOrDefault(key, -1L);
        }
    }

    /** Moves the log start to the end, as retention does in a quiet partition. */
    void expire(int partition) {
        admin.deleteRecords(Map.of(new io.tidemark.client.TopicPartition(TOPIC, partition), endOffset(partition)));
    }

    /** Returns the record's offset. */
    long write(int partition, int number) {
        byte[] value = String.valueOf(number).getBytes(StandardCharsets.UTF_8);
        try (Producer producer = Producer.create(config)) {
            return producer.send(new ProducerRecord(
                            TOPIC, OptionalInt.of(partition), OptionalLong.empty(), value, value, List.of()))
                    .join()
                    .offset();
        }
    }

    /** Reads with Kafka's consumer, which fails on an offset that is out of range. */
    void check(int number, BareOffsets readers) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.kafkaBootstrap(), "auto.offset.reset", "none", "fetch.max.wait.ms", 5);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, -1L);
            long start = consumer.beginningOffsets(List.of(partition)).getOrDefault(partition, -1L);
            readers.check(position -> {
                assertThat(position).as("a stored position").isBetween(start, end);
                List<Integer> numbers = new ArrayList<>();
                consumer.seek(partition, position);
                NotYet.await(() -> {
                    // A large gap takes many polls, which need no pause while they advance.
                    long last;
                    do {
                        last = consumer.position(partition);
                        consumer.poll(Duration.ofMillis(20))
                                .forEach(record -> numbers.add(Integer.valueOf(record.value())));
                    } while (last < consumer.position(partition) && consumer.position(partition) < end);
                    NotYet.unless(consumer.position(partition) == end, "the reader from " + position + " is stuck");
                });
                return numbers;
            });
        }
    }

    @Override
    public void close() {
        admin.close();
        List<String> faults = cluster.faults();
        cluster.close();
        assertThat(faults).isEmpty();
    }
}
