// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SPIFFE nodes, uncommon key types, and listeners with a certificate of another CA. */
class CompanyCertificatesTest {
    private static final String NODES = "spiffe://example.org/tidemark/";
    private static final CertificateAuthority CA =
            CertificateAuthority.create("example.org", Validity.days(Validity.DEFAULT_CA_DAYS));
    private static final CertificateAuthority PUBLIC_CA =
            CertificateAuthority.create("public", Validity.days(Validity.DEFAULT_CA_DAYS));

    private final Path directory;
    private final Path ca;
    private final Path publicCa;
    private final List<NodeTls> started = new ArrayList<>();

    CompanyCertificatesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        ca = directory.resolve("ca.crt");
        publicCa = directory.resolve("public-ca.crt");
        CA.writeCertificate(ca);
        PUBLIC_CA.writeCertificate(publicCa);
    }

    @AfterEach
    void close() {
        started.forEach(NodeTls::close);
    }

    /** A certificate with an empty subject and one URI, as SPIRE issues them. */
    private static CertifiedKey svid(String uri, String keyType) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType.startsWith("secp") ? "EC" : keyType);
        if (keyType.startsWith("secp")) {
            generator.initialize(new ECGenParameterSpec(keyType));
        }
        KeyPair keys = generator.generateKeyPair();
        X509Certificate issuer = CA.certificate();
        var draft = new JcaX509v3CertificateBuilder(
                        issuer,
                        BigInteger.ONE,
                        issuer.getNotBefore(),
                        issuer.getNotAfter(),
                        new X500Principal(""),
                        keys.getPublic())
                .addExtension(
                        Extension.subjectAlternativeName,
                        true,
                        new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
        var signer =
                new JcaContentSignerBuilder("SHA256withECDSA").build(CA.key().privateKey());
        return new CertifiedKey(
                keys.getPrivate(), List.of(new JcaX509CertificateConverter().getCertificate(draft.build(signer))));
    }

    private static CertifiedKey svid(String uri) throws Exception {
        return svid(uri, "secp256r1");
    }

    private Path file(CertifiedKey key) throws IOException {
        Path file = Files.createTempFile(directory, "key", ".pem");
        key.write(file);
        return file;
    }

    private NodeTls node(CertifiedKey key, String identity, TlsProvider provider) throws IOException {
        Path file = file(key);
        NodeTls tls = NodeTls.load(
                new NodeFiles(file, file, ca, ca, null, null, null),
                1,
                Set.of("node"),
                TlsMode.REQUIRE,
                false,
                new TlsOptions(NodeIdentity.parse(identity), provider));
        started.add(tls);
        return tls;
    }

    private NodeTls ordinaryNode(TlsProvider provider) throws IOException {
        return node(CA.issueNode(1, List.of("node")), NodeIdentity.DEFAULT.toString(), provider);
    }

    private TlsPeer connect(NodeTls server, Path trusted, CertifiedKey key, boolean verifyHost) throws Exception {
        SSLEngine accepted =
                server.newGrpcServerHandler(UnpooledByteBufAllocator.DEFAULT).engine();
        TrialHandshake.run(
                ClientTls.load(trusted, file(key), null, new StorePasswords(null, null, null), null, verifyHost)
                        .grpcContext()
                        .newEngine(UnpooledByteBufAllocator.DEFAULT, "kafka.example", 1),
                accepted);
        return server.identify(accepted.getSession());
    }

    private NodeTls listener(NodeTls node, Path key, ListenerTls.Certificates certificates) throws IOException {
        return node.addListener(new ListenerTls(
                "public",
                new NodeFiles(key, key, ca, ca, null, null, null),
                "kafka.example",
                true,
                false,
                certificates,
                TlsProvider.AUTO));
    }

    @Test
    void onlyTheConfiguredSpiffeIdsAreNodesAndOtherWorkloadsAreUsers() throws Exception {
        NodeTls tls = node(svid(NODES + 1), NODES + "{id}", TlsProvider.AUTO);

        assertThat(tls.expiries().get(0).subject()).isEqualTo(NODES + 1);
        assertThat(connect(tls, ca, svid(NODES + 2), false).nodeId()).isEqualTo(2);
        for (String other :
                List.of(NODES + "2/x", NODES + "02", "spiffe://example-org/tidemark/2", NodeIdentity.uri(2))) {
            CertifiedKey user = svid(other);
            assertThat(connect(tls, ca, user, false)).as(other).isEqualTo(new TlsPeer(user.certificate(), -1));
            assertThatThrownBy(
                            () -> tls.nodeTrust().checkClientTrusted(new X509Certificate[] {user.certificate()}, "EC"))
                    .isInstanceOf(CertificateException.class);
            assertThatThrownBy(() -> tls.nodeTrust()
                            .checkServerTrusted(
                                    new X509Certificate[] {user.certificate()}, "UNKNOWN", (SSLEngine) null))
                    .hasMessageContaining("not a node certificate");
        }
    }

    @Test
    void twoFormsOfIdentityAllowAMigration() throws Exception {
        NodeTls tls = node(svid(NODES + 1), NodeIdentity.DEFAULT + ", " + NODES + "{id}", TlsProvider.AUTO);

        assertThat(connect(tls, ca, CA.issueNode(2, List.of("b")), false).nodeId())
                .isEqualTo(2);
        assertThat(connect(tls, ca, svid(NODES + 3), false).nodeId()).isEqualTo(3);
    }

    @Test
    void onlyASpiffeIdMayStandWithoutAHostName() {
        assertThatThrownBy(() -> node(svid(NodeIdentity.uri(1)), NodeIdentity.DEFAULT.toString(), TlsProvider.AUTO))
                .hasMessageContaining("is not valid for this node's host");
        assertThatThrownBy(() -> node(svid(NODES + 1), NodeIdentity.DEFAULT.toString(), TlsProvider.AUTO))
                .hasMessageContaining("ssl.node.identity");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "spiffe://a/b",
                "spiffe://a/{id}/{id}",
                "spiffe://a/1{id}",
                "spiffe://a/{id}0",
                "{id}",
                "spiffe://a/*/{id}"
            })
    void anIdentityMustNameExactlyOneId(String text) {
        assertThatThrownBy(() -> NodeIdentity.parse(text)).hasMessageContaining("{id} once");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp256r1", "secp521r1", "Ed25519", "Ed448"})
    void theJdkProviderAcceptsEveryKindOfUserKey(String keyType) throws Exception {
        CertifiedKey user = svid("spiffe://example.org/alice", keyType);

        assertThat(connect(ordinaryNode(TlsProvider.JDK), ca, user, false).certificate())
                .isEqualTo(user.certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFilesAsWindowsSavesThem(String charset) throws Exception {
        CertifiedKey key = CA.issueUser("alice");
        Path pem = directory.resolve("windows.pem");
        Files.writeString(
                pem, "\uFEFF" + (key.keyPem() + key.certificatePem()).replace("\n", "\r\n"), Charset.forName(charset));
        Path password =
                Files.writeString(directory.resolve("password"), "\uFEFFs\u00e9cret\r\n", Charset.forName(charset));

        assertThat(KeyMaterial.load(pem, pem, new StorePasswords(null, null, null))
                        .chain())
                .isEqualTo(key.chain());
        assertThat(Pem.text(password)).isEqualTo("s\u00e9cret\r\n");
    }

    @Test
    void aListenerPresentsItsOwnCertificateAndKnowsNoNodes() throws Exception {
        NodeTls node = ordinaryNode(TlsProvider.AUTO);
        Path key = file(PUBLIC_CA.issueServer(List.of("kafka.example"), Validity.days(Validity.DEFAULT_DAYS)));
        CertifiedKey peer = CA.issueNode(2, List.of("b"));

        assertThat(connect(listener(node, key, ListenerTls.Certificates.USERS), publicCa, peer, true))
                .isEqualTo(new TlsPeer(peer.certificate(), -1));
        assertThat(connect(listener(node, key, ListenerTls.Certificates.NONE), publicCa, peer, true))
                .isEqualTo(TlsPeer.ANONYMOUS);
        assertThatThrownBy(() -> connect(node, publicCa, peer, false)).isInstanceOf(SSLException.class);
    }

    @Test
    void aListenerReloadsOnlyACertificateThatNamesItsHost() throws Exception {
        NodeTls node = ordinaryNode(TlsProvider.AUTO);
        Path key = file(PUBLIC_CA.issueServer(List.of("kafka.example"), Validity.days(Validity.DEFAULT_DAYS)));
        NodeTls listener = listener(node, key, ListenerTls.Certificates.NONE);
        CertifiedKey user = CA.issueUser("alice");

        CA.issueServer(List.of("other.example"), Validity.days(Validity.DEFAULT_DAYS))
                .write(key);
        node.reload();
        assertThat(node.reloadError()).contains("is not valid for kafka.example, which the listener public advertises");
        assertThat(connect(listener, publicCa, user, true)).isEqualTo(TlsPeer.ANONYMOUS);

        CA.issueServer(List.of("kafka.example"), Validity.days(Validity.DEFAULT_DAYS))
                .write(key);
        node.reload();
        assertThat(node.reloadError()).isEmpty();
        assertThat(connect(listener, ca, user, true)).isEqualTo(TlsPeer.ANONYMOUS);
        assertThat(node.expiries())
                .extracting(CertificateExpiry::role)
                .containsExactly("node", "node_ca", "client_ca", "listener_public");
    }
}
