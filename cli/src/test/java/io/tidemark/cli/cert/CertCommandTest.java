// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.Validity;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertCommandTest {
    @TempDir
    Path directory = Path.of("");

    private CertificateDirectory files = new CertificateDirectory(directory);

    @BeforeEach
    void locateFiles() {
        files = new CertificateDirectory(directory);
    }

    @Test
    void issuesNodesAndUsersFromSeparateAuthoritiesAndRenewsThem() throws Exception {
        cert(0, "init");
        assertThat(cert(0, "node", "7", "--host", "a.example.com, 10.0.0.7").out())
                .contains("a.example.com,10.0.0.7," + NodeIdentity.uri(7), "ssl.certificate.location=" + files.node(7));
        cert(0, "user", "alice");
        X509Certificate old = read(files.node(7));

        cert(0, "renew", files.node(7), files.user("alice"));

        assertThat(read(files.node(7))).isNotEqualTo(old);
        assertThat(NodeIdentity.of(read(files.node(7)))).hasValue(7);
        read(files.node(7)).verify(read(files.nodeCa()).getPublicKey());
        read(files.user("alice")).verify(read(files.clientCa()).getPublicKey());
        assertThat(cert(0, "show", "-o", "json").out())
                .contains("\"node\"", "\"user\"", "\"ca\"")
                .doesNotContain("PRIVATE");
    }

    @Test
    void aRefusedCommandChangesNoFile() throws IOException {
        ClusterAuthorities.createLocal(directory, 1);
        X509Certificate ca = read(files.nodeCa());
        X509Certificate node = read(files.node(1));

        assertThat(cert(1, "init").err()).contains("already exists");
        assertThat(cert(1, "node", "1", "--host", "other").err()).contains("--force");
        assertThat(cert(2, "user", "../alice").err()).contains("invalid user name");
        assertThat(cert(2, "renew", files.node(1), files.nodeCa()).err()).contains("cannot renew");
        Files.write(files.nodeCaKey(), Files.readAllBytes(files.clientCaKey()));
        assertThat(cert(1, "renew", files.node(1)).err()).contains("is not the key of");

        assertThat(read(files.nodeCa())).isEqualTo(ca);
        assertThat(read(files.node(1))).isEqualTo(node);
    }

    @Test
    void anExpiredCertificateIsReportedAndRenewedUntilItsAuthorityExpires() throws IOException {
        ClusterAuthorities authorities = ClusterAuthorities.create(directory, Validity.days(10));
        authorities.clientCa().issueUser("bob", Validity.expired()).write(files.user("bob"));

        assertThat(cert(3, "show").out()).contains("expired");
        assertThat(cert(0, "renew", files.user("bob")).err()).contains("expires early");

        assertThat(read(files.user("bob")).getNotAfter())
                .isEqualTo(read(files.clientCa()).getNotAfter());
        assertThat(cert(3, "show", "--min-days", "30").out()).doesNotContain("expired");
    }

    private CommandRun cert(int exitCode, Object... arguments) {
        String[] words = Stream.concat(
                        Stream.concat(Stream.of("cert"), Stream.of(arguments)), Stream.of("--dir", directory))
                .map(String::valueOf)
                .toArray(String[]::new);
        CommandRun run = CommandRun.of(new NetworkClients(), words);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return run;
    }

    private static X509Certificate read(Path file) throws IOException {
        return Pem.certificates(file).get(0);
    }
}
