// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.security.access.AccessCluster.await;
import static io.tidemark.testkit.ClusterSecurity.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.serialization.Serde;
import io.tidemark.client.serialization.TypedProducer;
import io.tidemark.testkit.ClusterSecurity;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clients under ACLs, the audit trail, and a node that starts without current ACLs. */
@Tag("full")
@Timeout(120)
class AclClientsTest {
    private static final Duration POLL = Duration.ofMillis(20);
    private static AccessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory);
        cluster.setAcls("writer", List.of("TOPIC:WRITE"));
        cluster.setAcls("reader", List.of("TOPIC:READ", "GROUP:READ"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void nativeClientsNeedOnlyKafkasUsualAcls() throws Exception {
        ClusterSecurity security = cluster.nodes.security();
        try (Producer producer = Producer.create(security.certificateConfig("writer"));
                GroupConsumer consumer = GroupConsumer.create(security.certificateConfig("reader")
                        .with("group.id", "billing-native")
                        .with("auto.offset.reset", "earliest"))) {
            new TypedProducer<>(producer, Serde.STRING, Serde.STRING)
                    .send("orders", "k", "v")
                    .get();
            consumer.subscribe(List.of("orders"));
            await(() -> !consumer.poll(POLL).isEmpty());
            consumer.commitSync();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void kafkaClientsNeedOnlyTheirUsualAcls(String protocol) throws Exception {
        try (var producer = new KafkaProducer<>(
                        cluster.nodes.security().kafkaSettings("writer"),
                        new StringSerializer(),
                        new StringSerializer());
                var consumer = consumer("reader", protocol)) {
            producer.send(new ProducerRecord<>("orders", "v")).get();
            consumer.subscribe(List.of("orders"));
            await(() -> !consumer.poll(POLL).isEmpty());
            consumer.commitSync();
        }
    }

    @Test
    void aRegexSubscriptionFollowsTheAcls() throws Exception {
        cluster.admin.createTopic("other", 1, 1, Map.of());
        cluster.setAcls("matcher", List.of("TOPIC:READ", "GROUP:READ"));
        try (var consumer = consumer("matcher", "consumer")) {
            consumer.subscribe(new SubscriptionPattern("o.*"));
            await(() -> consumer.poll(POLL).isEmpty() && !consumer.assignment().isEmpty());
            assertThat(consumer.assignment()).containsExactly(new TopicPartition("orders", 0));

            cluster.admin
                    .security()
                    .createAcls(List.of(AccessCluster.acl("matcher", "TOPIC:READ").toBuilder()
                            .setResourceName("other")
                            .build()));
            await(() -> consumer.poll(POLL).isEmpty() && consumer.assignment().size() == 2);

            cluster.admin
                    .security()
                    .deleteAcls(List.of(
                            AclFilter.newBuilder().setResourceName("other").build()));
            await(() -> !cluster.grpc(ADMIN)
                    .call("GroupService/DescribeGroup", "group_id: 'billing-matcher-consumer'")
                    .contains("topics: \"other\""));
        }
    }

    @Test
    void changesAndDenialsOfBothProtocolsAreAudited() throws Exception {
        cluster.kafka(ADMIN)
                .call("CreateTopics", "name=temp num_partitions=1 replication_factor=1 assignments=[] configs=[]");
        cluster.kafka("writer").call("Metadata", "name=temp");
        cluster.grpc("writer").call("ControllerService/FollowMetadata", "");
        cluster.grpc(ADMIN).call("AdminService/DeleteTopic", "name: 'temp'");
        cluster.grpc(ADMIN).call("ControllerService/ChangeQuorum", "transfer: 9");
        cluster.admin.security().setPassword("bob", "a long password");

        cluster.awaitAudit("changes", "User:admin", "kafka", "CreateTopic", "temp", "OK");
        cluster.awaitAudit("changes", "grpc", "DeleteTopic", "temp", "OK");
        cluster.awaitAudit("changes", "ChangeQuorum", "\"transfer\":9");
        cluster.awaitAudit("changes", "AlterUsers", "bob", "[hidden]");
        cluster.awaitAudit("denials", "User:writer", "\"127.0.0.1\"", "kafka", "TOPIC_DESCRIBE", "temp");
        cluster.awaitAudit("denials", "User:writer", "CLUSTER_ACTION");
    }

    @Test
    void aVoterThatMissedARevocationServesOnlySuperUsersUntilItCatchesUp() throws Exception {
        try (EmbeddedCluster three = EmbeddedCluster.secure(3);
                Admin admin = Admin.create(three.clientConfig())) {
            admin.security().createAcls(List.of(AccessCluster.acl("alice", "CLUSTER:DESCRIBE")));
            await(() -> describeQuorum(three, "alice").contains("voters"));
            three.stop(1);
            admin.security().deleteAcls(List.of(AclFilter.getDefaultInstance()));
            three.kill(2);
            three.kill(3);

            three.start(1);
            assertThat(describeQuorum(three, "alice")).startsWith("UNAVAILABLE").contains("ACLs");
            assertThat(describeQuorum(three, ADMIN)).contains("voters");

            three.start(2);
            await(() -> {
                String response = describeQuorum(three, "alice");
                assertThat(response).doesNotContain("voters");
                return response.startsWith("PERMISSION_DENIED");
            });
        }
    }

    @Test
    void oneFilterDeletesMoreAclsThanFitIntoALogEntry() {
        Acl.Builder acl = AccessCluster.acl("bulk", "TOPIC:READ").toBuilder();
        cluster.admin
                .security()
                .createAcls(IntStream.range(0, 19_000)
                        .mapToObj(i -> acl.setResourceName("t".repeat(50) + i).build())
                        .toList());
        AclFilter bulk = AclFilter.newBuilder().setPrincipal("User:bulk").build();

        assertThat(cluster.admin.security().deleteAcls(List.of(bulk)).size()).isEqualTo(19_000);
        assertThat(cluster.admin.security().describeAcls(bulk)).isEmpty();
    }

    /** Asks node 1. */
    private static String describeQuorum(EmbeddedCluster nodes, String user) throws Exception {
        Path key = nodes.security().userFile(user);
        try (GrpcCaller caller = new GrpcCaller(
                nodes.bootstrapServers().split(",", -1)[0],
                ClientTls.load(nodes.security().caFile(), key, key, new StorePasswords(null, null, null), null, true),
                ByteString.EMPTY)) {
            return caller.call("ControllerService/DescribeQuorum", "");
        }
    }

    private static KafkaConsumer<String, String> consumer(String user, String protocol) {
        Map<String, Object> settings = cluster.nodes.security().kafkaSettings(user);
        settings.putAll(Map.of(
                "group.id",
                "billing-" + user + "-" + protocol,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }
}
