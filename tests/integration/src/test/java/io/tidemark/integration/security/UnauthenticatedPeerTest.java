// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.integration.security.LoginCluster.PASSWORD;
import static io.tidemark.integration.security.LoginCluster.basic;
import static io.tidemark.integration.security.LoginCluster.whoAmI;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.tidemark.integration.kafka.KafkaSocket;
import io.tidemark.text.HostPort;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.Record;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.WhoAmIRequest;
import io.tidemark.v1.WhoAmIResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a peer without credentials can hold on a secured node, and that everyone else is served meanwhile. */
@Timeout(90)
@Tag("ci")
class UnauthenticatedPeerTest {
    private static final String CHECK = HealthGrpc.getCheckMethod().getFullMethodName();
    private static final int END_STREAM = 1;

    private static LoginCluster node;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    @Timeout(180)
    static void start(@TempDir Path directory) throws Exception {
        node = new LoginCluster(directory, Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable connection : opened) {
            connection.close();
        }
    }

    private <T extends AutoCloseable> T open(T connection) {
        opened.add(connection);
        return connection;
    }

    private Socket connect(String address) throws IOException {
        return open(new Socket(
                InetAddress.getLoopbackAddress(), HostPort.parse(address).port()));
    }

    private RawHttp2 plaintextGrpc() throws IOException {
        return new RawHttp2(connect(node.cluster.bootstrapServers()));
    }

    private HealthGrpc.HealthBlockingStub probe() {
        var channel = NettyChannelBuilder.forTarget(node.cluster.bootstrapServers())
                .usePlaintext()
                .build();
        opened.add(channel::shutdownNow);
        return HealthGrpc.newBlockingStub(channel);
    }

    private void assertOthersAreServed(String newTopic) throws IOException {
        assertThat(AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(CreateTopicRequest.newBuilder()
                                .setName(newTopic)
                                .setPartitionCount(1)
                                .build())
                        .getErrorMessage())
                .isEmpty();
        assertThat(whoAmI(LoginCluster.with(node.connect(null), basic("alice", PASSWORD))))
                .isEqualTo("User:alice");
        assertThat(probe().check(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        assertThat(node.get("http", "/ready", "")).startsWith("200");
    }

    private static double usedBytes(String pool) throws IOException {
        String name = "tidemark_memory_pool_used_bytes{pool=\"" + pool + "\"}";
        return node.get("https", "/metrics", basic("alice", PASSWORD))
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void healthChecksWithoutARequestAreLimitedByConnection() throws IOException {
        for (int connection = 0; connection < 2; connection++) {
            RawHttp2 peer = plaintextGrpc();
            IntStream.range(0, 1_000).forEach(call -> peer.begin(CHECK));
            peer.flush();
            assertThat(peer.await(RawHttp2.HEADERS, END_STREAM))
                    .as("the first refused stream")
                    .isLessThan(40);
        }

        assertOthersAreServed("after-health");
    }

    @Test
    void refusedCallsDoNotStayOpen() throws IOException {
        RawHttp2 peer = plaintextGrpc();
        for (String method : List.of(
                "no.such.Service/Method",
                "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                "tidemark.v1.SecurityService/WhoAmI",
                "tidemark.v1.ControllerService/BrokerHeartbeats")) {
            int stream = peer.begin(method);
            peer.flush();
            assertThat(peer.await(RawHttp2.RST_STREAM, 0)).isEqualTo(stream);
        }
    }

    @Test
    void unfinishedRequestsTakeNoneOfTheMemoryOfClients() throws IOException {
        RawHttp2 grpc = plaintextGrpc();
        grpc.announce(grpc.begin(CHECK), 16 << 20);
        grpc.sync();
        KafkaSocket kafka = open(node.kafkaSocket());
        kafka.call(3, new ApiVersionsRequestData(), new ApiVersionsResponseData());
        kafka.send(ByteBuffer.allocate(8).putInt(20_000).putShort((short) 18).array());

        assertThat(usedBytes("receive")).isZero();
    }

    @Test
    void aHealthRequestCannotExpand() {
        HealthCheckRequest large =
                HealthCheckRequest.newBuilder().setService("x".repeat(1 << 20)).build();

        assertThatThrownBy(() -> probe().withCompression("gzip").check(large))
                .hasMessageContaining("INVALID_ARGUMENT: the request decompresses to more than");
    }

    @Test
    void kafkaAcceptsOnlyAFewSmallRequestsBeforeTheLogin() throws IOException {
        KafkaSocket repeating = open(node.kafkaSocket());
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 20; i++) {
                        repeating.call(3, new ApiVersionsRequestData(), new ApiVersionsResponseData());
                    }
                })
                .isInstanceOf(IOException.class);

        ApiVersionsRequestData manyObjects = new ApiVersionsRequestData();
        IntStream.range(0, 5_000)
                .forEach(tag -> manyObjects.unknownTaggedFields().add(new RawTaggedField(tag, new byte[0])));
        KafkaSocket heavy = open(node.kafkaSocket());
        assertThatThrownBy(() -> heavy.call(3, manyObjects, new ApiVersionsResponseData()))
                .isInstanceOf(IOException.class);
    }

    @Test
    void callsAndLargeRequestsWaitForTheFirstLoginOfTheirConnection() throws Exception {
        var channel = LoginCluster.with(node.connect(null), basic("alice", PASSWORD));
        var written = ProduceServiceGrpc.newFutureStub(channel)
                .produce(ProduceRequest.newBuilder()
                        .setTopic("missing")
                        .addRecords(Record.newBuilder().setValue(ByteString.copyFrom(new byte[900_000])))
                        .build());
        var calls = IntStream.range(0, 300)
                .mapToObj(i -> SecurityServiceGrpc.newFutureStub(channel).whoAmI(WhoAmIRequest.getDefaultInstance()))
                .toList();

        assertThat(Futures.allAsList(calls).get())
                .map(WhoAmIResponse::getPrincipal)
                .containsOnly("User:alice");
        assertThat(written.get().getErrorMessage()).contains("missing");
    }

    @Test
    void wrongPasswordsFromTheSameHostDoNotRefuseALogin() throws IOException {
        for (int connection = 0; connection < 10; connection++) {
            var guessing = node.connect(null);
            assertThat(whoAmI(guessing)).startsWith("UNAUTHENTICATED");
            for (int guess = 0; guess < 16; guess++) {
                var unused = SecurityServiceGrpc.newFutureStub(LoginCluster.with(guessing, basic("alice", "g" + guess)))
                        .whoAmI(WhoAmIRequest.getDefaultInstance());
            }
        }

        assertOthersAreServed("after-guesses");
    }

    @Test
    void everyProbeOfABurstIsServed() throws IOException {
        List<Socket> probes = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            probes.add(connect("localhost:" + node.httpPort));
        }
        for (Socket probe : probes) {
            probe.getOutputStream().write("GET /ready HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
        }

        for (Socket probe : probes) {
            assertThat(new String(probe.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 200");
        }
    }
}
