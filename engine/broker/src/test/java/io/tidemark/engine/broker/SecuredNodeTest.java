// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static io.grpc.Status.Code.OK;
import static io.grpc.Status.Code.PERMISSION_DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.tidemark.engine.Polling;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.NodeDialer;
import io.tidemark.tls.StorePasswords;
import io.tidemark.v1.AlterPartitions;
import io.tidemark.v1.BrokerHeartbeatsRequest;
import io.tidemark.v1.BrokerLife;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DescribeNodeSecurityRequest;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.FollowMetadataRequest;
import io.tidemark.v1.NodeCertificate;
import io.tidemark.v1.NodeServiceGrpc;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.RegisterBroker;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.v1.ReportFailedReplicas;
import io.tidemark.v1.ReportRecoveredLogs;
import io.tidemark.v1.SetBrokerListeners;
import io.tidemark.v1.SubmitCommandRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that requires TLS and has no ACLs, as seen by another node, a user and strangers. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredNodeTest {
    private static final String HOST = "127.0.0.1";

    private final CertificateAuthority nodeCa =
            CertificateAuthority.create("nodes", Validity.days(Validity.DEFAULT_CA_DAYS));
    private final CertificateAuthority clientCa =
            CertificateAuthority.create("clients", Validity.days(Validity.DEFAULT_CA_DAYS));
    private final List<Integer> ports = FreePorts.take(3);
    private final List<ManagedChannel> channels = new ArrayList<>();
    private Path directory;
    private Node node;
    private ManagedChannel asNode2;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        nodeCa.writeCertificate(directory.resolve("nodes.crt"));
        clientCa.writeCertificate(directory.resolve("clients.crt"));
        nodeCa.issueNode(1, List.of(HOST)).write(directory.resolve("node.pem"));
        DirectoryFormat.format(directory.resolve("data"), "secured", 1);
        node = Node.start(
                LoneNode.config(
                        directory.resolve("data"),
                        ports,
                        Map.of(
                                "ssl.certificate.location",
                                        directory.resolve("node.pem").toString(),
                                "ssl.ca.location",
                                        directory.resolve("nodes.crt").toString(),
                                "ssl.client.ca.location",
                                        directory.resolve("clients.crt").toString(),
                                "ssl.reload.interval.ms", "20",
                                "metrics.listener", HOST + ":" + ports.get(2))),
                (reason, cause) -> {});
        asNode2 = connect(nodeCa.issueNode(2, List.of(HOST)), ports.get(0));
        await(() -> node.notReady().isEmpty());
    }

    @AfterAll
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        node.abandon();
    }

    private static void await(BooleanSupplier condition) {
        Polling.await().ignoreExceptionsInstanceOf(Exception.class).until(condition::getAsBoolean);
    }

    private ClientTls credentials(@Nullable CertifiedKey key) throws IOException {
        Path file = null;
        if (key != null) {
            file = Files.createTempFile(directory, "caller", ".pem");
            key.write(file);
        }
        return ClientTls.load(
                directory.resolve("nodes.crt"), file, null, new StorePasswords(null, null, null), null, true);
    }

    private ManagedChannel connect(@Nullable CertifiedKey key, int port) throws IOException {
        return open(NettyChannelBuilder.forAddress(HOST, port)
                .sslContext(credentials(key).grpcContext()));
    }

    private ManagedChannel open(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    /** OK as soon as the call responds or completes. */
    private static <Q, R> Status.Code call(ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
        try {
            boolean unused = ClientCalls.blockingServerStreamingCall(
                            channel.newCall(method, CallOptions.DEFAULT), request)
                    .hasNext();
            return OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    /** Sends every request that names its sender. */
    private static List<Status.Code> speakAs(int nodeId, ManagedChannel channel) {
        BrokerLife life = BrokerLife.newBuilder().setBrokerId(nodeId).build();
        List<Status.Code> codes = new ArrayList<>();
        for (CommandRecord.Builder command : List.of(
                CommandRecord.newBuilder()
                        .setRegisterBroker(RegisterBroker.newBuilder().setBrokerId(nodeId)),
                CommandRecord.newBuilder()
                        .setSetBrokerListeners(SetBrokerListeners.newBuilder().setBroker(life)),
                CommandRecord.newBuilder()
                        .setAlterPartitions(AlterPartitions.newBuilder().setSender(life)),
                CommandRecord.newBuilder()
                        .setReportFailedReplicas(
                                ReportFailedReplicas.newBuilder().setSender(life)),
                CommandRecord.newBuilder()
                        .setReportRecoveredLogs(ReportRecoveredLogs.newBuilder().setSender(life)))) {
            codes.add(call(
                    channel,
                    ControllerServiceGrpc.getSubmitCommandMethod(),
                    SubmitCommandRequest.newBuilder().setCommand(command).build()));
        }
        codes.add(call(
                channel,
                ControllerServiceGrpc.getBrokerHeartbeatsMethod(),
                BrokerHeartbeatsRequest.newBuilder().setBroker(life).build()));
        codes.add(call(
                channel,
                ReplicaServiceGrpc.getReplicaFetchMethod(),
                ReplicaFetchRequest.newBuilder().setReplicaId(nodeId).build()));
        codes.add(call(
                channel,
                ControllerServiceGrpc.getDescribeQuorumMethod(),
                DescribeQuorumRequest.newBuilder()
                        .setSender(QuorumVoter.newBuilder().setNodeId(nodeId))
                        .build()));
        return codes;
    }

    private static Status.Code followMetadata(ManagedChannel channel) {
        return call(
                channel, ControllerServiceGrpc.getFollowMetadataMethod(), FollowMetadataRequest.getDefaultInstance());
    }

    @Test
    void aNodeSpeaksOnlyForItself() {
        assertThat(followMetadata(asNode2)).isEqualTo(OK);
        assertThat(speakAs(2, asNode2)).isSubsetOf(OK, Status.Code.INVALID_ARGUMENT);
        assertThat(speakAs(1, asNode2)).containsOnly(PERMISSION_DENIED);
    }

    @Test
    void nodeCallsRefuseUsersAndAnonymousCallers() throws IOException {
        for (ManagedChannel caller :
                List.of(connect(null, ports.get(0)), connect(clientCa.issueNode(2, List.of(HOST)), ports.get(0)))) {
            assertThat(followMetadata(caller)).isEqualTo(PERMISSION_DENIED);
            assertThat(speakAs(2, caller)).containsOnly(PERMISSION_DENIED);
            assertThat(speakAs(-1, caller)).containsOnly(PERMISSION_DENIED);
        }
    }

    @Test
    void plaintextGetsOnlyHealthChecks() {
        ManagedChannel plaintext = open(NodeDialer.PLAINTEXT.channelTo(HOST, ports.get(0)));

        assertThatThrownBy(() -> describe(plaintext)).hasMessageContaining("UNAUTHENTICATED: this node requires TLS");
        assertThat(call(plaintext, HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance()))
                .isEqualTo(OK);
    }

    /** Sends a Raft request as node {@code sender}. */
    private Status.Code raft(ManagedChannel channel, String method, int sender) throws IOException {
        String recipient =
                "1-" + DirectoryFormat.open(directory.resolve("data")).directoryId();
        // Ratis' messages are shaded. These have the same encoding: field 1 of field 1 is the sender, and field 2 the
        // recipient.
        Any header = Any.newBuilder()
                .setTypeUrl(sender + "-a")
                .setValue(ByteString.copyFromUtf8(recipient))
                .build();
        var marshaller = ProtoUtils.marshaller(BytesValue.getDefaultInstance());
        return call(
                channel,
                MethodDescriptor.newBuilder(marshaller, marshaller)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName("ratis.grpc." + method)
                        .build(),
                BytesValue.of(header.toByteString()));
    }

    @Test
    void theRaftPortServesOnlyNodesUnderTheirOwnId() throws IOException {
        int port = ports.get(1);
        String vote = "RaftServerProtocolService/requestVote";
        ManagedChannel voter = connect(nodeCa.issueNode(2, List.of(HOST)), port);

        assertThat(raft(voter, vote, 2))
                .as("Ratis' own response to an incomplete vote")
                .isEqualTo(Status.Code.INTERNAL);
        assertThat(raft(voter, vote, 3)).isEqualTo(PERMISSION_DENIED);
        assertThat(raft(voter, "AdminProtocolService/groupList", 2)).isEqualTo(PERMISSION_DENIED);
        for (ManagedChannel stranger : List.of(
                connect(null, port),
                connect(clientCa.issueNode(2, List.of(HOST)), port),
                open(NodeDialer.PLAINTEXT.channelTo(HOST, port)))) {
            assertThat(raft(stranger, vote, 2)).isIn(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);
        }
    }

    private static DescribeNodeSecurityResponse describe(ManagedChannel channel) {
        return NodeServiceGrpc.newBlockingStub(channel)
                .describeNodeSecurity(DescribeNodeSecurityRequest.getDefaultInstance());
    }

    @Test
    void aFailedReloadIsReportedWhileTheOldCertificateServes() throws IOException {
        nodeCa.issueNode(1, List.of(HOST), Validity.expired()).write(directory.resolve("node.pem"));
        await(() -> describe(asNode2).getReloadError().contains("expired"));

        DescribeNodeSecurityResponse security = describe(connect(null, ports.get(0)));

        assertThat(security.getTlsMode()).isEqualTo("require");
        assertThat(security.getCertificatesList())
                .extracting(NodeCertificate::getRole)
                .containsExactly("node", "node_ca", "client_ca");
        var scrape = (HttpsURLConnection) URI.create("https://" + HOST + ":" + ports.get(2) + "/metrics")
                .toURL()
                .openConnection();
        scrape.setSSLSocketFactory(credentials(null).jdkContext().getSocketFactory());
        try (InputStream page = scrape.getInputStream()) {
            assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "tidemark_tls_reload_failing 1",
                            "tidemark_tls_certificate_expiry_timestamp_seconds{certificate=\"node\"}");
        }
    }
}
