// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.security.LoginTest.handshake;
import static io.tidemark.integration.security.LoginTest.isServed;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.integration.kafka.KafkaSocket;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.security.Acls;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PrivilegedExceptionAction;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.GSSName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with Kerberos on two listeners: SASL_PLAINTEXT with name rules, and that of the nodes with TLS and short sessions. */
@Tag("full")
@Timeout(180)
class KerberosTest {
    private static final String SERVICE = "kafka/localhost@" + Kdc.REALM;
    private static final String ALICE = "alice@" + Kdc.REALM;
    private static final String BOB = "bob@" + Kdc.REALM;
    private static final String TOPIC = "orders";

    @TempDir
    private static Path directory;

    private static Kdc kdc;
    private static EmbeddedCluster cluster;
    private static String address;

    @BeforeAll
    @Timeout(180)
    static void start() throws Exception {
        kdc = new Kdc(directory);
        for (String principal : List.of(SERVICE, ALICE, BOB, "App-Alice/host@" + Kdc.TRUSTED, "alice@" + Kdc.TRUSTED)) {
            kdc.add(principal, "");
        }
        kdc.login(ALICE);
        int port = FreePorts.take(1).get(0);
        address = "localhost:" + port;
        cluster = EmbeddedCluster.secure(
                1,
                Map.of(
                        "kafka.listener", "127.0.0.1:" + port,
                        "kafka.advertised.listener", address,
                        "listener.security.protocol.map", "KAFKA:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms", "GSSAPI",
                        "sasl.kerberos.service.name", "kafka",
                        "listener.name.kafka.sasl.kerberos.principal.to.local.rules",
                                "RULE:[2:$1@$0](App-.*@PARTNER.TEST)s/App-(.*)@.*/$1/L,DEFAULT",
                        "listener.name.kafka.gssapi.sasl.jaas.config", kdc.jaas(SERVICE),
                        "listener.name.plaintext.gssapi.sasl.jaas.config", kdc.jaas(SERVICE),
                        "listener.name.plaintext.connections.max.reauth.ms", "3s"));
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic(TOPIC, 1, 1, Map.of());
            admin.security()
                    .createAcls(List.of(
                            Acls.allow("User:alice", ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, TOPIC),
                            Acls.allow("User:alice", ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, TOPIC)));
        }
        await(() -> LoginTest.topics(settings(ALICE)).contains(TOPIC));
    }

    @AfterAll
    static void stop() {
        try {
            if (cluster != null) {
                cluster.close();
            }
        } finally {
            if (kdc != null) {
                kdc.close();
            }
        }
    }

    private static Map<String, Object> settings(String principal) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.jaas.config",
                kdc.jaas(principal)));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        settings.put("enable.idempotence", "false");
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void write(String principal) throws Exception {
        try (var producer = producer(settings(principal))) {
            producer.send(new ProducerRecord<>(TOPIC, principal)).get();
        }
    }

    @Test
    void aclsApplyToTheMappedName() throws Exception {
        write(ALICE);
        write("App-Alice/host@" + Kdc.TRUSTED);
        assertThatThrownBy(() -> write(BOB)).hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void aNamesakeFromATrustedRealmNeedsARule() {
        assertThatThrownBy(() -> write("alice@" + Kdc.TRUSTED))
                .hasCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(
                        "no rule of sasl.kerberos.principal.to.local.rules applies to alice@PARTNER.TEST");
    }

    @Test
    void aTicketFromAnotherRealmIsRefused() throws Exception {
        String service = "kafka/localhost@" + Kdc.FOREIGN;
        kdc.add(service, "");
        kdc.add("alice@" + Kdc.FOREIGN, "");
        byte[] token = Subject.doAs(kdc.login("alice@" + Kdc.FOREIGN), (PrivilegedExceptionAction<byte[]>) () -> {
            GSSManager gss = GSSManager.getInstance();
            GSSName name = gss.createName(service, GSSName.NT_USER_NAME);
            return gss.createContext(name, null, null, GSSContext.DEFAULT_LIFETIME)
                    .initSecContext(new byte[0], 0, 0);
        });

        assertThat(first(token).errorMessage())
                .contains("ticket is for " + service + ", but this listener is " + SERVICE);
        assertThat(Files.readString(directory.resolve("kdc.log"))).contains("alice@FOREIGN.TEST for " + service);
    }

    @Test
    void aJavaClientReauthenticatesOverTls() throws Exception {
        Map<String, Object> settings = cluster.security().kafkaSettings("admin");
        settings.keySet().removeIf(key -> key.startsWith("ssl.keystore"));
        settings.putAll(settings(ALICE));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("bootstrap.servers", cluster.bootstrapServers());
        try (var producer = producer(settings)) {
            await(() -> producer.send(new ProducerRecord<>(TOPIC, "tls")).get().hasOffset()
                    && producer.metrics().entrySet().stream()
                            .anyMatch(metric -> metric.getKey().name().equals("successful-reauthentication-total")
                                    && (double) metric.getValue().metricValue() > 0));
        }
    }

    @Test
    void aMirrorsClientLogsInOverTlsAndExplainsItsSettings() {
        String source = "kafka://" + cluster.bootstrapServers();
        Map<String, String> settings = Map.of(
                "default.api.timeout.ms",
                "30000",
                "ssl.ca.location",
                cluster.security().caFile().toString(),
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.kerberos.principal",
                ALICE,
                "sasl.kerberos.keytab",
                kdc.keytab(ALICE).toString());
        try (MirrorSource opened = MirrorSource.open(SourceAddress.parse(source, settings))) {
            assertThat(opened.topics()).map(SourceTopic::name).containsExactly(TOPIC);
        }
        Map.of(
                        "sasl.kerberos.service.name=",
                        "needs sasl.kerberos.service.name",
                        "sasl.kerberos.keytab=" + directory.resolve("none"),
                        "not a readable file",
                        "security.protocol=PLAINTEXT",
                        "SASL_SSL or SASL_PLAINTEXT",
                        "sasl.password=secret",
                        "no password")
                .forEach((change, message) -> {
                    Map<String, String> bad = new HashMap<>(settings);
                    bad.put(change.split("=", 2)[0], change.split("=", 2)[1]);
                    assertThatThrownBy(() -> MirrorSource.open(SourceAddress.parse(source, bad))
                                    .close())
                            .hasMessageContaining(message);
                });
    }

    @Test
    void librdkafkaWritesAndReads() throws Exception {
        assertThat(kdc.run("", "kinit", "-k", "-t", kdc.keytab(ALICE).toString(), ALICE))
                .startsWith("0 ");
        String kcat = "kcat -b " + address + " -t " + TOPIC + " -X security.protocol=SASL_PLAINTEXT"
                + " -X sasl.mechanism=GSSAPI -X sasl.kerberos.min.time.before.relogin=0 ";

        assertThat(kdc.run("from kcat\n", (kcat + "-P").split(" ", -1))).startsWith("0 ");
        assertThat(kdc.run("", (kcat + "-C -e").split(" ", -1)))
                .startsWith("0 ")
                .contains("from kcat");
    }

    @Test
    void anExpiredTicketIsRefused() throws Exception {
        String principal = "brief@" + Kdc.REALM;
        kdc.add(principal, "-maxlife 5s");
        Subject subject = kdc.login(principal);
        assertThat(first(firstToken(subject)).errorCode()).isZero();
        // The client's own copy of the end time would keep it from sending the ticket.
        for (KerberosTicket ticket : subject.getPrivateCredentials(KerberosTicket.class)) {
            subject.getPrivateCredentials().remove(ticket);
            subject.getPrivateCredentials()
                    .add(new KerberosTicket(
                            ticket.getEncoded(),
                            ticket.getClient(),
                            ticket.getServer(),
                            ticket.getSessionKey().getEncoded(),
                            ticket.getSessionKeyType(),
                            ticket.getFlags(),
                            ticket.getAuthTime(),
                            ticket.getStartTime(),
                            Date.from(Instant.now().plusSeconds(600)),
                            ticket.getRenewTill(),
                            null));
        }

        await(() -> first(firstToken(subject)).errorCode() != 0);
        assertThat(first(firstToken(subject)).errorMessage()).contains("Ticket expired");
    }

    @Test
    void aRotatedKeytabNeedsNoRestart() throws Exception {
        Subject before = kdc.login(ALICE);
        assertThat(first(firstToken(before)).errorCode()).isZero();

        kdc.rotate(SERVICE, kdc.keytab(SERVICE));
        assertThat(first(firstToken(kdc.login(ALICE))).errorCode()).isZero();
        assertThat(first(firstToken(before)).errorCode()).isZero();

        Path replacement = directory.resolve("replacement.keytab");
        kdc.rotate(SERVICE, replacement);
        assertThat(first(firstToken(kdc.login(ALICE))).errorMessage()).contains("Kerberos refused");
        Files.move(replacement, kdc.keytab(SERVICE), StandardCopyOption.REPLACE_EXISTING);
        assertThat(first(firstToken(kdc.login(ALICE))).errorCode()).isZero();
        assertThat(first(firstToken(before)).errorMessage()).contains("Kerberos refused");
    }

    @Test
    void anAuthorizationIdGrantsNothingAndReauthenticationKeepsTheUser() throws Exception {
        try (KafkaSocket socket = new KafkaSocket(address)) {
            assertThat(login(socket, BOB, ALICE).errorCode()).isZero();
            assertThat(visibleTopics(socket)).isEmpty();
            assertThat(login(socket, BOB, BOB).sessionLifetimeMs()).isZero();
            assertThat(login(socket, ALICE, ALICE).errorMessage()).contains("cannot change the user User:bob");
            assertThat(isServed(socket)).isFalse();
        }
    }

    /** Mutual authentication adds an empty token. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void versionZeroOfTheHandshakeSendsNothingAfterTheLastToken(boolean mutual) throws Exception {
        Subject subject = kdc.login(ALICE);
        SaslClient client = client(ALICE, mutual);
        try (KafkaSocket socket = new KafkaSocket(address)) {
            assertThat(handshake(socket, 0, "GSSAPI")).isEqualTo(Errors.NONE);
            for (int sent = 0; !client.isComplete(); sent++) {
                byte[] token = step(subject, client, sent == 0 ? new byte[0] : socket.receiveFrame());
                socket.send(ByteBuffer.allocate(4 + token.length)
                        .putInt(token.length)
                        .put(token)
                        .array());
            }
            assertThat(visibleTopics(socket)).containsExactly(TOPIC);
        }
    }

    @Test
    void aReplayedTokenEndsTheConnectionSoThatAClientRetries() throws Exception {
        byte[] token = firstToken(kdc.login(ALICE));

        assertThat(first(token).errorCode()).isZero();
        assertThatThrownBy(() -> first(token)).isInstanceOf(IOException.class);
    }

    @Test
    void damagedTokensAreRefused() throws Exception {
        Subject subject = kdc.login(ALICE);
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            byte[] token = firstToken(subject);
            token[token.length - 1 - random.nextInt(100)] ^= (byte) (1 + random.nextInt(255));
            for (byte[] damaged : List.of(token, Arrays.copyOf(token, random.nextInt(token.length)))) {
                assertThat(first(damaged).errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            }
        }
        assertThat(first(new byte[17 << 10]).errorMessage()).contains("longer than 16384 bytes");
        assertThat(LoginTest.topics(settings(ALICE))).isEqualTo(Set.of(TOPIC));
    }

    @Test
    void aNodeDoesNotStartWithTheKeytabOfAnotherPrincipal() {
        String entry = kdc.jaas(SERVICE)
                .replace(kdc.keytab(SERVICE).toString(), kdc.keytab(BOB).toString());

        assertThatThrownBy(() -> EmbeddedCluster.secure(
                                1, Map.of("sasl.enabled.mechanisms", "GSSAPI", "gssapi.sasl.jaas.config", entry))
                        .close())
                .hasStackTraceContaining("has no usable key of " + SERVICE);
    }

    private static List<String> visibleTopics(KafkaSocket socket) throws IOException {
        return socket.call(12, new MetadataRequestData().setTopics(null), new MetadataResponseData()).topics().stream()
                .map(MetadataResponseData.MetadataResponseTopic::name)
                .toList();
    }

    private static SaslClient client(String authorizationId, boolean mutual) throws IOException {
        return Sasl.createSaslClient(
                new String[] {"GSSAPI"},
                authorizationId,
                "kafka",
                "localhost",
                Map.of(Sasl.SERVER_AUTH, String.valueOf(mutual)),
                null);
    }

    private static byte[] step(Subject subject, SaslClient client, byte[] challenge) throws Exception {
        byte[] token =
                Subject.doAs(subject, (PrivilegedExceptionAction<byte[]>) () -> client.evaluateChallenge(challenge));
        return token == null ? new byte[0] : token;
    }

    private static byte[] firstToken(Subject subject) throws Exception {
        return step(subject, client("", false), new byte[0]);
    }

    private static SaslAuthenticateResponseData send(KafkaSocket socket, byte[] token) throws IOException {
        return socket.call(
                2, new SaslAuthenticateRequestData().setAuthBytes(token), new SaslAuthenticateResponseData());
    }

    /** The response to the first token of a new connection. */
    private static SaslAuthenticateResponseData first(byte[] token) throws IOException {
        try (KafkaSocket socket = new KafkaSocket(address)) {
            assertThat(handshake(socket, 1, "GSSAPI")).isEqualTo(Errors.NONE);
            return send(socket, token);
        }
    }

    private static SaslAuthenticateResponseData login(KafkaSocket socket, String principal, String authorizationId)
            throws Exception {
        Subject subject = kdc.login(principal);
        SaslClient client = client(authorizationId, true);
        assertThat(handshake(socket, 1, "GSSAPI")).isEqualTo(Errors.NONE);
        SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
        while (!client.isComplete() && response.errorCode() == 0) {
            response = send(socket, step(subject, client, response.authBytes()));
        }
        return response;
    }
}
