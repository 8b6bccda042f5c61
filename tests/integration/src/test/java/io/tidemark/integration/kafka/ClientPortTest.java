// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.text.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka's protocol on the port that serves gRPC. */
@Timeout(120)
class ClientPortTest {
    private static final EmbeddedCluster CLUSTER =
            EmbeddedCluster.of(1, Map.of("auto.create.topics.enable", "true", "offsets.topic.num.partitions", "1"));

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    @Test
    void kafkaAndGrpcClientsShareThePort() throws Exception {
        String large = "x".repeat(900_000);
        try (var producer = DataClients.producer(CLUSTER.bootstrapServers(), Map.of());
                var consumer = DataClients.consumer(CLUSTER.bootstrapServers(), "shared", Map.of());
                var admin = io.tidemark.client.admin.Admin.create(CLUSTER.clientConfig())) {
            producer.send(new ProducerRecord<>("shared", large)).get();

            assertThat(DataClients.values(consumer, 1)).containsExactly(large);
            assertThat(admin.describeTopics(List.of("shared")).get(0).getPartitionsCount())
                    .isOne();
        }
    }

    @Test
    void eachPortRespondsWithItsOwnAddress() throws Exception {
        for (String address : List.of(CLUSTER.bootstrapServers(), CLUSTER.kafkaBootstrap())) {
            try (KafkaSocket socket = new KafkaSocket(address)) {
                var broker = socket.call(12, new MetadataRequestData(), new MetadataResponseData())
                        .brokers()
                        .find(1);
                assertThat(broker.host() + ":" + broker.port()).isEqualTo(address);

                var find = new FindCoordinatorRequestData().setKey("g");
                await(() ->
                        socket.call(3, find, new FindCoordinatorResponseData()).errorCode() == 0);
                assertThat(socket.call(3, find, new FindCoordinatorResponseData()))
                        .returns(broker.port(), FindCoordinatorResponseData::port)
                        .returns("NONE", FindCoordinatorResponseData::errorMessage);
            }
        }
    }

    @Test
    void aWriteWithoutAcknowledgementSurvivesAnImmediateClose() throws Exception {
        try (var producer = DataClients.producer(CLUSTER.bootstrapServers(), Map.of())) {
            producer.send(new ProducerRecord<>("hasty", "first")).get();
            var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[] {'x'}));
            for (int i = 0; i < 20; i++) {
                try (KafkaSocket socket = new KafkaSocket(CLUSTER.bootstrapServers())) {
                    socket.send(KafkaSocket.frame(
                            9, KafkaSocket.produceRequest("hasty", batch).setAcks((short) 0)));
                    socket.drain();
                }
            }

            assertThat(producer.send(new ProducerRecord<>("hasty", "last"))
                            .get()
                            .offset())
                    .isEqualTo(21);
        }
    }

    @Test
    @Tag("full")
    void aClientMayStaySilentBeforeItsFirstRequest() throws Exception {
        HostPort address = HostPort.parse(CLUSTER.bootstrapServers());
        try (Socket raw = new Socket(address.host(), address.port());
                KafkaSocket socket = new KafkaSocket(raw)) {
            // The node neither greets nor closes it, also after its wait for a first frame has ended.
            raw.setSoTimeout(7_000);
            assertThatThrownBy(raw.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
            raw.setSoTimeout(60_000);

            assertThat(socket.describe("late").name()).isEqualTo("late");
        }
    }

    @Test
    @Tag("ci")
    void aSettingTurnsItOff() throws Exception {
        try (var cluster = EmbeddedCluster.of(1, Map.of("kafka.client.port.enable", "false"));
                KafkaSocket shared = new KafkaSocket(cluster.bootstrapServers());
                KafkaSocket separate = new KafkaSocket(cluster.kafkaBootstrap())) {
            assertThatThrownBy(() -> shared.describe("a-name-that-fills-a-preface"))
                    .isInstanceOfAny(IOException.class, RuntimeException.class, AssertionError.class);
            assertThat(separate.describe("absent").name()).isEqualTo("absent");
        }
    }

    @Test
    @Tag("ci")
    void tlsLoginsAndAclsApply() throws Exception {
        try (var cluster =
                        EmbeddedCluster.secure(1, Map.of("kafka.listener", "", "auto.create.topics.enable", "true"));
                Admin admin = Admin.create(settings(cluster, "admin"));
                var writer = DataClients.producer(cluster.bootstrapServers(), settings(cluster, "admin"));
                var guest = DataClients.producer(cluster.bootstrapServers(), settings(cluster, "guest"));
                KafkaSocket plaintext = new KafkaSocket(cluster.bootstrapServers())) {
            admin.createTopics(List.of(new NewTopic("secret", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "wanted", PatternType.LITERAL),
                            new AccessControlEntry("User:guest", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                    .all()
                    .get();

            assertThat(writer.send(new ProducerRecord<>("secret", "x".repeat(900_000)))
                            .get()
                            .offset())
                    .isZero();
            assertThatThrownBy(() -> guest.partitionsFor("secret")).isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> guest.partitionsFor("wanted"))
                    .as("a missing topic that the caller may not create")
                    .isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> plaintext.describe("secret")).isInstanceOf(IOException.class);
        }
    }

    private static Map<String, Object> settings(EmbeddedCluster cluster, String user) {
        Map<String, Object> settings = cluster.security().kafkaSettings(user);
        settings.put("bootstrap.servers", cluster.bootstrapServers());
        return settings;
    }
}
