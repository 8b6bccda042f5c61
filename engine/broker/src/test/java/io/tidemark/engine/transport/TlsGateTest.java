// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.NodeDialer;
import io.tidemark.tls.NodeFiles;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.StorePasswords;
import io.tidemark.tls.TlsMode;
import io.tidemark.tls.TlsOptions;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Admission to a real gRPC port with TLS. */
@Timeout(60)
class TlsGateTest {
    private static final String HOST = "127.0.0.1";
    private static final CertificateAuthority CA =
            CertificateAuthority.create("nodes", Validity.days(Validity.DEFAULT_CA_DAYS));
    private static final MemoryLimits LIMITS = new MemoryLimits(96 << 20, 2 << 20);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ClientTls anonymous;
    private final NodeTls tls;
    private final GrpcServer server;

    TlsGateTest(@TempDir Path directory) throws IOException {
        NodeFiles files = new NodeFiles(
                directory.resolve("node.crt"),
                directory.resolve("node.key"),
                directory.resolve("ca.crt"),
                null,
                null,
                null,
                null);
        CA.writeCertificate(files.nodeCa());
        CA.issueNode(1, List.of(HOST)).write(files.certificate(), files.key());
        anonymous = ClientTls.load(files.nodeCa(), null, null, new StorePasswords(null, null, null), null, true);
        tls = open(NodeTls.load(files, 1, Set.of(), TlsMode.REQUIRE, true, TlsOptions.DEFAULT));
        EventLoops loops = open(new EventLoops(1, NodeMemory.of(LIMITS), tls));
        server = open(GrpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                loops,
                1 << 20,
                new GrpcServer.Services(List.of(new ThreadName()), List.of()),
                Authorizer.ALLOW_ALL));
    }

    /** Responds with the name of the connection's thread. */
    private static final class ThreadName extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
            out.onNext(DescribeClusterResponse.newBuilder()
                    .setClusterId(Thread.currentThread().getName())
                    .build());
            out.onCompleted();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(0, resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private String threadOfControlConnection(NodeDialer dialer) {
        ManagedChannel channel = dialer.channelTo(HOST, server.port())
                .maxInboundMetadataSize(ConnectionKind.CONTROL.headerListBytes())
                .build();
        opened.add(0, channel::shutdownNow);
        return AdminServiceGrpc.newBlockingStub(channel)
                .describeCluster(DescribeClusterRequest.getDefaultInstance())
                .getClusterId();
    }

    private Socket beginHandshake() throws IOException {
        Socket socket = open(new Socket(InetAddress.getLoopbackAddress(), server.port()));
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(new byte[] {0x16, 3, 1, 1, 0});
        return socket;
    }

    private static void awaitClosed(Socket socket) throws IOException {
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException | SSLException reset) {
            socket.close();
        }
    }

    @Test
    void onlyANodeCertificateGetsTheControlThread() {
        assertThat(threadOfControlConnection(tls)).startsWith("tidemark-control");
        assertThat(threadOfControlConnection(channel -> channel.sslContext(anonymous.grpcContext())))
                .startsWith("tidemark-net");
        assertThat(threadOfControlConnection(NodeDialer.PLAINTEXT)).startsWith("tidemark-net");
        assertThat(tls.plaintextConnections()).isOne();
    }

    @Test
    void aPeerProbeCompletesAHandshakeThatTakesLongerThanItsTimeout() {
        UUID any = new UUID(1, 1);
        BrokerImage peer =
                new BrokerImage(1, 1, any, new Endpoint(HOST, server.port()), "", any, false, false, false, any, 4);

        assertThat(open(new PeerProbeClient(1, tls)).probe(peer).join()).isTrue();
    }

    @Test
    void aNodeVerifiesTheHostOfAnother() {
        assertThatThrownBy(() ->
                        threadOfControlConnection(channel -> tls.secure(channel).overrideAuthority("other.example")))
                .rootCause()
                .hasMessageContaining("other.example");
    }

    @Test
    void unfinishedHandshakesDoNotLockOutANode() throws IOException {
        Socket oldest = beginHandshake();
        for (int i = 0; i < 2 * LIMITS.connections(); i++) {
            beginHandshake();
        }

        assertThat(threadOfControlConnection(tls)).startsWith("tidemark-control");
        awaitClosed(oldest);
    }

    @Test
    @Tag("full")
    void anUnfinishedHandshakeTimesOut() throws IOException {
        awaitClosed(beginHandshake());
    }

    @Test
    void tls12WorksButCannotRenegotiate() throws IOException {
        SSLSocket socket =
                open((SSLSocket) anonymous.jdkContext().getSocketFactory().createSocket(HOST, server.port()));
        socket.setSoTimeout(30_000);
        socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        socket.getOutputStream()
                .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII));
        assertThat(socket.getInputStream().read()).isNotNegative();

        socket.startHandshake();

        awaitClosed(socket);
    }
}
