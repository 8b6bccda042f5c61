// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeTlsTest {
    private static final String HOST = "node.example";
    private static final List<String> HOSTS = List.of(HOST);
    private static final CertificateAuthority NODE_CA =
            CertificateAuthority.create("nodes", Validity.days(Validity.DEFAULT_CA_DAYS));
    private static final CertificateAuthority CLIENT_CA =
            CertificateAuthority.create("clients", Validity.days(Validity.DEFAULT_CA_DAYS));
    private static final CertificateAuthority FOREIGN_CA =
            CertificateAuthority.create("foreign", Validity.days(Validity.DEFAULT_CA_DAYS));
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
                directory.resolve("clients.crt"),
                null,
                null,
                null);
        NODE_CA.writeCertificate(files.nodeCa());
        CLIENT_CA.writeCertificate(directory.resolve("clients.crt"));
        install(NODE);
        tls = NodeTls.load(files, 1, Set.of(HOST), TlsMode.REQUIRE, false, TlsOptions.DEFAULT);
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
        return ClientTls.load(
                files.nodeCa(),
                directory.resolve("client.pem"),
                null,
                new StorePasswords(null, null, null),
                null,
                true);
    }

    private ClientTls anonymous(boolean verifyHost) throws IOException {
        return ClientTls.load(files.nodeCa(), null, null, new StorePasswords(null, null, null), null, verifyHost);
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
                NODE_CA.issueServer(HOSTS, Validity.days(Validity.DEFAULT_DAYS)),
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

    private Path store(String type, String name, CertifiedKey key, String keyPassword) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        if (keyPassword.isEmpty()) {
            store.setCertificateEntry("ca", key.certificate());
        } else {
            store.setKeyEntry(
                    "key",
                    key.privateKey(),
                    keyPassword.toCharArray(),
                    key.chain().toArray(X509Certificate[]::new));
        }
        try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
            store.store(out, "store".toCharArray());
        }
        return directory.resolve(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
    void aPasswordFileInAnotherEncodingIsRefusedByName(String charset) throws Exception {
        Path trust = store("PKCS12", "trust", NODE_CA.key(), "");
        Path node = store("PKCS12", "node", NODE, "store");
        Path password = Files.writeString(directory.resolve("password"), "s\u00e9cret", Charset.forName(charset));
        NodeFiles files = new NodeFiles(node, node, trust, null, password, password, null);

        assertThatThrownBy(() -> NodeMaterial.load(files, 1, Set.of(HOST), TlsOptions.DEFAULT))
                .hasMessage("the password in " + password + " is not UTF-8 text; save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void nodesAndClientsReadStores(String type) throws Exception {
        CertifiedKey alice = CLIENT_CA.issueUser("alice");
        Path trust = store(type, "trust", NODE_CA.key(), "");
        Path user = store(type, "user", alice, "key");
        Path node = store(type, "node", NODE, "store");
        Path password = Files.writeString(directory.resolve("password"), "\uFEFFstore\r\n");

        ClientTls client = ClientTls.load(trust, user, null, new StorePasswords("key", "store", "store"), null, true);

        assertThat(tls.identify(connect(client, HOST)).certificate()).isEqualTo(alice.certificate());
        assertThat(NodeMaterial.load(
                                new NodeFiles(node, node, trust, null, password, password, null),
                                1,
                                Set.of(HOST),
                                TlsOptions.DEFAULT)
                        .key()
                        .certificate())
                .isEqualTo(NODE.certificate());
        Map.of(
                        new StorePasswords("wrong", "store", "store"), "key's password",
                        new StorePasswords("key", "wrong", "store"), "store's password",
                        new StorePasswords("key", "store", "wrong"), "store's password")
                .forEach((passwords, reason) -> assertThatThrownBy(
                                () -> ClientTls.load(trust, user, null, passwords, null, true))
                        .hasMessageContaining(reason));
    }

    private static ContentSigner signer(CertificateAuthority ca) throws Exception {
        return new JcaContentSignerBuilder("SHA256withECDSA").build(ca.key().privateKey());
    }

    private Path revoke(CertificateAuthority ca, CertifiedKey... keys) throws Exception {
        X509v2CRLBuilder list =
                new JcaX509v2CRLBuilder(ca.certificate(), ca.certificate().getNotBefore());
        for (CertifiedKey key : keys) {
            list.addCRLEntry(
                    key.certificate().getSerialNumber(), key.certificate().getNotBefore(), 0);
        }
        return Files.write(directory.resolve("crl"), list.build(signer(ca)).getEncoded());
    }

    @Test
    void aRevocationClosesConnectionsAndRefusesNewOnes() throws Exception {
        CertifiedKey alice = CLIENT_CA.issueUser("alice");
        NodeFiles withList = new NodeFiles(
                files.certificate(), files.key(), files.nodeCa(), files.clientCa(), null, null, revoke(CLIENT_CA));
        List<String> closed = new ArrayList<>();
        try (NodeTls revoking = NodeTls.load(withList, 1, Set.of(HOST), TlsMode.REQUIRE, false, TlsOptions.DEFAULT)) {
            SSLSession session = connect(client(alice), HOST);
            SSLSession other = connect(client(CLIENT_CA.issueUser("bob")), HOST);
            revoking.watch(session, revoking.identify(session), () -> closed.add("alice"));
            revoking.watch(other, revoking.identify(other), () -> closed.add("bob"));

            revoke(CLIENT_CA, alice);
            revoking.reload();

            assertThat(closed).containsExactly("alice");
            assertThatThrownBy(() -> revoking.identify(session)).hasMessageContaining("is revoked");
        }
    }

    @Test
    void aClientRefusesARevokedNode() throws Exception {
        Path list = revoke(NODE_CA, NODE);
        Files.writeString(
                list,
                "-----BEGIN X509 CRL-----\n" + Base64.getMimeEncoder().encodeToString(Files.readAllBytes(list))
                        + "\n-----END X509 CRL-----\n");
        ClientTls client = ClientTls.load(files.nodeCa(), null, null, new StorePasswords(null, null, null), list, true);

        assertThatThrownBy(() -> connect(client, HOST)).rootCause().hasMessageContaining("is revoked");
    }

    /** A CA with the key of {@link #FOREIGN_CA}, signed by {@code parent}. */
    private static X509Certificate intermediate(CertificateAuthority parent) throws Exception {
        return intermediate(parent, FOREIGN_CA.certificate());
    }

    private static X509Certificate intermediate(CertificateAuthority parent, X509Certificate model) throws Exception {
        return new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                parent.certificate(),
                                BigInteger.TWO,
                                model.getNotBefore(),
                                model.getNotAfter(),
                                model.getSubjectX500Principal(),
                                model.getPublicKey())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .build(signer(parent)));
    }

    @Test
    void aCasNewKeyDoesNotCountAsAnIntermediate() throws Exception {
        CertificateAuthority rolledOver =
                CertificateAuthority.create("clients", Validity.days(Validity.DEFAULT_CA_DAYS));
        CertifiedKey user = rolledOver.issueUser("dave");
        List<X509Certificate> chain = List.of(user.certificate(), intermediate(CLIENT_CA, rolledOver.certificate()));

        assertThat(identify(new CertifiedKey(user.privateKey(), chain)).certificate())
                .isEqualTo(user.certificate());
    }

    @Test
    void thePathLengthOfATrustedCaIsEnforced() throws Exception {
        CertifiedKey user = FOREIGN_CA.issueUser("admin");
        CertifiedKey alice = CLIENT_CA.issueUser("alice");

        assertThatThrownBy(() -> identify(
                        new CertifiedKey(user.privateKey(), List.of(user.certificate(), intermediate(CLIENT_CA)))))
                .isInstanceOf(SSLException.class);
        assertThat(identify(new CertifiedKey(alice.privateKey(), List.of(alice.certificate(), CLIENT_CA.certificate())))
                        .certificate())
                .isEqualTo(alice.certificate());
    }

    @Test
    void aRevokedCaInTheCaFileIsNotTrusted() throws Exception {
        X509Certificate issuing = intermediate(CLIENT_CA);
        CertifiedKey revoked = new CertifiedKey(FOREIGN_CA.key().privateKey(), List.of(issuing));
        Path bundle = directory.resolve("bundle.crt");
        new CertificateAuthority(revoked).writeCertificate(bundle);
        Files.writeString(bundle, Files.readString(bundle) + Files.readString(directory.resolve("clients.crt")));
        X509Certificate[] leaf = {FOREIGN_CA.issueUser("mallory").certificate()};
        Authorities.load(bundle, null, Revocations.NONE).checkClient(leaf);

        Authorities authorities = Authorities.load(bundle, null, Revocations.load(revoke(CLIENT_CA, revoked)));

        assertThatThrownBy(() -> authorities.checkClient(leaf)).hasMessageContaining("is revoked");
        authorities.checkClient(
                new X509Certificate[] {CLIENT_CA.issueUser("alice").certificate()});
    }

    @Test
    void everyListOfAConcatenatedDerFileApplies() throws Exception {
        CertifiedKey alice = CLIENT_CA.issueUser("alice");
        byte[] second = Files.readAllBytes(revoke(CLIENT_CA, alice));
        Path both = Files.write(revoke(NODE_CA, NODE), second, StandardOpenOption.APPEND);

        Revocations revocations = Revocations.load(both);

        assertThatThrownBy(() -> revocations.check(NODE.certificate())).hasMessageContaining("is revoked");
        assertThatThrownBy(() -> revocations.check(alice.certificate())).hasMessageContaining("is revoked");
    }

    @Test
    void aCaWithoutAPathLengthMayHaveIntermediates() throws Exception {
        X509Certificate root = CLIENT_CA.certificate();
        X509Certificate unlimited = new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                root,
                                BigInteger.ONE,
                                root.getNotBefore(),
                                root.getNotAfter(),
                                root.getSubjectX500Principal(),
                                root.getPublicKey())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .build(signer(CLIENT_CA)));
        new CertificateAuthority(new CertifiedKey(CLIENT_CA.key().privateKey(), List.of(unlimited)))
                .writeCertificate(directory.resolve("clients.crt"));
        tls.reload();
        CertifiedKey user = FOREIGN_CA.issueUser("carol");

        assertThat(identify(new CertifiedKey(
                                user.privateKey(), List.of(user.certificate(), intermediate(CLIENT_CA), unlimited)))
                        .certificate())
                .isEqualTo(user.certificate());
    }
}
