// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.integration.security.LoginCluster.PASSWORD;
import static io.tidemark.integration.security.LoginCluster.TOPIC;
import static io.tidemark.integration.security.LoginCluster.basic;
import static io.tidemark.integration.security.LoginCluster.whoAmI;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.tidemark.integration.kafka.DataClients;
import io.tidemark.integration.kafka.KafkaSocket;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import io.tidemark.text.HostPort;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.WhoAmIRequest;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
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

/** Every kind of credential on every port of one node. */
@Timeout(90)
class LoginTest {
    @TempDir
    private static Path directory;

    private static LoginCluster node;

    @BeforeAll
    @Timeout(180)
    static void start() throws Exception {
        node = new LoginCluster(directory, Map.of());
        // The node closes a connection that has had no valid login for ten seconds, even during a call.
        assertThat(whoAmI(node.grpc(basic("alice", PASSWORD)))).isEqualTo("User:alice");
        // A new partition's log opens in the background, and raw calls do not retry.
        FetchRequest both = FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder().setTopic(TOPIC))
                .addPartitions(FetchPartition.newBuilder().setTopic(LoginCluster.EMPTY_TOPIC))
                .build();
        DataClients.await(() -> FetchServiceGrpc.newBlockingStub(node.admin()).fetch(both).getPartitionsList().stream()
                .allMatch(partition -> partition.getErrorValue() == 0));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static Set<String> topics(Map<String, Object> settings) throws Exception {
        try (Admin admin = Admin.create(settings)) {
            return admin.listTopics().names().get();
        }
    }

    static Errors handshake(KafkaSocket socket, int version, String mechanism) throws IOException {
        return Errors.forCode(socket.call(
                        version,
                        new SaslHandshakeRequestData().setMechanism(mechanism),
                        new SaslHandshakeResponseData())
                .errorCode());
    }

    private static SaslAuthenticateResponseData login(KafkaSocket socket, String mechanism, String message)
            throws IOException {
        assertThat(handshake(socket, 1, mechanism)).isEqualTo(Errors.NONE);
        return socket.call(
                2,
                new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)),
                new SaslAuthenticateResponseData());
    }

    private static SaslAuthenticateResponseData login(KafkaSocket socket, String token) throws IOException {
        return login(socket, "OAUTHBEARER", "n,,\1host=h\1auth=Bearer " + token + "\1\1");
    }

    static boolean isServed(KafkaSocket socket) {
        try {
            return !socket.call(12, new MetadataRequestData(), new MetadataResponseData())
                    .brokers()
                    .isEmpty();
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void grpcIdentifiesEachCallAndABadCredentialNeverFallsBack() throws Exception {
        assertThat(whoAmI(node.admin())).isEqualTo("User:admin");
        assertThat(whoAmI(LoginCluster.with(node.admin(), basic("alice", PASSWORD))))
                .isEqualTo("User:alice");
        assertThat(whoAmI(LoginCluster.with(node.admin(), basic("alice", "guess"))))
                .isEqualTo("UNAUTHENTICATED: wrong user name or password");
        assertThat(whoAmI(node.grpc("Bearer " + node.token("bob", "tidemark", 600))))
                .isEqualTo("User:bob");
        assertThat(whoAmI(node.grpc("Bearer " + node.token("bob", "tidemark", -1))))
                .startsWith("UNAUTHENTICATED: the token expired");
        assertThat(whoAmI(node.grpc(""))).startsWith("UNAUTHENTICATED: this node requires authentication");
        assertThat(HealthGrpc.newBlockingStub(node.grpc(""))
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        assertThat(awaitAudit("wrong user name or password")).doesNotContain("guess", PASSWORD);
    }

    private static String awaitAudit(String text) throws Exception {
        Path audit = directory.resolve("denials.jsonl");
        DataClients.await(() -> Files.readString(audit).contains(text));
        return Files.readString(audit);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN", "OAUTHBEARER"})
    void kafkaClientsLogInOrFailWithoutRetrying(String mechanism) throws Exception {
        boolean token = mechanism.equals("OAUTHBEARER");
        assertThat(topics(node.kafka(mechanism, token ? node.token("alice", "tidemark", 600) : PASSWORD)))
                .contains(TOPIC);
        assertThatThrownBy(() -> topics(node.kafka(mechanism, token ? node.token("alice", "other", 600) : "guess")))
                .hasCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(token ? "audience" : "wrong user name or password");
    }

    @Test
    void oneKafkaPortCarriesLargeRecordsForSslAndSaslClients() throws Exception {
        List<String> values =
                Stream.of("a", "b", "c").map(letter -> letter.repeat(700_000)).toList();
        try (var producer = new KafkaProducer<>(
                        node.cluster.security().kafkaSettings("alice"),
                        new StringSerializer(),
                        new StringSerializer());
                var consumer = new KafkaConsumer<>(
                        node.kafka("PLAIN", PASSWORD), new StringDeserializer(), new StringDeserializer())) {
            var sent = values.stream()
                    .map(value -> producer.send(new ProducerRecord<>(TOPIC, value)))
                    .toList();
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            consumer.seek(new TopicPartition(TOPIC, 0), sent.get(0).get().offset());
            List<String> read = new ArrayList<>();
            while (read.size() < values.size()) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(record.value()));
            }
            assertThat(read).isEqualTo(values);
        }
    }

    @Test
    void expiredAndForeignCertificatesFailWithoutRetrying() throws Exception {
        CertificateAuthority real = node.cluster.security().clientCa();
        CertificateAuthority foreign = CertificateAuthority.create("foreign", Validity.days(Validity.DEFAULT_CA_DAYS));
        for (var key : List.of(real.issueUser("alice", Validity.expired()), foreign.issueUser("alice"))) {
            key.write(node.cluster.security().userFile("bad"));
            assertThatThrownBy(() -> topics(node.cluster.security().kafkaSettings("bad")))
                    .hasCauseInstanceOf(SslAuthenticationException.class);
        }
        awaitAudit("the client certificate was rejected");
    }

    @Test
    void kafkaServesNothingBeforeOrAfterAFailedLogin() throws Exception {
        try (KafkaSocket anonymous = node.kafkaSocket();
                KafkaSocket halfway = node.kafkaSocket();
                KafkaSocket kerberos = node.kafkaSocket();
                KafkaSocket wrong = node.kafkaSocket();
                KafkaSocket plaintext = new KafkaSocket(node.cluster.kafkaBootstrap())) {
            assertThat(handshake(halfway, 1, "PLAIN")).isEqualTo(Errors.NONE);
            assertThat(handshake(kerberos, 1, "GSSAPI")).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
            assertThat(handshake(plaintext, 1, "PLAIN")).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
            assertThat(login(wrong, "PLAIN", "admin\0alice\0" + PASSWORD).errorMessage())
                    .contains("authorization id");
            assertThat(List.of(anonymous, halfway, kerberos, wrong, plaintext)).noneMatch(LoginTest::isServed);
        }
    }

    @Test
    void versionZeroOfTheHandshakeIsFollowedByBareTokens() throws Exception {
        try (KafkaSocket socket = node.kafkaSocket()) {
            assertThat(handshake(socket, 0, "PLAIN")).isEqualTo(Errors.NONE);
            byte[] token = ("\0alice\0" + PASSWORD).getBytes(UTF_8);
            socket.send(ByteBuffer.allocate(4 + token.length)
                    .putInt(token.length)
                    .put(token)
                    .array());
            assertThat(socket.receiveFrame()).isEmpty();
            assertThat(isServed(socket)).isTrue();
        }
    }

    @Test
    void reauthenticationExtendsASessionButCannotChangeItsUser() throws Exception {
        try (KafkaSocket socket = node.kafkaSocket()) {
            assertThat(login(socket, node.token("alice", "tidemark", 600)).sessionLifetimeMs())
                    .isBetween(1L, 600_000L);
            assertThat(login(socket, node.token("alice", "tidemark", 6_000)).sessionLifetimeMs())
                    .isGreaterThan(600_000);
            assertThat(isServed(socket)).isTrue();
            assertThat(login(socket, node.token("admin", "tidemark", 600)).errorMessage())
                    .contains("cannot change the user");
            assertThat(isServed(socket)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"changed", ""})
    void changingOrRemovingAPasswordEndsItsStreamsFetchesAndConnections(String next) throws Exception {
        node.setPassword("leaver", PASSWORD);
        var channel = node.grpc(basic("leaver", PASSWORD));
        var stream = LoginCluster.openStream(channel);
        var fetch = FetchServiceGrpc.newFutureStub(channel)
                .fetch(FetchRequest.newBuilder()
                        .setMaxWaitMs(60_000)
                        .setMinBytes(1)
                        .addPartitions(FetchPartition.newBuilder().setTopic(LoginCluster.EMPTY_TOPIC))
                        .build());
        assertThat(whoAmI(channel)).isEqualTo("User:leaver");
        try (KafkaSocket socket = node.kafkaSocket()) {
            assertThat(login(socket, "PLAIN", "\0leaver\0" + PASSWORD).errorCode())
                    .isZero();
            node.setPassword("leaver", next);
            assertThat(whoAmI(channel)).startsWith("UNAUTHENTICATED");
            assertThat(stream.get()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThatThrownBy(fetch::get).hasMessageContaining("has expired or was changed");
            assertThatThrownBy(socket::receiveFrame).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void changingOneVerifierEndsTheOldPasswordForBasic() throws Exception {
        node.setPassword("carol", PASSWORD);
        assertThat(whoAmI(node.grpc(basic("carol", PASSWORD)))).isEqualTo("User:carol");

        try (Admin admin = Admin.create(node.cluster.security().kafkaSettings("admin"))) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "carol", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096), "changed")))
                    .all()
                    .get();
        }

        assertThat(whoAmI(node.grpc(basic("carol", PASSWORD)))).startsWith("UNAUTHENTICATED");
        assertThat(whoAmI(node.grpc(basic("carol", "changed")))).isEqualTo("User:carol");
    }

    @Test
    void grpcAcceptsACredentialOfTheSameLengthAsHttp() throws Exception {
        String password = "p".repeat(16_000);
        node.setPassword("dave", password);

        assertThat(whoAmI(LoginCluster.with(node.connect(null), basic("dave", password))))
                .isEqualTo("User:dave");
        assertThat(node.get("https", "/state", basic("dave", password))).startsWith("403");
    }

    @Test
    void httpProbesAreOpenAndOtherPagesNeedAPermittedUser() throws Exception {
        assertThat(node.get("http", "/ready", "")).startsWith("200");
        assertThat(node.get("https", "/ready", "")).startsWith("200");
        assertThat(node.get("http", "/ready/../state", "")).startsWith("404");
        for (String path : List.of("/metrics", "/state")) {
            assertThat(node.get("http", path, basic("alice", PASSWORD)))
                    .startsWith("403")
                    .contains("TLS");
            assertThat(node.get("https", path, "")).startsWith("401");
            assertThat(node.get("https", path, "Bearer " + node.token("bob", "tidemark", 600)))
                    .startsWith("403");
            assertThat(node.get("https", path, basic("alice", PASSWORD)))
                    .startsWith("200")
                    .contains(TOPIC);
        }
    }

    @Test
    @Tag("full")
    void expiryEndsTheSessionsThatWereNotRenewed() throws Exception {
        Path certificate = directory.resolve("brief.pem");
        try (KafkaSocket expiring = node.kafkaSocket();
                KafkaSocket renewed = node.kafkaSocket()) {
            node.cluster
                    .security()
                    .clientCa()
                    .issueUser(
                            "alice",
                            new Validity(
                                    Instant.now().minusSeconds(60),
                                    Instant.now().plusSeconds(8)))
                    .write(certificate);
            String token = node.token("alice", "tidemark", 8);
            var streams = Stream.of(node.grpc("Bearer " + token), node.connect(certificate))
                    .map(LoginCluster::openStream)
                    .toList();
            assertThat(List.of(
                            login(expiring, token),
                            login(renewed, token),
                            login(renewed, node.token("alice", "tidemark", 600))))
                    .allMatch(response -> response.errorCode() == 0);
            assertThat(streams).map(CompletableFuture::join).containsOnly(Status.Code.UNAVAILABLE);
            assertThatThrownBy(expiring::receiveFrame).isInstanceOf(EOFException.class);
            assertThat(isServed(renewed)).isTrue();
        }
    }

    @Test
    @Tag("full")
    void othersAreServedWhileConnectionsIdleAndLoginsFail() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int port : List.of(
                    node.httpPort,
                    HostPort.parse(node.cluster.kafkaBootstrap()).port(),
                    HostPort.parse(node.cluster.bootstrapServers()).port())) {
                for (int i = 0; i < 100; i++) {
                    Socket socket = i % 20 == 0
                            ? node.tls.jdkContext().getSocketFactory().createSocket("localhost", port)
                            : new Socket("localhost", port);
                    idle.add(socket);
                    socket.setSoTimeout(60_000);
                    socket.getOutputStream().write(new byte[] {'P'}, 0, 1 - i % 2);
                }
            }
            var noisy = node.connect(null);
            var failing = IntStream.range(0, 500)
                    .mapToObj(
                            i -> SecurityServiceGrpc.newFutureStub(LoginCluster.with(noisy, basic("stale", "old" + i)))
                                    .whoAmI(WhoAmIRequest.getDefaultInstance()))
                    .toList();
            assertThat(whoAmI(LoginCluster.with(node.connect(null), basic("alice", PASSWORD))))
                    .isEqualTo("User:alice");
            assertThat(topics(node.kafka("PLAIN", PASSWORD))).contains(TOPIC);
            assertThat(node.get("http", "/ready", "")).startsWith("200");
            failing.forEach(
                    call -> assertThatThrownBy(call::get).hasMessageFindingMatch("UNAUTHENTICATED|UNAVAILABLE"));
            assertThat(idle).allMatch(LoginTest::isClosedByTheNode);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    private static boolean isClosedByTheNode(Socket socket) {
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (IOException failed) {
            return !(failed instanceof SocketTimeoutException);
        }
    }

    @Test
    void aConnectionWithAHealthWatchCanLogInAfterManyRefusedCalls() throws IOException {
        Channel channel = node.connect(null);
        var watch = HealthGrpc.newBlockingStub(channel).watch(HealthCheckRequest.getDefaultInstance());
        assertThat(watch.next()).isNotNull();
        for (int i = 0; i < 4; i++) {
            assertThat(whoAmI(LoginCluster.with(channel, "Unknown " + "#".repeat(6_000) + i)))
                    .contains("UNAUTHENTICATED");
        }

        assertThat(whoAmI(LoginCluster.with(channel, basic("alice", PASSWORD)))).isEqualTo("User:alice");
    }
}
