// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTlsTest {
    private static final String HOST = "node.example";
    private static final List<String> HOSTS = List.of(HOST);
    private static final CertificateAuthority NODE_CA = CertificateAuthority.create("nodes");
    private static final CertificateAuthority CLIENT_CA = CertificateAuthority.create("clients");
    private static final CertificateAuthority FOREIGN_CA = CertificateAuthority.create("foreign");
    private static final CertifiedKey NODE = NODE_CA.issueNode(1, HOSTS);

    private final Path directory;
    private final NodeFiles files;
    private final NodeTls tls;

    NodeTlsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        files = new NodeFiles(
                directory.resolve("data/tls.crt"),
                directory.resolve("data/tls.key"),
                directory.resolve("nodes.crt"),
                directory.resolve("clients.crt"));
        NODE_CA.writeCertificate(files.nodeCa());
        CLIENT_CA.writeCertificate(directory.resolve("clients.crt"));
        install(NODE);
        tls = NodeTls.load(files, 1, Set.of(HOST), TlsMode.REQUIRE, false);
    }

    @AfterEach
    void close() {
        tls.close();
    }

    /** Swaps a symbolic link, as Kubernetes does for a mounted secret. */
    private void install(CertifiedKey key) throws IOException {
        Path version = Files.createTempDirectory(directory, "version");
        key.write(version.resolve("tls.crt"), version.resolve("tls.key"));
        Files.move(
                Files.createSymbolicLink(directory.resolve("link"), version),
                directory.resolve("data"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private ClientTls client(CertifiedKey key) throws IOException {
        key.write(directory.resolve("client.pem"));
        return ClientTls.load(files.nodeCa(), directory.resolve("client.pem"), null, null, true);
    }

    private ClientTls anonymous(boolean verifyHost) throws IOException {
        return ClientTls.load(files.nodeCa(), null, null, null, verifyHost);
    }

    /** Returns the server's session. */
    private SSLSession connect(ClientTls client, String host) throws SSLException {
        SSLEngine server =
                tls.newGrpcServerHandler(UnpooledByteBufAllocator.DEFAULT).engine();
        TrialHandshake.run(client.grpcContext().newEngine(UnpooledByteBufAllocator.DEFAULT, host, 9092), server);
        return server.getSession();
    }

    private TlsPeer identify(CertifiedKey key) throws Exception {
        return tls.identify(connect(client(key), HOST));
    }

    @Test
    void onlyTheNodeCaMakesNodesAndOnlyTheClientCaMakesUsers() throws Exception {
        assertThat(identify(NODE_CA.issueNode(2, HOSTS)).nodeId()).isEqualTo(2);
        CertifiedKey claimsToBeANode = CLIENT_CA.issueNode(2, HOSTS);
        assertThat(identify(claimsToBeANode)).isEqualTo(new TlsPeer(claimsToBeANode.certificate(), -1));
        assertThatThrownBy(() -> identify(NODE_CA.issueUser("admin"))).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> identify(FOREIGN_CA.issueNode(2, HOSTS))).isInstanceOf(SSLException.class);
        for (CertifiedKey refused : List.of(claimsToBeANode, NODE_CA.issueNode(2, HOSTS, Validity.expired()))) {
            assertThatThrownBy(() ->
                            tls.nodeTrust().checkClientTrusted(new X509Certificate[] {refused.certificate()}, "EC"))
                    .isInstanceOf(CertificateException.class);
        }
    }

    @Test
    void aClientVerifiesTheHostUnlessItOptsOut() throws Exception {
        assertThatThrownBy(() -> connect(anonymous(true), "other.example"))
                .rootCause()
                .hasMessageContaining("other.example");

        SSLSession session = connect(anonymous(false), "other.example");

        assertThat(tls.identify(session)).isEqualTo(TlsPeer.ANONYMOUS);
        assertThat(session.getProtocol()).isEqualTo("TLSv1.3");
    }

    @Test
    void aBadNewCertificateKeepsTheOldOneInUse() throws IOException {
        CertifiedKey renewed = NODE_CA.issueNode(1, HOSTS, Validity.days(7));
        Map<String, CertifiedKey> bad = Map.of(
                "expired at",
                NODE_CA.issueNode(1, HOSTS, Validity.expired()),
                "belongs to node 2",
                NODE_CA.issueNode(2, HOSTS),
                "URI:tidemark://node/1",
                NODE_CA.issueServer(HOSTS),
                "matching " + HOST,
                NODE_CA.issueNode(1, List.of("other.example")),
                "is not trusted",
                CLIENT_CA.issueNode(1, HOSTS),
                "does not match",
                new CertifiedKey(NODE.privateKey(), renewed.chain()));
        ClientTls client = anonymous(true);
        for (var entry : bad.entrySet()) {
            install(entry.getValue());
            tls.reload();
            assertThat(tls.reloadError()).contains(entry.getKey());
        }
        assertThat(connect(client, HOST).getLocalCertificates()[0]).isEqualTo(NODE.certificate());

        install(renewed);
        tls.reload();

        assertThat(tls.reloadError()).isEmpty();
        assertThat(tls.reloadFailures()).isEqualTo(bad.size());
        assertThat(connect(client, HOST).getLocalCertificates()[0]).isEqualTo(renewed.certificate());
        assertThat(tls.expiries().get(0).notAfter())
                .isEqualTo(renewed.certificate().getNotAfter().toInstant());
    }

    @Test
    void removingACaClosesItsConnectionsAndTheClientReconnectsWithItsNewCertificate() throws Exception {
        ClientTls client = client(CLIENT_CA.issueUser("alice"));
        SSLSession user = connect(client, HOST);
        SSLSession node = connect(client(NODE), HOST);
        List<String> closed = new ArrayList<>();
        tls.watch(user, tls.identify(user), () -> closed.add("user"));
        tls.watch(node, tls.identify(node), () -> closed.add("node"));
        CertifiedKey reissued = FOREIGN_CA.issueUser("alice");
        reissued.write(directory.resolve("client.pem"));

        FOREIGN_CA.writeCertificate(directory.resolve("clients.crt"));
        tls.reload();

        assertThat(closed).containsExactly("user");
        assertThat(tls.identify(connect(client, HOST)).certificate()).isEqualTo(reissued.certificate());
    }
}
