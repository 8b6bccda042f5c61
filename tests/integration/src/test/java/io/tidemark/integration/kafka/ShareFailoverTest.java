// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.ShareSocket.ACCEPT;
import static io.tidemark.integration.kafka.ShareSocket.REJECT;
import static io.tidemark.integration.kafka.ShareSocket.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Timeout(180)
class ShareFailoverTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;

    /** Also the name of the group. */
    private final String topic = "t-" + UUID.randomUUID();

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(3, Map.of("offsets.topic.num.partitions", "1"));
        admin = Admin.create(connection());
    }

    private static Map<String, Object> connection() {
        return Map.of("bootstrap.servers", cluster.kafkaBootstrap());
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    private static TopicPartitionInfo partitionOf(String name) throws Exception {
        return admin.describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name)
                .partitions()
                .get(0);
    }

    private static void restart(int node, String... topics) {
        cluster.start(node);
        cluster.awaitReady();
        for (String name : topics) {
            Polling.await()
                    .ignoreExceptions()
                    .until(() -> partitionOf(name).isr().size() == 3);
        }
    }

    /** Each poll accepts the records of the one before. */
    @Test
    void aDefaultConsumerGetsEveryRecordAndNoAcceptedOneAgainWhenTheLeaderOrTheCoordinatorIsKilled() throws Exception {
        ShareClients.create(admin, new NewTopic(topic, 1, (short) 3));
        ShareClients.configure(admin, topic);
        Set<Long> delivered = new TreeSet<>();
        Set<Long> accepted = ConcurrentHashMap.newKeySet();
        try (var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of());
                var consumer = ShareClients.consumer(connection(), topic, topic, Map.of())) {
            consumer.setAcknowledgementCommitCallback((offsets, failure) ->
                    offsets.values().forEach(each -> accepted.addAll(failure == null ? each : Set.of())));
            List<String> victims = List.of(topic, OffsetsTopic.NAME);
            for (int round = 0; round < victims.size(); round++) {
                int end = 6_000 * (round + 1);
                ShareClients.write(producer, topic, end - 6_000, end);
                int killed = -1;
                while (delivered.size() < end) {
                    for (ConsumerRecord<String, String> record : ShareClients.poll(consumer)) {
                        assertThat(accepted.contains(record.offset()))
                                .as("%d was accepted", record.offset())
                                .isFalse();
                        assertThat(record.value()).isEqualTo("v" + record.offset());
                        delivered.add(record.offset());
                    }
                    if (killed < 0 && delivered.size() > end - 4_000) {
                        killed = partitionOf(victims.get(round)).leader().id();
                        cluster.kill(killed);
                    }
                }
                restart(killed, topic, OffsetsTopic.NAME);
            }
        }
        assertThat(accepted).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsThatReplaceThoseLostInAnUncleanElectionAreDelivered(boolean isReset) throws Exception {
        int coordinator = coordinator();
        List<Integer> replicas =
                cluster.nodeIds().stream().filter(node -> node != coordinator).toList();
        Uuid topicId = ShareClients.create(
                admin,
                new NewTopic(topic, Map.of(0, replicas))
                        .configs(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true")));
        ShareClients.configure(admin, topic);
        write(0, 2);
        cluster.stop(replicas.get(1));
        write(2, 5);
        try (ShareSocket member = new ShareSocket(cluster.kafkaAddress(coordinator), topic, "m", topicId);
                ShareSocket old = new ShareSocket(cluster.kafkaAddress(replicas.get(0)), topic, "m", topicId)) {
            member.heartbeat(topic);
            assertThat(old.acquire(5)).isEqualTo("0-4#1");
            assertThat(old.acknowledge(batch(0, 4, ACCEPT))).isEqualTo(Errors.NONE);
            member.heartbeat();
        }
        if (isReset) {
            admin.alterShareGroupOffsets(topic, Map.of(new TopicPartition(topic, 0), 4L))
                    .all()
                    .get();
        }
        cluster.kill(replicas.get(0));
        cluster.start(replicas.get(1));
        write(5, 11);
        restart(replicas.get(0), OffsetsTopic.NAME);
        try (var consumer = ShareClients.consumer(connection(), topic, topic, Map.of())) {
            assertThat(ShareClients.poll(consumer).get(0))
                    .extracting(ConsumerRecord::offset, ConsumerRecord::value)
                    .containsExactly(2L, "v5");
        }
    }

    private void write(int from, int to) throws Exception {
        try (var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            ShareClients.write(producer, topic, from, to);
        }
    }

    private int coordinator() throws Exception {
        try (KafkaSocket any =
                new KafkaSocket(cluster.kafkaAddress(cluster.nodeIds().first()))) {
            Polling.await()
                    .until(() -> any.call(
                                            3,
                                            new FindCoordinatorRequestData().setKey(topic),
                                            new FindCoordinatorResponseData())
                                    .errorCode()
                            == 0);
        }
        // Any other leader could hand the partition back during the test.
        int preferred = partitionOf(OffsetsTopic.NAME).replicas().get(0).id();
        elect(OffsetsTopic.NAME, preferred);
        return preferred;
    }

    private static void elect(String name, int preferred) {
        Polling.await().ignoreExceptions().until(() -> {
            admin.electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(name, 0)))
                    .partitions()
                    .get();
            return partitionOf(name).leader().id() == preferred;
        });
    }

    /** KAFKA-20736 and KAFKA-20672. */
    @Test
    void aNewLeaderResumesDeadLettersAndTheOldSessionLearnsWhereItIs() throws Exception {
        int first = coordinator();
        List<Integer> others =
                cluster.nodeIds().stream().filter(node -> node != first).toList();
        int second = others.get(0);
        int withLetters = others.get(1);
        Uuid topicId = ShareClients.create(admin, new NewTopic(topic, Map.of(0, List.of(first, second, withLetters))));
        ShareClients.create(
                admin, ShareClients.forDeadLetters(new NewTopic("dlq." + topic, Map.of(0, List.of(withLetters)))));
        ShareClients.configure(admin, topic, "errors.deadletterqueue.topic.name", "dlq." + topic);
        write(0, 3);
        cluster.stop(withLetters);
        try (ShareSocket old = new ShareSocket(cluster.kafkaAddress(first), topic, "m", topicId);
                ShareSocket next = new ShareSocket(cluster.kafkaAddress(second), topic, "m", topicId)) {
            old.heartbeat(topic);
            assertThat(old.acquire(3)).isEqualTo("0-2#1");
            assertThat(old.acknowledge(batch(0, 1, REJECT, ACCEPT))).isEqualTo(Errors.NONE);

            old.send(old.request(1, 60_000));
            TopicPartition partition = new TopicPartition(topic, 0);
            admin.alterPartitionReassignments(
                            Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(second, first)))))
                    .all()
                    .get();
            elect(topic, second);
            var moved = old.receive();
            assertThat(Errors.forCode(moved.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(moved.currentLeader().leaderId()).isEqualTo(second);
            assertThat(old.acknowledge(batch(2, 2, ACCEPT))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

            Polling.await().until(() -> !next.fetchWithin(500).acquiredRecords().isEmpty());
            assertThat(next.acknowledge(batch(2, 2, ACCEPT))).isEqualTo(Errors.NONE);
            restart(withLetters, OffsetsTopic.NAME);
            assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq." + topic, 1))
                    .containsOnly("null|" + topic + "|0|0|" + topic + "|1|Offset rejected by client.");
        }
    }
}
