// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.integration.security.RollingCluster.IDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.serialization.Serde;
import io.tidemark.client.serialization.TypedConsumer;
import io.tidemark.client.serialization.TypedProducer;
import io.tidemark.engine.broker.OfflineVoter;
import io.tidemark.integration.Polling;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.Pem;
import io.tidemark.tls.StorePasswords;
import io.tidemark.tls.TlsMode;
import io.tidemark.v1.DescribeNodeSecurityRequest;
import io.tidemark.v1.NodeServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes the TLS of a cluster while a producer writes to it. No write may fail, and each is read back once, in order. */
@Tag("full")
@Timeout(300)
class TlsMigrationTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final CertificateAuthority ca =
            CertificateAuthority.create("first", Validity.days(Validity.DEFAULT_CA_DAYS));
    private final Path directory;
    private final Path caFile;
    private final RollingCluster cluster;
    private final ClientConfig plaintext;
    private final AtomicLong written = new AtomicLong();
    private final ExecutorService writerThread = Executors.newSingleThreadExecutor();
    private Future<?> writer = CompletableFuture.completedFuture(0);
    private volatile boolean writing;
    private ClientConfig client;

    TlsMigrationTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        caFile = directory.resolve("ca.crt");
        ca.writeCertificate(caFile);
        issue(ca, Validity.days(1));
        cluster = new RollingCluster(directory);
        plaintext = ClientConfig.of(cluster.bootstrapServers());
        client = plaintext;
    }

    @AfterEach
    void close() {
        writing = false;
        writerThread.shutdownNow();
        cluster.close();
    }

    @Test
    void aPlaintextClusterIsSecuredByRollingRestarts() throws Exception {
        start(id -> Map.of());

        for (TlsMode mode : TlsMode.values()) {
            roll(id -> settings(id, mode, true));
        }
        CertificateAuthority users = CertificateAuthority.create("users", Validity.days(Validity.DEFAULT_CA_DAYS));
        users.writeCertificate(directory.resolve("users.crt"));
        users.issueUser("admin").write(directory.resolve("admin.pem"));
        roll(id -> withAcls(id, false));
        stopWriter();
        client = encrypted()
                .with("ssl.certificate.location", directory.resolve("admin.pem").toString());
        startWriter();
        roll(id -> withAcls(id, true));

        verifyWrites();
        try (Admin admin = Admin.create(plaintext)) {
            assertThatThrownBy(admin::describeCluster).hasMessageContaining("requires TLS");
        }
    }

    @Test
    void certificatesAndTheirCaAreReplacedWithoutARestart() throws Exception {
        client = encrypted();
        start(id -> settings(id, TlsMode.REQUIRE, false));
        // Nodes report the CA that expires first, so the marker shows that they have loaded the bundle.
        CertificateAuthority marker = CertificateAuthority.create("marker", Validity.days(10));
        CertificateAuthority next = CertificateAuthority.create("next", Validity.days(20));

        awaitLoaded(issue(ca, Validity.days(2)));
        Files.writeString(
                caFile,
                ca.key().certificatePem()
                        + next.key().certificatePem()
                        + marker.key().certificatePem());
        awaitLoaded(marker.certificate());
        awaitLoaded(issue(next, Validity.days(3)));
        next.writeCertificate(caFile);
        awaitLoaded(next.certificate());

        cluster.stop(1);
        cluster.start(1, settings(1, TlsMode.REQUIRE, false));
        awaitHealthy();
        verifyWrites();
    }

    @Test
    void quorumRecoveryDoesNotTakeARefusalForADeadVoter() throws Exception {
        client = encrypted();
        start(id -> settings(id, TlsMode.REQUIRE, false));
        stopWriter();
        cluster.stop(4);
        cluster.stop(1);
        Map<String, String> own = settings(1, TlsMode.REQUIRE, false);
        CertificateAuthority other = CertificateAuthority.create("other", Validity.days(Validity.DEFAULT_CA_DAYS));
        other.writeCertificate(directory.resolve("other.crt"));
        other.issueNode(1, List.of("127.0.0.1")).write(directory.resolve("other.pem"));
        Map<String, String> foreign = Map.of(
                "ssl.ca.location",
                directory.resolve("other.crt").toString(),
                "ssl.certificate.location",
                directory.resolve("other.pem").toString());
        try (Admin admin = Admin.create(client)) {
            admin.createTopic("committed-by-two", 1, 1, Map.of());
        }

        assertThatThrownBy(() -> recover(own)).hasMessageContaining("part of a working quorum");
        assertThatThrownBy(() -> recover(Map.of())).hasMessageContaining("requires TLS");
        assertThatThrownBy(() -> recover(foreign)).hasMessageContaining("is running but cannot be queried");

        cluster.close();
        recover(own);
        cluster.start(1, own);
        await(cluster::isReady);
    }

    private void recover(Map<String, String> settings) throws Exception {
        OfflineVoter.recoverQuorum(cluster.config(1, settings), Set.of(), true);
    }

    private ClientConfig encrypted() {
        return plaintext.with("ssl.ca.location", caFile.toString());
    }

    private Map<String, String> settings(int id, TlsMode mode, boolean plaintextClients) {
        return Map.of(
                "ssl.certificate.location", directory.resolve(id + ".pem").toString(),
                "ssl.ca.location", caFile.toString(),
                "ssl.node.mode", mode.toString(),
                "ssl.allow.plaintext.clients", Boolean.toString(plaintextClients),
                "ssl.reload.interval.ms", "50");
    }

    private Map<String, String> withAcls(int id, boolean enforced) {
        Map<String, String> settings = new TreeMap<>(settings(id, TlsMode.REQUIRE, !enforced));
        settings.put("ssl.client.ca.location", directory.resolve("users.crt").toString());
        settings.put("super.users", "User:CN=admin");
        settings.put("authorizer.mode", enforced ? "enforce" : "audit");
        settings.put("authentication.required", Boolean.toString(enforced));
        return settings;
    }

    /** Installs a certificate for every node, and returns one of them. */
    private X509Certificate issue(CertificateAuthority issuer, Validity validity) throws IOException {
        for (int id : IDS) {
            issuer.issueNode(id, List.of("127.0.0.1"), validity).write(directory.resolve(id + ".pem"));
        }
        return Pem.certificates(directory.resolve("1.pem")).get(0);
    }

    private void start(Function<Integer, Map<String, String>> settings) throws Exception {
        for (int id : IDS) {
            cluster.start(id, settings.apply(id));
        }
        await(cluster::isReady);
        try (Admin admin = Admin.create(client)) {
            admin.createTopic(ORDERS.topic(), 1, IDS.size(), Map.of());
        }
        startWriter();
        awaitHealthy();
    }

    private void roll(Function<Integer, Map<String, String>> settings) throws Exception {
        for (int id : IDS) {
            cluster.stop(id);
            cluster.start(id, settings.apply(id));
            awaitHealthy();
        }
    }

    private void awaitLoaded(X509Certificate certificate) throws Exception {
        long expiryMs = certificate.getNotAfter().toInstant().toEpochMilli();
        for (int id : IDS) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", cluster.port(id))
                    .sslContext(ClientTls.load(caFile, null, null, new StorePasswords(null, null, null), null, true)
                            .grpcContext())
                    .build();
            try {
                await(() -> NodeServiceGrpc.newBlockingStub(channel)
                        .describeNodeSecurity(DescribeNodeSecurityRequest.getDefaultInstance())
                        .getCertificatesList()
                        .stream()
                        .anyMatch(loaded -> loaded.getNotAfterMs() == expiryMs));
            } finally {
                channel.shutdownNow();
            }
        }
        awaitHealthy();
    }

    /** Waits until every replica is in sync and further writes have succeeded. */
    private void awaitHealthy() throws Exception {
        await(cluster::isReady);
        try (Admin admin = Admin.create(client)) {
            await(() -> admin.describeTopics(List.of(ORDERS.topic()))
                            .get(0)
                            .getPartitions(0)
                            .getIsrCount()
                    == IDS.size());
        }
        long target = written.get() + 5;
        await(() -> written.get() >= target);
    }

    private void await(BooleanSupplier condition) {
        Polling.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(3))
                .until(() -> {
                    boolean holds = condition.getAsBoolean();
                    if (!holds && writer.isDone()) {
                        writer.get();
                    }
                    return holds;
                });
    }

    private void startWriter() {
        writing = true;
        writer = writerThread.submit(() -> {
            try (Producer producer = Producer.create(client.with("linger.ms", "10"))) {
                var orders = new TypedProducer<>(producer, Serde.STRING, Serde.LONG);
                while (writing) {
                    orders.send(ORDERS.topic(), "key", written.get()).join();
                    written.incrementAndGet();
                }
            }
        });
    }

    private void stopWriter() throws Exception {
        writing = false;
        writer.get();
    }

    private void verifyWrites() throws Exception {
        stopWriter();
        try (Consumer consumer = Consumer.create(client)) {
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            var orders = new TypedConsumer<>(consumer, Serde.STRING, Serde.LONG);
            for (long next = 0; next < written.get(); ) {
                for (var order : orders.poll(Duration.ofSeconds(1))) {
                    assertThat(order.value()).isEqualTo(next++);
                }
            }
            assertThat(consumer.endOffsets(List.of(ORDERS))).containsEntry(ORDERS, written.get());
        }
    }
}
