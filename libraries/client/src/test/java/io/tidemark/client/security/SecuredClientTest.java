// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.fake.ProduceFault;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The clients against brokers with certificates that a real node refuses to start with. No call ends by its own timeout. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SecuredClientTest {
    private static final List<String> LOOPBACK = List.of("127.0.0.1");
    private static final CertificateAuthority CA =
            CertificateAuthority.create("ca", Validity.days(Validity.DEFAULT_CA_DAYS));
    private static final CertifiedKey GOOD = CA.issueServer(LOOPBACK, Validity.days(Validity.DEFAULT_DAYS));
    private static final CertifiedKey EXPIRED = CA.issueServer(LOOPBACK, Validity.expired());
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final Duration LONG = Duration.ofMinutes(10);

    private final Path directory;
    /** The only accepted authorization header; empty for none. */
    private volatile String login = "";

    SecuredClientTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        CA.writeCertificate(directory.resolve("ca.pem"));
    }

    @Test
    void eachBadServerCertificateIsNamed() {
        Map.of(
                        "has expired",
                        EXPIRED,
                        "another host",
                        CA.issueServer(List.of("other.invalid"), Validity.days(Validity.DEFAULT_DAYS)),
                        "not trusted",
                        CertificateAuthority.create("other", Validity.days(Validity.DEFAULT_CA_DAYS))
                                .issueServer(LOOPBACK, Validity.days(Validity.DEFAULT_DAYS)))
                .forEach((reason, key) -> {
                    try (FakeCluster cluster = cluster(key);
                            Admin admin = Admin.create(config(cluster))) {
                        assertRejected(admin::listTopics, reason);
                    }
                });
        try (FakeCluster plaintext = new FakeCluster(1);
                Admin admin = Admin.create(config(plaintext))) {
            assertRejected(admin::listTopics, "does not use TLS");
        }
    }

    @Test
    void everyClientReportsAWrongPassword() {
        try (FakeCluster cluster = cluster(GOOD)) {
            ClientConfig config = config(cluster).with("sasl.username", "alice").with("sasl.password", "secret");
            try (Producer producer = Producer.create(config);
                    Consumer consumer = Consumer.create(config);
                    GroupConsumer member = GroupConsumer.create(config.with("group.id", "g"));
                    TransferClient transfer = TransferClient.create(config)) {
                consumer.assign(List.of(FIRST));
                consumer.seek(FIRST, 0);
                member.subscribe(List.of("t"));

                assertRejected(() -> send(producer, 0), "wrong login");
                assertRejected(() -> consumer.poll(LONG), "wrong login");
                assertRejected(() -> member.poll(LONG), "wrong login");
                assertRejected(
                        () -> result(
                                transfer.importedEnd(new TransferPartition("t", ByteString.copyFrom(new byte[16]), 0))),
                        "wrong login");
            }
        }
    }

    @Test
    @Tag("full")
    void oneBadBrokerFailsOnlyThePartitionsThatItLeads() {
        try (FakeCluster cluster = cluster(EXPIRED, GOOD);
                Admin admin = Admin.create(config(cluster));
                Producer producer = Producer.create(config(cluster));
                Consumer consumer = Consumer.create(config(cluster))) {
            assertThat(admin.listTopics()).hasSize(1);
            assertThat(send(producer, 1)).isZero();
            assertRejected(() -> send(producer, 0), "has expired");
            consumer.assign(List.of(FIRST));
            consumer.seek(FIRST, 0);
            assertRejected(() -> consumer.poll(LONG), "has expired");
            assertThat(send(producer, 1)).isOne();
        }
    }

    @Test
    @Tag("full")
    void aRotatedTokenCostsNoWriteAndDuplicatesNone() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "one\n");
        AtomicReference<String> supplied = new AtomicReference<>("one");
        login = "Bearer one";
        try (FakeCluster cluster = cluster(GOOD);
                Admin admin = Admin.create(config(cluster).withTokenSupplier(supplied::get));
                Producer producer =
                        Producer.create(config(cluster).with("sasl.oauthbearer.token.file", file.toString()))) {
            admin.listTopics();
            assertThat(send(producer, 0)).isZero();
            AtomicBoolean cut = new AtomicBoolean();
            cluster.onProduce(
                    (partition, n) -> cut.getAndSet(true) ? ProduceFault.NONE : ProduceFault.APPEND_AND_BREAK);
            login = "Bearer two";
            supplied.set("two");
            Files.writeString(file, "two\r\n");

            assertThat(List.of(send(producer, 0), send(producer, 0))).containsExactly(1L, 2L);
            assertThat(admin.listTopics()).hasSize(1);
        }
    }

    @Test
    @Tag("full")
    void aRejectedClientPresentsItsReplacedCertificate() throws IOException {
        Path file = directory.resolve("user.pem");
        CertificateAuthority.create("ca", Validity.days(Validity.DEFAULT_CA_DAYS))
                .issueUser("alice")
                .write(file);
        try (FakeCluster cluster = cluster(GOOD);
                Admin admin = Admin.create(config(cluster).with("ssl.certificate.location", file.toString()))) {
            assertThatThrownBy(admin::listTopics).hasMessageContaining("rejected the client certificate");
            CA.issueUser("alice").write(file);
            while (catchThrowable(admin::listTopics) != null) {
                assertThat(Thread.interrupted()).as("timed out").isFalse();
            }
        }
    }

    private static void assertRejected(ThrowingCallable call, String reason) {
        assertThatThrownBy(call)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("secret")
                .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.code())
                        .isEqualTo(ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED));
    }

    private static long send(Producer producer, int partition) {
        return result(producer.send(new ProducerRecord(
                        "t", OptionalInt.of(partition), OptionalLong.empty(), null, new byte[1], List.of())))
                .offset();
    }

    private static <T> T result(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof TidemarkException cause ? cause : e;
        }
    }

    private ClientConfig config(FakeCluster cluster) {
        return cluster.config()
                .with("ssl.ca.location", directory.resolve("ca.pem").toString())
                .with("default.api.timeout.ms", "10m")
                .with("max.block.ms", "10m")
                .with("delivery.timeout.ms", "10m");
    }

    private FakeCluster cluster(CertifiedKey... keys) {
        FakeCluster cluster = new FakeCluster(keys.length, (id, server) -> secure(server, keys[id - 1]));
        cluster.createTopic("t", keys.length);
        return cluster;
    }

    private NettyServerBuilder secure(NettyServerBuilder server, CertifiedKey key) {
        try {
            return server.addService(new GroupServiceGrpc.GroupServiceImplBase() {})
                    .intercept(new LoginCheck())
                    .sslContext(GrpcSslContexts.configure(SslContextBuilder.forServer(key.privateKey(), key.chain()))
                            .trustManager(CA.certificate())
                            .clientAuth(ClientAuth.OPTIONAL)
                            .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class LoginCheck implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            if (login.equals(Objects.toString(
                    headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)), ""))) {
                return next.startCall(call, headers);
            }
            call.close(Status.UNAUTHENTICATED.withDescription("wrong login"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }
}
