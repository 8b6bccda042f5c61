// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.integration.kafka.DataClients;
import io.tidemark.integration.security.access.ListenerCluster.Port;
import io.tidemark.text.HostPort;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each listener has its own addresses, certificate and rules, on both protocols. */
@Timeout(180)
@Tag("ci")
class NamedListenersTest {
    private static final String PASSWORD = "a password of some length";
    private static final Pattern ADDRESS = Pattern.compile("(localhost|127\\.0\\.0\\.1)\\W+(?:port\\W+)?(\\d+)");

    private static ListenerCluster cluster;
    private static ByteString topicId;

    @BeforeAll
    @Timeout(180)
    static void start(@TempDir Path directory) throws Exception {
        cluster = new ListenerCluster(directory, 1, true);
        topicId = prepare(cluster);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Creates a password, the topic "orders" and the groups' topic, and waits until every broker knows them all. */
    private static ByteString prepare(ListenerCluster cluster) throws Exception {
        Path key = cluster.files.user("admin");
        ByteString id;
        try (Admin admin =
                Admin.create(cluster.client(Port.CERTIFICATES).with("ssl.certificate.location", key.toString()))) {
            admin.security().setPassword("admin", PASSWORD);
            id = admin.createTopic("orders", 1, cluster.ids().size(), Map.of()).getTopicId();
        }
        for (String address : cluster.outside(Port.CERTIFICATES)) {
            try (GrpcCaller broker = new GrpcCaller(address, cluster.tls(key), id)) {
                await(() -> !broker.call("AdminService/DescribeTopics", "names: 'orders'")
                                .contains("error")
                        && !broker.call("GroupService/FindCoordinator", "group_id: 'billing'")
                                .contains("error")
                        && !broker.call("AdminService/DescribeCluster", "").contains(".invalid"));
            }
        }
        return id;
    }

    private static Map<String, Object> sasl(ListenerCluster cluster, String protocol, String mechanism) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return Map.of(
                "security.protocol",
                protocol,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                cluster.publicCa.toString(),
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security." + module + " required username=\"admin\" password=\"" + PASSWORD
                        + "\";");
    }

    private static ClientConfig withPassword(ListenerCluster cluster, Port port) {
        return cluster.client(port).with("sasl.username", "admin").with("sasl.password", PASSWORD);
    }

    private static List<String> kafkaBrokers(Port port, String protocol, String mechanism) throws Exception {
        Map<String, Object> settings = new HashMap<>(sasl(cluster, protocol, mechanism));
        settings.put("bootstrap.servers", cluster.outside(1, port));
        try (var admin = org.apache.kafka.clients.admin.Admin.create(settings)) {
            return admin.describeCluster().nodes().get().stream()
                    .map(node -> node.host() + ":" + node.port())
                    .toList();
        }
    }

    private static String whoAmI(Port port, boolean tls, @Nullable Path key) throws Exception {
        try (GrpcCaller caller = new GrpcCaller(cluster.outside(1, port), tls ? cluster.tls(key) : null, topicId)) {
            return caller.call("SecurityService/WhoAmI", "");
        }
    }

    private static void assertHandshakeFails(Port port, Path key) throws IOException {
        HostPort address = HostPort.parse(cluster.outside(1, port));
        try (Socket socket =
                cluster.tls(key).jdkContext().getSocketFactory().createSocket(address.host(), address.port())) {
            // With TLS 1.3, a client learns of the refusal only when it reads. An accepted one would get the server's
            // settings.
            assertThatThrownBy(() -> {
                        socket.getOutputStream()
                                .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                                        .getBytes(StandardCharsets.US_ASCII));
                        new DataInputStream(socket.getInputStream()).readByte();
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    /** Calls everything on every broker, and returns the addresses in the responses. */
    private static Set<String> addressesSeen(ListenerCluster cluster, ByteString id) throws Exception {
        Set<String> seen = new TreeSet<>();
        Path key = cluster.files.user("admin");
        for (String address : cluster.outside(Port.CERTIFICATES)) {
            try (GrpcCaller grpc = new GrpcCaller(address, cluster.tls(key), id);
                    KafkaCaller kafka = new KafkaCaller(address, cluster.tls(key), id)) {
                for (AccessRule rule : AccessRule.all()) {
                    // The last two describe the node's settings to an administrator.
                    if (rule.protocol().equals("http")
                            || rule.method().startsWith("Sasl")
                            || rule.method().endsWith("DescribeNodeSecurity")
                            || rule.request().contains("resource_type=4 ")) {
                        continue;
                    }
                    String response = rule.protocol().equals("grpc")
                            ? grpc.call(rule.method(), rule.request())
                            : kafka.call(rule.method(), rule.request());
                    ADDRESS.matcher(response)
                            .results()
                            .forEach(found -> seen.add(found.group(1) + ":" + found.group(2)));
                }
            }
        }
        return seen;
    }

    @Test
    void noResponseHoldsTheAddressOfAnotherListener() throws Exception {
        assertThat(addressesSeen(cluster, topicId)).containsExactlyElementsOf(cluster.outside(Port.CERTIFICATES));
    }

    @Test
    void theNodesOwnPortKeepsItsCertificateAndAddress() {
        ClientConfig inside = ClientConfig.of(cluster.inside(1, Port.NODES))
                .with("ssl.ca.location", cluster.files.nodeCa().toString())
                .with("ssl.certificate.location", cluster.files.node(1).toString());
        try (Admin admin = Admin.create(inside)) {
            assertThat(admin.describeCluster().getBrokers(0).getEndpoint().getHost())
                    .isEqualTo(ListenerCluster.INSIDE);
        }
    }

    @Test
    void eachListenerAppliesItsOwnSecurityToGrpc() throws Exception {
        Path admin = cluster.files.user("admin");

        assertThat(whoAmI(Port.CERTIFICATES, true, admin)).contains("User:admin");
        assertThat(whoAmI(Port.CERTIFICATES, true, null)).startsWith("UNAUTHENTICATED");
        assertHandshakeFails(Port.CERTIFICATES, cluster.files.node(1));
        assertThat(whoAmI(Port.CERTIFICATES, false, null)).contains("requires TLS");
        assertThat(whoAmI(Port.PASSWORDS, true, admin)).startsWith("UNAUTHENTICATED");
        assertThat(whoAmI(Port.PASSWORDS, true, cluster.files.node(1))).startsWith("UNAUTHENTICATED");
        assertThat(whoAmI(Port.SCRAM, false, null)).startsWith("UNAUTHENTICATED");
        assertThat(whoAmI(Port.OPEN, false, null)).contains("ANONYMOUS");
        assertHandshakeFails(Port.OPEN, admin);
        try (Admin accepted = Admin.create(withPassword(cluster, Port.PASSWORDS));
                Admin refused = Admin.create(withPassword(cluster, Port.CERTIFICATES));
                GrpcCaller anonymous = new GrpcCaller(cluster.outside(1, Port.OPEN), null, topicId)) {
            assertThat(accepted.security().whoAmI().toString()).contains("User:admin");
            assertThatThrownBy(() -> refused.security().whoAmI()).hasMessageContaining("sasl.enabled.mechanisms");
            assertThat(anonymous.call("FetchService/Fetch", "partitions { topic: 'orders' }"))
                    .contains("NOT_AUTHORIZED");
        }
    }

    @Test
    void eachListenerAppliesItsOwnSecurityToKafkaClients() throws Exception {
        assertThat(kafkaBrokers(Port.PASSWORDS, "SASL_SSL", "PLAIN")).isEqualTo(cluster.outside(Port.PASSWORDS));
        assertThat(kafkaBrokers(Port.KAFKA, "SASL_SSL", "PLAIN")).isEqualTo(cluster.outside(Port.KAFKA));
        assertThat(kafkaBrokers(Port.OPEN, "PLAINTEXT", "PLAIN")).isEqualTo(cluster.outside(Port.OPEN));
        assertThat(kafkaBrokers(Port.SCRAM, "SASL_PLAINTEXT", "SCRAM-SHA-256")).isEqualTo(cluster.outside(Port.SCRAM));
        assertThatThrownBy(() -> kafkaBrokers(Port.SCRAM, "SASL_PLAINTEXT", "PLAIN"))
                .hasCauseInstanceOf(UnsupportedSaslMechanismException.class);
        assertThatThrownBy(() -> kafkaBrokers(Port.CERTIFICATES, "SASL_SSL", "PLAIN"))
                .hasCauseInstanceOf(UnsupportedSaslMechanismException.class);
        try (KafkaCaller certificate = new KafkaCaller(
                cluster.outside(1, Port.PASSWORDS), cluster.tls(cluster.files.user("admin")), topicId)) {
            assertThatThrownBy(() -> certificate.call("Metadata", "name=orders"))
                    .isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"SSL, true, false", "SASL_SSL, false, true"})
    @Tag("full")
    void aProtocolThatIsStatedForTheNodesListenerLimitsItsLogins(
            String protocol, boolean certificates, boolean passwords, @TempDir Path directory) throws Exception {
        try (ListenerCluster stated = new ListenerCluster(directory, 1, true, protocol)) {
            ByteString id = prepare(stated);
            String address = stated.inside(1, Port.NODES);
            Path ca = stated.files.nodeCa();
            ClientTls user = ClientTls.load(
                    ca, stated.files.user("admin"), null, new StorePasswords(null, null, null), null, true);
            Map<String, Object> login = new HashMap<>(sasl(stated, "SASL_SSL", "PLAIN"));
            login.putAll(Map.of("bootstrap.servers", address, "ssl.truststore.location", ca.toString()));
            try (GrpcCaller node = new GrpcCaller(
                            address,
                            ClientTls.load(
                                    ca, stated.files.node(1), null, new StorePasswords(null, null, null), null, true),
                            id);
                    GrpcCaller grpcCertificate = new GrpcCaller(address, user, id);
                    KafkaCaller kafkaCertificate = new KafkaCaller(address, user, id);
                    Admin grpcPassword = Admin.create(ClientConfig.of(address)
                            .with("ssl.ca.location", ca.toString())
                            .with("sasl.username", "admin")
                            .with("sasl.password", PASSWORD));
                    var kafkaPassword = org.apache.kafka.clients.admin.Admin.create(login)) {
                assertThat(node.call("SecurityService/WhoAmI", "")).contains("Node:1");
                assertThat(grpcCertificate.call("SecurityService/WhoAmI", ""))
                        .contains(certificates ? "User:admin" : "requires a SASL login");
                assertThat(succeeds(() -> kafkaCertificate.call("Metadata", "name=orders")))
                        .isEqualTo(certificates);
                assertThat(succeeds(() -> grpcPassword.security().whoAmI())).isEqualTo(passwords);
                assertThat(succeeds(
                                () -> kafkaPassword.describeCluster().nodes().get()))
                        .isEqualTo(passwords);
            }
        }
    }

    private static boolean succeeds(ThrowingCallable call) {
        return catchThrowable(call) == null;
    }

    @Test
    void aNamedListenerRefusesTheCallsOfNodesEvenWithoutTls(@TempDir Path directory) throws Exception {
        try (ListenerCluster plain = new ListenerCluster(directory, 1, false);
                GrpcCaller outside = new GrpcCaller(plain.outside(1, Port.OPEN), null, topicId);
                var kafka = org.apache.kafka.clients.admin.Admin.create(
                        Map.<String, Object>of("bootstrap.servers", plain.outside(1, Port.OPEN)))) {
            assertThat(AccessRule.all().stream().filter(rule -> rule.needs().equals("node")))
                    .isNotEmpty()
                    .allSatisfy(rule -> assertThat(outside.call(rule.method(), rule.request()))
                            .contains("serves clients only"));
            assertThat(outside.call("ControllerService/DescribeQuorum", "sender { node_id: 2 }"))
                    .contains("serves clients only");
            assertThat(kafka.describeCluster().nodes().get()).singleElement().matches(node -> node.host()
                    .equals("localhost"));
        }
    }

    @Test
    @Tag("full")
    void outsideClientsOfBothProtocolsSurviveAFailover(@TempDir Path directory) throws Exception {
        try (ListenerCluster three = new ListenerCluster(directory, 3, true)) {
            ByteString id = prepare(three);
            // Two of the brokers are not the leader, and respond with hints.
            assertThat(addressesSeen(three, id)).containsExactlyInAnyOrderElementsOf(three.outside(Port.CERTIFICATES));
            ClientConfig config = withPassword(three, Port.PASSWORDS);
            String bootstrap = String.join(",", three.outside(Port.PASSWORDS));
            Map<String, Object> login = sasl(three, "SASL_SSL", "SCRAM-SHA-256");
            try (Admin admin = Admin.create(config);
                    Producer grpc = Producer.create(config);
                    var kafka = DataClients.producer(bootstrap, login);
                    var kafkaReader = DataClients.consumer(bootstrap, "orders", login);
                    GroupConsumer reader = GroupConsumer.create(
                            config.with("group.id", "readers").with("auto.offset.reset", "earliest"))) {
                for (String phase : List.of("before", "after")) {
                    grpc.send(ProducerRecord.of("orders", null, (phase + " grpc").getBytes(StandardCharsets.UTF_8)))
                            .get();
                    kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>("orders", phase + " kafka"))
                            .get();
                    if (phase.equals("before")) {
                        three.kill(admin.describeTopics(List.of("orders"))
                                .get(0)
                                .getPartitions(0)
                                .getLeader());
                    }
                }

                assertThat(DataClients.values(kafkaReader, 4))
                        .containsExactly("before grpc", "before kafka", "after grpc", "after kafka");
                reader.subscribe(List.of("orders"));
                List<Object> read = new ArrayList<>();
                await(() -> read.addAll(reader.poll(Duration.ofMillis(100))) && read.size() >= 4);
                assertThat(read).hasSize(4);
            }
        }
    }
}
