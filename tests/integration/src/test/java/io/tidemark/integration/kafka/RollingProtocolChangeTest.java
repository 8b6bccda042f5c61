// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's Java consumers restart one by one with the other {@code group.protocol}, while records arrive. */
@Timeout(300)
class RollingProtocolChangeTest {
    private static final String NAME = "rolling";
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 3;

    private final EmbeddedCluster cluster = EmbeddedCluster.of(
            1, Map.of("offsets.topic.num.partitions", "1", "group.consumer.heartbeat.interval.ms", "100"));
    private final Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
    private final KafkaProducer<String, String> producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of());
    private final List<Worker> workers = new ArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Map<TopicPartition, Worker> owners = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> readEnds = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> acknowledged = new ConcurrentHashMap<>();
    private long recordsEach;

    @AfterEach
    void stop() {
        try (cluster;
                admin;
                producer) {
            workers.forEach(Worker::stop);
        }
    }

    @Test
    void noPartitionHasTwoOwnersAndNoCommitIsLost() throws Exception {
        changeThereAndBack(true, false);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,true"})
    void theSameHoldsForEagerAndStaticMembers(boolean isCooperative, boolean isStatic) throws Exception {
        changeThereAndBack(isCooperative, isStatic);
    }

    private void changeThereAndBack(boolean isCooperative, boolean isStatic) throws Exception {
        admin.createTopics(List.of(new NewTopic(NAME, PARTITIONS, (short) 1)))
                .all()
                .get();
        for (int i = 0; i < MEMBERS; i++) {
            workers.add(new Worker(config(GroupType.CLASSIC, isCooperative, isStatic ? "pod-" + i : "")));
        }
        awaitProgressOfAll();

        for (GroupType protocol : List.of(GroupType.CONSUMER, GroupType.CLASSIC)) {
            for (int i = 0; i < MEMBERS; i++) {
                workers.get(i).stop();
                workers.set(i, new Worker(config(protocol, isCooperative, isStatic ? "pod-" + i : "")));
                awaitProgressOfAll();
            }
            assertThat(admin.describeConsumerGroups(List.of(NAME))
                            .all()
                            .get()
                            .get(NAME)
                            .type())
                    .isEqualTo(protocol);
        }

        await(() -> acknowledged.values().stream().allMatch(offset -> offset == recordsEach));
        assertThat(faults).isEmpty();
        assertThat(admin.listConsumerGroupOffsets(NAME)
                        .partitionsToOffsetAndMetadata()
                        .get())
                .hasSize(PARTITIONS)
                .allSatisfy((partition, commit) -> assertThat(commit.offset()).isEqualTo(recordsEach));
    }

    /** Writes records until every member has partitions, and each partition has a commit beyond its present end. */
    private void awaitProgressOfAll() throws Exception {
        long endOffset = recordsEach;
        await(() -> {
            assertThat(faults).isEmpty();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var unused = producer.send(new ProducerRecord<>(NAME, partition, "key", "value"));
            }
            recordsEach++;
            return owners.size() == PARTITIONS
                    && Set.copyOf(owners.values()).size() == MEMBERS
                    && acknowledged.values().stream()
                                    .filter(offset -> offset > endOffset)
                                    .count()
                            == PARTITIONS;
        });
    }

    private Map<String, Object> config(GroupType protocol, boolean isCooperative, String instanceId) {
        Map<String, Object> config = new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.kafkaBootstrap(),
                "group.id",
                NAME,
                "group.protocol",
                protocol.name(),
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                50,
                "metric.reporters",
                ""));
        if (protocol == GroupType.CLASSIC) {
            config.put("heartbeat.interval.ms", 100);
            config.put(
                    "partition.assignment.strategy",
                    (isCooperative ? CooperativeStickyAssignor.class : RangeAssignor.class).getName());
        }
        if (!instanceId.isEmpty()) {
            config.put("group.instance.id", instanceId);
        }
        return config;
    }

    /** A consumer on its own thread, which commits after each poll and before it gives up partitions. */
    private final class Worker implements ConsumerRebalanceListener {
        private final KafkaConsumer<String, String> consumer;
        private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
        private final CompletableFuture<Void> ended;
        private volatile boolean isStopping;

        Worker(Map<String, Object> config) {
            consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            ended = CompletableFuture.runAsync(this::run, task -> new Thread(task).start());
        }

        private void run() {
            try (consumer) {
                consumer.subscribe(List.of(NAME), this);
                while (!isStopping) {
                    consumer.poll(Duration.ofMillis(20)).forEach(this::process);
                    commit();
                }
            } catch (RuntimeException failure) {
                faults.add("a consumer failed: " + failure);
            }
        }

        private void process(ConsumerRecord<String, String> record) {
            TopicPartition partition = new TopicPartition(NAME, record.partition());
            if (record.offset() < acknowledged.getOrDefault(partition, 0L)) {
                faults.add(partition + " was read at " + record.offset() + ", below an acknowledged commit");
            } else if (record.offset() > readEnds.getOrDefault(partition, 0L)) {
                faults.add(partition + " skipped records before " + record.offset());
            }
            readEnds.merge(partition, record.offset() + 1, Math::max);
            uncommitted.put(partition, new OffsetAndMetadata(record.offset() + 1));
        }

        private void commit() {
            try {
                consumer.commitSync(uncommitted);
            } catch (RebalanceInProgressException | CommitFailedException refused) {
                return; // A classic rebalance may refuse a commit.
            }
            uncommitted.forEach((partition, commit) -> acknowledged.merge(partition, commit.offset(), Math::max));
            uncommitted.clear();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            for (TopicPartition partition : partitions) {
                if (owners.put(partition, this) != null) {
                    faults.add(partition + " has two owners");
                }
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            commit();
            onPartitionsLost(partitions);
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            partitions.forEach(uncommitted::remove);
            partitions.forEach(partition -> owners.remove(partition, this));
        }

        void stop() {
            isStopping = true;
            ended.join();
        }
    }
}
