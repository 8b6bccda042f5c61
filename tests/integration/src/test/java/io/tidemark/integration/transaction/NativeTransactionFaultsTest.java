// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.transaction;

import static io.tidemark.integration.transaction.NativeClients.await;
import static io.tidemark.integration.transaction.NativeClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.PartitionRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client's transactions on three nodes that fail. */
@Tag("full")
@Timeout(300)
class NativeTransactionFaultsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(
            3,
            Map.of(
                    "offsets.topic.num.partitions", "1",
                    "transaction.state.log.num.partitions", "1",
                    "log.retention.check.interval.ms", "100"));
    private static final Admin ADMIN = Admin.create(CLUSTER.clientConfig());
    private static final NativeClients CLIENTS = new NativeClients(CLUSTER.clientConfig());

    @BeforeEach
    void heal() {
        CLUSTER.nodeIds().stream()
                .filter(id -> !CLUSTER.runningNodeIds().contains(id))
                .forEach(CLUSTER::start);
        CLUSTER.awaitReady();
        await().until(() -> ADMIN.describeTopics(List.of()).stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .allMatch(partition -> partition.getIsrCount() == 3));
    }

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
        assertThat(CLUSTER.faults()).isEmpty();
    }

    @Test
    void aPipelineCopiesEachRecordOnceThroughACoordinatorFailoverAndItsOwnReplacement() {
        ADMIN.createTopic("input", 3, 3, Map.of());
        ADMIN.createTopic("output", 3, 3, Map.of());
        String[] values = IntStream.range(0, 60).mapToObj(String::valueOf).toArray(String[]::new);
        try (Producer plain = Producer.create(CLIENTS.config())) {
            IntStream.range(0, values.length).forEach(i -> send(plain, "input", i % 3, values[i]));
        }
        int copied = 0;
        try (TransactionalProducer crashed = CLIENTS.producer("copier")) {
            try (GroupConsumer consumer = member()) {
                copied += copy(consumer, crashed, () -> {});
                copied += copy(consumer, crashed, () -> CLUSTER.kill(coordinator()));
                assertThatThrownBy(() -> copy(consumer, crashed, () -> {
                            throw new IllegalStateException("crash");
                        }))
                        .hasMessage("crash");
            }
            try (TransactionalProducer successor = CLIENTS.producer("copier");
                    GroupConsumer consumer = member()) {
                while (copied < values.length) {
                    copied += copy(consumer, successor, () -> {});
                }
            }
        }

        CLIENTS.awaitExactly("output", values);
    }

    @Test
    void aCommitDuringAnOutageIsInDoubtAndSucceedsAfterARestart() {
        ADMIN.createTopic("outage", 1, 3, Map.of());
        // The limit is short for the outage, so calls that must succeed are repeated.
        NativeClients impatient = CLIENTS.with("max.block.ms", "2000");
        try (TransactionalProducer producer = await().until(() -> impatient.producer("outage"), created -> true)) {
            await().untilAsserted(() -> {
                producer.abort();
                producer.begin();
                send(producer, "outage", 0, "aborted");
                producer.flush();
                producer.abort();
            });
            producer.begin();
            send(producer, "outage", 0, "committed");
            producer.flush();
            CLUSTER.nodeIds().forEach(CLUSTER::kill);

            assertThatThrownBy(producer::commit)
                    .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.outcome())
                            .isEqualTo(Outcome.UNKNOWN));

            heal();
            await().untilAsserted(producer::commit);
        }
        CLIENTS.awaitExactly("outage", "committed");
    }

    @Test
    void compactionKeepsTheLastCommittedValueOfAKey() {
        ADMIN.createTopic(
                "compacted",
                1,
                3,
                Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"));
        try (TransactionalProducer producer = CLIENTS.producer("compacted");
                Producer plain = Producer.create(CLIENTS.config())) {
            for (String value : List.of("k old", "k committed", "k aborted")) {
                producer.begin();
                send(producer, "compacted", 0, value);
                producer.flush();
                if (value.endsWith("aborted")) {
                    producer.abort();
                } else {
                    producer.commit();
                }
            }
            await().untilAsserted(() -> {
                send(plain, "compacted", 0, "rolls the segment");
                plain.flush();
                assertThat(CLIENTS.with("isolation.level", "read_uncommitted").read("compacted"))
                        .filteredOn(value -> value.startsWith("k"))
                        .containsExactly("k committed");
            });
        }
        assertThat(CLIENTS.read("compacted")).containsOnlyOnce("k committed").doesNotContain("k aborted");
    }

    private static GroupConsumer member() {
        GroupConsumer consumer = GroupConsumer.create(CLIENTS.config()
                .with("group.id", "copiers")
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", "false")
                .with("max.poll.records", "7"));
        consumer.subscribe(List.of("input"));
        return consumer;
    }

    /** Copies one poll's records in a transaction, and returns how many are committed. */
    private static int copy(GroupConsumer consumer, TransactionalProducer producer, Runnable beforeCommit) {
        List<ConsumerRecord> records =
                await().until(() -> consumer.poll(Duration.ofMillis(100)), polled -> !polled.isEmpty());
        Map<TopicPartition, Long> starts = new HashMap<>();
        producer.begin();
        for (ConsumerRecord record : records) {
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            starts.putIfAbsent(partition, record.offset());
            send(producer, "output", (int) (record.offset() % 3), NativeClients.text(record));
            producer.sendOffsets(
                    Map.of(partition, new OffsetAndMetadata(record.offset() + 1)), consumer.groupMetadata());
        }
        producer.flush();
        beforeCommit.run();
        try {
            producer.commit();
            return records.size();
        } catch (TidemarkException e) {
            assertThat(e.outcome()).as(e.getMessage()).isEqualTo(Outcome.NOT_WRITTEN);
            starts.forEach(consumer::seek);
            return 0;
        }
    }

    private static int coordinator() {
        PartitionRecord state = await().until(
                        () -> ADMIN.describeTopics(List.of("__transaction_state"))
                                .get(0)
                                .getPartitions(0),
                        partition -> partition.getIsrCount() == 3);
        return state.getLeader();
    }
}
