// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.ShareSocket.ACCEPT;
import static io.tidemark.integration.kafka.ShareSocket.REJECT;
import static io.tidemark.integration.kafka.ShareSocket.RELEASE;
import static io.tidemark.integration.kafka.ShareSocket.RENEW;
import static io.tidemark.integration.kafka.ShareSocket.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(90)
class KafkaShareGroupsTest {
    private static final int SESSIONS_MAX = 4;

    private static EmbeddedCluster cluster;
    private static Admin admin;
    private static KafkaProducer<String, String> producer;

    /** Also the name of the group. */
    private final String topic = "t-" + UUID.randomUUID();

    private final List<ShareSocket> sockets = new ArrayList<>();
    private Uuid topicId;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(
                1,
                Map.of(
                        "group.share.min.record.lock.duration.ms", "1000",
                        "group.share.max.share.sessions", String.valueOf(SESSIONS_MAX),
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1"));
        admin = Admin.create(connection());
        producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of());
    }

    private static Map<String, Object> connection() {
        return Map.of("bootstrap.servers", cluster.kafkaBootstrap());
    }

    @AfterAll
    static void stopCluster() {
        producer.close();
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @BeforeEach
    void createTopic() throws Exception {
        topicId = ShareClients.create(admin, new NewTopic(topic, 1, (short) 1));
    }

    @AfterEach
    void disconnect() throws IOException {
        for (ShareSocket socket : sockets) {
            socket.close();
        }
    }

    private ShareSocket connect(String member) throws IOException {
        sockets.add(new ShareSocket(cluster.kafkaBootstrap(), topic, member, topicId));
        return sockets.get(sockets.size() - 1);
    }

    private ShareSocket join(String member) throws IOException {
        ShareSocket socket = connect(member);
        socket.heartbeat(topic);
        return socket;
    }

    private void prepare(int records, String... configs) throws Exception {
        ShareClients.configure(admin, topic, configs);
        ShareClients.write(producer, topic, 0, records);
    }

    @Test
    void theJavaConsumerAcceptsReleasesRejectsAndRenews() throws Exception {
        ShareClients.create(admin, ShareClients.forDeadLetters(new NewTopic("dlq." + topic, 1, (short) 1)));
        prepare(
                4,
                "share.delivery.count.limit",
                "2",
                "errors.deadletterqueue.topic.name",
                "dlq." + topic,
                "errors.deadletterqueue.copy.record.enable",
                "true");
        List<String> seen = new ArrayList<>();
        try (var consumer = ShareClients.consumer(
                connection(),
                topic,
                topic,
                Map.of("share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 20))) {
            while (seen.size() < 6) {
                for (ConsumerRecord<String, String> record : ShareClients.poll(consumer)) {
                    String delivery =
                            record.value() + "#" + record.deliveryCount().orElseThrow();
                    consumer.acknowledge(
                            record,
                            switch (record.value()) {
                                case "v1" -> AcknowledgeType.REJECT;
                                case "v2" -> AcknowledgeType.RELEASE;
                                case "v3" -> seen.contains(delivery) ? AcknowledgeType.ACCEPT : AcknowledgeType.RENEW;
                                default -> AcknowledgeType.ACCEPT;
                            });
                    seen.add(delivery);
                }
                assertThat(consumer.commitSync().values()).allMatch(Optional::isEmpty);
            }
        }
        assertThat(seen).containsExactlyInAnyOrder("v0#1", "v1#1", "v2#1", "v2#2", "v3#1", "v3#1");
        assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq." + topic, 2))
                .containsExactly(
                        "v1|" + topic + "|0|1|" + topic + "|1|Offset rejected by client.",
                        "v2|" + topic + "|0|2|" + topic + "|2|Offset delivery count exceeded the threshold.");
        assertThat(admin.listGroups(ListGroupsOptions.forShareGroups()).all().get())
                .extracting(GroupListing::groupId)
                .contains(topic);
    }

    @Test
    void aNewGroupWithLatestStartsAtTheEndAndAWaitingFetchGetsTheNextRecord() throws Exception {
        prepare(3, "share.auto.offset.reset", "latest");
        ShareSocket member = join("m");
        member.send(member.request(10, 30_000));
        try (GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
            Polling.await().until(() -> groups.describeGroup(topic).getOffsetsCount() == 1);
        }
        ShareClients.write(producer, topic, 3, 4);
        assertThat(ShareSocket.acquired(member.receive())).isEqualTo("3-3#1");
    }

    /** KAFKA-19015. */
    @Test
    void aDroppedConnectionEndsItsSessionAndReleasesItsRecords() throws Exception {
        prepare(1);
        ShareSocket dropped = join("m");
        assertThat(dropped.acquire(1)).isEqualTo("0-0#1");
        dropped.send(dropped.request(1, 60_000));
        dropped.close();
        assertThat(ShareSocket.acquired(join("other").fetchWithin(10_000))).isEqualTo("0-0#2");
        assertThat(errorOf(connect("m"), dropped.request(1, 0))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }

    /** KAFKA-19950. */
    @Test
    void theEndOfAnOldConnectionLeavesTheNewSessionAndItsLocks() throws Exception {
        prepare(3);
        ShareSocket old = join("m");
        assertThat(old.acquire(1)).isEqualTo("0-0#1");
        // Another member's record shows when the broker has seen the connection close.
        assertThat(ShareSocket.acquired(ShareSocket.partitionOf(
                        old.call(old.request(1, 30_000).setMemberId("witness").setShareSessionEpoch(0)))))
                .isEqualTo("1-1#1");
        ShareSocket fresh = connect("m");
        assertThat(fresh.acquire(1)).isEqualTo("2-2#1");
        old.close();
        assertThat(fresh.acquire(5)).isEqualTo("1-1#2");
        assertThat(fresh.acknowledge(batch(0, 2, ACCEPT))).isEqualTo(Errors.NONE);
    }

    @Test
    void malformedRequestsAndWrongEpochsGetKafkasErrors() throws Exception {
        prepare(3);
        ShareSocket member = join("m");
        assertThat(member.acquire(3)).isEqualTo("0-2#1");
        for (var malformed : List.of(
                batch(1, 0, ACCEPT),
                batch(0, 2),
                batch(0, 2, ACCEPT, RELEASE),
                batch(0, 0, (byte) 9),
                batch(0, 0, RENEW),
                batch(0, Long.MAX_VALUE, ACCEPT))) {
            assertThat(member.acknowledge(malformed)).as("%s", malformed).isEqualTo(Errors.INVALID_REQUEST);
        }
        assertThat(member.acknowledge(batch(0, 2, RELEASE, ACCEPT, REJECT))).isEqualTo(Errors.NONE);
        assertThat(member.acknowledge(batch(1, 1, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);

        assertThat(errorOf(member, member.request(1, 0).setShareSessionEpoch(99)))
                .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(errorOf(member, member.request(1, 0).setMemberId("other")))
                .isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(errorOf(member, member.request(1, 0).setMemberId(null))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(errorOf(member, member.request(1, 0).setIsRenewAck(true))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(errorOf(member, member.request(1, 0, batch(0, 0, ACCEPT)).setShareSessionEpoch(0)))
                .isEqualTo(Errors.INVALID_REQUEST);
        var stranger = member.request(1, 30_000).setGroupId("no such group").setShareSessionEpoch(0);
        assertThat(Errors.forCode(ShareSocket.partitionOf(member.call(stranger)).errorCode()))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private static Errors errorOf(ShareSocket socket, ShareFetchRequestData request) throws IOException {
        return Errors.forCode(socket.call(request).errorCode());
    }

    @Test
    void sessionsBeyondTheLimitAreRefusedUntilAConnectionCloses() throws Exception {
        ShareSocket first = connect("m");
        IntFunction<ShareFetchRequestData> opening =
                number -> first.request(0, 0).setMemberId("m" + number).setShareSessionEpoch(0);
        for (int i = 0; i < SESSIONS_MAX; i++) {
            int number = i;
            Polling.await().until(() -> errorOf(first, opening.apply(number)) == Errors.NONE);
        }
        ShareSocket second = connect("late");
        assertThat(errorOf(second, opening.apply(SESSIONS_MAX))).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        first.close();
        Polling.await().until(() -> errorOf(second, opening.apply(SESSIONS_MAX)) == Errors.NONE);
    }

    @Test
    void aNewSessionSeesThatTheGroupWasDeletedMeanwhile() throws Exception {
        prepare(2);
        ShareSocket member = join("m");
        assertThat(member.acquire(5)).isEqualTo("0-1#1");
        assertThat(member.acknowledge(batch(0, 1, ACCEPT))).isEqualTo(Errors.NONE);
        member.heartbeat();
        admin.deleteShareGroups(List.of(topic)).all().get();
        assertThat(join("next").acquire(5)).isEqualTo("0-1#1");
    }

    @Test
    void theStartFollowsDeletedRecordsOnceTheirDeadLettersAreWritten() throws Exception {
        prepare(6, "errors.deadletterqueue.topic.name", "dlq.missing");
        ShareSocket member = join("m");
        assertThat(member.acquire(2)).isEqualTo("0-1#1");
        assertThat(member.acknowledge(batch(0, 0, REJECT))).isEqualTo(Errors.NONE);
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(4)))
                .all()
                .get();
        try (GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
            assertThat(groups.describeGroup(topic).getOffsets(0).getOffset()).isZero();
            ShareClients.create(admin, ShareClients.forDeadLetters(new NewTopic("dlq.missing", 1, (short) 1)));
            assertThat(member.acquire(5)).isEqualTo("4-5#1");
            assertThat(member.acknowledge(batch(1, 1, RELEASE), batch(4, 5, ACCEPT)))
                    .isEqualTo(Errors.NONE);
            assertThat(groups.describeGroup(topic).getOffsets(0).getOffset()).isEqualTo(6);
        }
    }

    @Test
    void aLetterThatTheTopicRefusesDoesNotTakeOthersWithIt() throws Exception {
        ShareClients.create(
                admin,
                new NewTopic("dlq." + topic, 1, (short) 1)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true", "cleanup.policy", "compact")));
        prepare(
                1,
                "errors.deadletterqueue.topic.name",
                "dlq." + topic,
                "errors.deadletterqueue.copy.record.enable",
                "true");
        producer.send(new ProducerRecord<>(topic, "without a key")).get();
        ShareClients.write(producer, topic, 2, 3);
        ShareSocket member = join("m");
        assertThat(member.acquire(3)).isEqualTo("0-2#1");
        assertThat(member.acknowledge(batch(0, 2, REJECT))).isEqualTo(Errors.NONE);
        assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq." + topic, 2))
                .extracting(letter -> letter.substring(0, 2))
                .containsExactly("v0", "v2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void markersAreNeverDeliveredAndAbortedRecordsOnlyUncommitted(boolean readsCommitted) throws Exception {
        ShareClients.configure(
                admin, topic, "share.isolation.level", readsCommitted ? "read_committed" : "read_uncommitted");
        ShareSocket member = join("m");
        try (var writer = DataClients.producer(cluster.kafkaBootstrap(), Map.of("transactional.id", topic))) {
            writer.initTransactions();
            writer.beginTransaction();
            ShareClients.write(writer, topic, 0, 2);
            writer.abortTransaction();
            writer.beginTransaction();
            ShareClients.write(writer, topic, 3, 5);
            member.send(member.request(10, 30_000));
            writer.commitTransaction();
        }
        assertThat(ShareSocket.acquired(member.receive())).isEqualTo(readsCommitted ? "3-4#1" : "0-1#1 3-4#1");
    }

    @Test
    @Tag("full")
    void anExpiredLockGoesToAWaitingMember() throws Exception {
        prepare(1, "share.record.lock.duration.ms", "1000");
        ShareSocket slow = join("slow");
        assertThat(slow.acquire(1)).isEqualTo("0-0#1");
        assertThat(join("other").acquire(1)).isEqualTo("0-0#2");
        assertThat(slow.acknowledge(batch(0, 0, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
    }

    @Test
    @Tag("full")
    void aStartByDurationSkipsOlderRecords() throws Exception {
        producer.send(new ProducerRecord<>(topic, 0, System.currentTimeMillis() - 7_200_000, "k", "old"))
                .get();
        prepare(1, "share.auto.offset.reset", "by_duration:PT1H");
        assertThat(join("m").acquire(5)).isEqualTo("1-1#1");
    }
}
