// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.v1.MirrorPartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;

/** Two sites for a link "bank" from east to west, and the transactions of a group of that name. */
abstract class BankSites {
    static final String BANK = "bank";

    final LinkSite east;
    final LinkSite west = new LinkSite(1);

    BankSites(int sourceNodes, int offsetsPartitions) {
        east = new LinkSite(
                sourceNodes,
                Map.of(
                        "offsets.topic.num.partitions",
                        String.valueOf(offsetsPartitions),
                        "offsets.topic.replication.factor",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1"));
    }

    @AfterEach
    void stop() {
        try (east) {
            west.close();
        }
    }

    TransactionalProducer producer(String id) {
        return TransactionalProducer.create(
                east.cluster.clientConfig().with("transactional.id", id).with("transaction.timeout.ms", "600000"));
    }

    /** Writes a record, and commits the position in its input with it. */
    static void process(TransactionalProducer teller, String input, long position, String output, String value) {
        teller.begin();
        teller.send(LinkSite.record(output, value)).join();
        teller.sendOffsets(
                Map.of(new TopicPartition(input, 0), new OffsetAndMetadata(position)),
                new ConsumerGroupMetadata(BANK, ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
        teller.commit();
    }

    /** Opens a transaction with an offset. Kafka's producer sends that at once. */
    @SuppressWarnings("removal")
    KafkaProducer<byte[], byte[]> pendingOffset(String id, String group, String topic) {
        var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        east.cluster.kafkaBootstrap(),
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        600_000),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(
                Map.of(
                        new org.apache.kafka.common.TopicPartition(topic, 0),
                        new org.apache.kafka.clients.consumer.OffsetAndMetadata(0)),
                new org.apache.kafka.clients.consumer.ConsumerGroupMetadata(group));
        return producer;
    }

    MirrorPartitionStatus copyOf(String topic) {
        return west.mirrors.describe(BANK).getPartitionsList().stream()
                .filter(copy -> copy.getTopic().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    void awaitCopied(String topic, long endOffset) {
        eventually(() -> assertThat(copyOf(topic).getEndOffset()).isGreaterThanOrEqualTo(endOffset));
    }

    /** Reads the target from an offset to the end that it reports. */
    List<String> read(String topic, long offset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (Consumer consumer = Consumer.create(west.cluster.clientConfig().with("auto.offset.reset", "none"))) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            eventually(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(LinkSite.text(record)));
                assertThat(consumer.endOffsets(List.of(partition)))
                        .containsEntry(partition, consumer.position(partition));
            });
        }
        return values;
    }
}
