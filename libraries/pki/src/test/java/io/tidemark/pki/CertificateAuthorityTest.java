// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import javax.naming.ldap.LdapName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateAuthorityTest {
    private static final CertificateAuthority CA =
            CertificateAuthority.create("test CA", Validity.days(Validity.DEFAULT_CA_DAYS));
    private static final List<String> HOSTS = List.of("Node1.example.com", "10.0.0.1", "[::1]");

    @Test
    void aNodeCertificateNamesItsHostsAndItsIdentity() throws Exception {
        CertifiedKey node = CA.issueNode(3, HOSTS);

        validate(node);
        assertThat(node.certificate().getSubjectAlternativeNames())
                .containsExactly(
                        List.of(2, "node1.example.com"),
                        List.of(7, "10.0.0.1"),
                        List.of(7, "0:0:0:0:0:0:0:1"),
                        List.of(6, "tidemark://node/3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "bob,CN=admin", "#0c0561646d696e", "\\admin", "Zoë"})
    void aUserNameIsTheWholeCommonName(String name) throws Exception {
        String subject =
                CA.issueUser(name).certificate().getSubjectX500Principal().getName();

        assertThat(new LdapName(subject).getRdns()).singleElement().satisfies(rdn -> assertThat(rdn.getValue())
                .isEqualTo(name));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "host:9092", "https://host", "a b", "a..b", "*", "10.0.0.256", "10.0.0.0/8", "0.0.0.0", "::"
            })
    void rejectsAHostThatNoClientCouldMatch(String host) {
        assertThatThrownBy(() -> CA.issueServer(List.of(host), Validity.days(Validity.DEFAULT_DAYS)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + host + "'");
    }

    @Test
    void renewalKeepsTheNamesAndReplacesTheKey() throws Exception {
        CertifiedKey expired = CA.issueNode(3, HOSTS, Validity.expired());
        assertThatThrownBy(() -> validate(expired)).hasCauseInstanceOf(CertificateExpiredException.class);
        X509Certificate old = expired.certificate();

        CertifiedKey renewed = CA.renew(old, Validity.days(1));

        validate(renewed);
        assertThat(renewed.certificate().getSubjectAlternativeNames())
                .containsExactlyElementsOf(old.getSubjectAlternativeNames());
        assertThat(renewed.certificate().getExtendedKeyUsage()).isEqualTo(old.getExtendedKeyUsage());
        assertThat(renewed.certificate().getPublicKey()).isNotEqualTo(old.getPublicKey());
    }

    @Test
    void aCertificateFromAnotherAuthorityWithTheSameNameIsNeitherValidNorRenewable() {
        CertifiedKey foreign = CertificateAuthority.create("test CA", Validity.days(Validity.DEFAULT_CA_DAYS))
                .issueUser("admin");

        assertThatThrownBy(() -> validate(foreign)).isInstanceOf(CertPathValidatorException.class);
        assertThatThrownBy(() -> CA.renew(foreign.certificate(), Validity.days(1)))
                .hasMessageContaining("cannot renew CN=admin");
    }

    @Test
    void aKeyIsPrivateEvenIfItReplacesAReadableFile(@TempDir Path directory) throws IOException {
        Path certificate = directory.resolve("alice.crt");
        Path key = directory.resolve("alice.key");
        PrivateFiles.writePublic(key, "old");
        CertifiedKey alice = CA.issueUser("alice");

        alice.write(certificate, key);

        assertThat(key).hasContent(alice.keyPem());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("alice.crt", "alice.key");
        assertThat(alice).hasToString("CN=alice");
    }

    @Test
    @Tag("full")
    void strictOpenSslAcceptsEachCertificateOnlyForItsPurpose(@TempDir Path directory) throws Exception {
        CA.writeCertificate(directory.resolve("ca.crt"));
        CA.issueNode(3, HOSTS).write(directory.resolve("node.pem"));
        CA.issueUser("alice").write(directory.resolve("alice.pem"));

        assertThat(verify(directory, "sslserver", "node.pem")).contains("node.pem: OK");
        assertThat(verify(directory, "sslclient", "node.pem")).contains("node.pem: OK");
        assertThat(verify(directory, "sslclient", "alice.pem")).contains("alice.pem: OK");
        assertThat(verify(directory, "sslserver", "alice.pem")).contains("certificate purpose");
    }

    private static String verify(Path directory, String purpose, String file) throws Exception {
        Process openssl = new ProcessBuilder(
                        "openssl",
                        "verify",
                        "-x509_strict",
                        "-auth_level",
                        "3",
                        "-CAfile",
                        "ca.crt",
                        "-purpose",
                        purpose,
                        file)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        openssl.waitFor();
        return output;
    }

    private static void validate(CertifiedKey key) throws GeneralSecurityException {
        PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(CA.certificate(), null)));
        trust.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(key.chain()), trust);
    }
}
