// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.TransactionServiceGrpc;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes committed, aborted and open transactions with their group offsets, and lists what a node serves of them. */
final class SampleTransactions {
    /** With these, a few thousand ids fill the coordinator's memory and are soon idle. */
    static final String SMALL_HEAP = "-Xmx96m";

    static final String SHORT_TIMEOUT = "transaction.max.timeout.ms=1000";

    static final String OPEN_ID = "open";

    private static final List<String> TOPICS = List.of("debits", "credits");
    private static final TopicPartition INPUT = new TopicPartition("plain", 0);
    private static final String GROUP = "tellers";
    private static final String PACKED_ID = "packed";

    private SampleTransactions() {}

    static void createTopics(SingleNode node) {
        TOPICS.forEach(topic ->
                node.run("topic create " + topic + " --partitions 1 --replication-factor 1 --config retention.ms=-1"));
    }

    /** Interleaves a committed transaction with an aborted one, whose marker ends each log. */
    static void append(SingleNode node, int round) {
        try (var committing = producer(node, "committing");
                var aborting = producer(node, "aborting")) {
            begin(aborting, "aborted " + round, 50 + round);
            begin(committing, "committed " + round, round);
            committing.commitTransaction();
            aborting.abortTransaction();
        }
    }

    /** Leaves a transaction open, with records and a pending offset. */
    static void open(SingleNode node) {
        KafkaProducer<String, String> producer = producer(node, OPEN_ID);
        try {
            begin(producer, "open", 99);
        } finally {
            // A graceful close would abort it.
            producer.close(Duration.ZERO);
        }
    }

    /** Aborts the open transaction, unless its timeout already has. */
    static void fenceOpen(SingleNode node) {
        producer(node, OPEN_ID).close();
    }

    /** Kafka's producer, because it sends offsets before the commit. */
    private static KafkaProducer<String, String> producer(SingleNode node, String id) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", node.address(), "transactional.id", id, "transaction.timeout.ms", 3_600_000);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    @SuppressWarnings("removal")
    private static void begin(KafkaProducer<String, String> producer, String value, long offset) {
        producer.beginTransaction();
        var sent = TOPICS.stream()
                .map(topic -> producer.send(new ProducerRecord<>(topic, value)))
                .toList();
        producer.flush();
        assertThat(sent).allSatisfy(Future::get);
        producer.sendOffsetsToTransaction(
                Map.of(
                        new org.apache.kafka.common.TopicPartition(INPUT.topic(), INPUT.partition()),
                        new OffsetAndMetadata(offset)),
                new ConsumerGroupMetadata(GROUP));
    }

    /** Starts ids on a node with {@link #SMALL_HEAP} and {@link #SHORT_TIMEOUT} until it has packed the first. */
    static void packIds(SingleNode node) {
        TransactionalProducer.create(
                        node.config().with("transactional.id", PACKED_ID).with("transaction.timeout.ms", "1s"))
                .close();
        assertThat(node.run("transaction list")).contains(PACKED_ID);
        ManagedChannel channel = Grpc.newChannelBuilder(node.address(), InsecureChannelCredentials.create())
                .build();
        try {
            int[] next = {0};
            ProcessCluster.await("the id is packed", SingleNode.LIMIT, () -> {
                for (int i = 0; i < 500; i++) {
                    var unused = TransactionServiceGrpc.newBlockingStub(channel)
                            .initTransactions(InitTransactionsRequest.newBuilder()
                                    .setTransactionalId("x".repeat(1_000) + next[0]++)
                                    .setTransactionTimeoutMs(1_000)
                                    .build());
                }
                return !node.run("transaction list").contains(PACKED_ID);
            });
        } finally {
            channel.shutdownNow();
        }
    }

    /** The committed records and the group's offset. */
    static List<String> committed(SingleNode node) {
        List<String> lines = records(node, "read_committed");
        try (GroupConsumer consumer = GroupConsumer.create(node.config().with("group.id", GROUP))) {
            consumer.committed(List.of(INPUT)).values().forEach(offset -> lines.add(GROUP + " " + offset.offset()));
        }
        return lines;
    }

    static List<String> records(SingleNode node, String isolation) {
        List<String> lines = new ArrayList<>();
        for (String topic : TOPICS) {
            SampleData.records(node.config().with("isolation.level", isolation), new TopicPartition(topic, 0))
                    .forEach(record -> lines.add(
                            topic + " " + record.offset() + " " + new String(record.value(), StandardCharsets.UTF_8)));
        }
        return lines;
    }
}
