// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.zones;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.NamespaceNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Storage;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 4 share a rack, so they alone satisfy min.insync.replicas. */
@Tag("full")
class RackPowerLossTest {
    private static final List<Integer> RACK = List.of(1, 4);
    private static final String WIDE = "wide";
    private static final String NARROW = "narrow";

    @Test
    void noAcknowledgedRecordIsLostEvenIfTheOtherRackWasOutOfSync() throws IOException {
        assumeTrue(
                NamespaceNetwork.isPossible() && Storage.IMAGE.isPossible(), "needs root, iproute2 and loop devices");
        ClusterSetup setup =
                Zones.setup().having(1, false).inRacks("a", "b", "c", "a").on(Storage.IMAGE);
        try (ProcessCluster cluster = ProcessCluster.start(setup, new NamespaceNetwork());
                Admin admin = Admin.create(cluster.config())) {
            cluster.forgoData();
            admin.alterConfigs("", Map.of("min.insync.racks", "2"), List.of());
            Zones.createTopic(admin, WIDE, List.of(1, 4, 2, 3));
            Zones.createTopic(admin, NARROW, List.of(1, 4, 2));
            Load wide = new Load(cluster.config(), WIDE);
            Load narrow = new Load(cluster.config(), NARROW);
            try (wide;
                    narrow) {
                wide.awaitMore();
                narrow.awaitMore();
                cutPower(cluster);
                wide.awaitMore();
                restart(cluster);
                narrow.awaitMore();

                cluster.kill(List.of(2));
                ProcessCluster.await("node 2 out of sync", Zones.LIMIT, () -> !cluster.describe(NARROW)
                        .getPartitions(0)
                        .getIsrList()
                        .contains(2));
                wide.awaitMore();
                assertThat(cluster.describe(NARROW).getPartitions(0).getElrList())
                        .containsExactly(2);
                cutPower(cluster);
                restart(cluster);
                wide.awaitMore();
                narrow.awaitMore();
            }
            wide.assertStored(cluster);
            narrow.assertStored(cluster);
        }
    }

    private static void cutPower(ProcessCluster cluster) throws IOException {
        cluster.kill(RACK);
        for (int nodeId : RACK) {
            assertThat(cluster.cutPower(nodeId)).as("what node %d lost", nodeId).isNotEmpty();
        }
    }

    private static void restart(ProcessCluster cluster) {
        cluster.startMissing();
        cluster.awaitWhole(WIDE, Zones.LIMIT);
        cluster.awaitWhole(NARROW, Zones.LIMIT);
    }

    /** Writes increasing numbers with acks=all, a limited number at a time. */
    private static final class Load implements AutoCloseable {
        private static final int IN_FLIGHT_MAX = 100;
        private static final int STEP_RECORDS = 1_000;

        private final String topic;
        private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        private final Thread thread;
        private volatile boolean closed;

        Load(ClientConfig config, String topic) {
            this.topic = topic;
            thread = new Thread(() -> write(config.with("delivery.timeout.ms", "120000")), "load-" + topic);
            thread.start();
        }

        private void write(ClientConfig config) {
            Semaphore room = new Semaphore(IN_FLIGHT_MAX);
            try (Producer producer = Producer.create(config)) {
                for (long next = 0; !closed; LockSupport.parkNanos(2_000_000)) {
                    if (room.tryAcquire()) {
                        long value = next++;
                        var unused = producer.send(ProducerRecord.of(topic, null, Zones.encode(value)))
                                .whenComplete((stored, failure) -> {
                                    if (failure == null) {
                                        acknowledged.add(value);
                                    }
                                    room.release();
                                });
                    }
                }
            }
        }

        void awaitMore() {
            int target = acknowledged.size() + STEP_RECORDS;
            ProcessCluster.await("more records in " + topic, Zones.LIMIT, () -> acknowledged.size() >= target);
        }

        void assertStored(ProcessCluster cluster) {
            List<Long> stored = new ArrayList<>();
            TopicPartition partition = new TopicPartition(topic, 0);
            try (Consumer consumer = Consumer.create(cluster.config())) {
                consumer.assign(List.of(partition));
                long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
                ProcessCluster.await("the end of " + topic, Zones.LIMIT, () -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> stored.add(Zones.decode(record.value())));
                    return stored.size() >= end;
                });
            }
            assertThat(stored).isSorted().doesNotHaveDuplicates();
            assertThat(new HashSet<>(stored).containsAll(acknowledged))
                    .as("%s has every acknowledged record", topic)
                    .isTrue();
            assertThat(cluster.describe(topic).getPartitions(0).getLastUncleanLeaderEpoch())
                    .isEqualTo(-1);
            System.out.println(topic + " has all " + acknowledged.size() + " acknowledged records");
        }

        @Override
        public void close() {
            closed = true;
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
