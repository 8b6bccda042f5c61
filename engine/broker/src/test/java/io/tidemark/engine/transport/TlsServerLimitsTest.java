// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import io.tidemark.tls.NodeFiles;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.TlsMode;
import io.tidemark.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The memory and connection limits hold with TLS as they do without. */
@Tag("full")
class TlsServerLimitsTest extends ServerLimitsTest {
    TlsServerLimitsTest(@TempDir Path directory) throws IOException {
        super(directory);
    }

    @Override
    NodeTls loadTls(Path directory) throws IOException {
        return nodeTls(directory, 1);
    }

    static NodeTls nodeTls(Path directory, int nodeId) throws IOException {
        CertificateAuthority ca = CertificateAuthority.create("nodes", Validity.days(Validity.DEFAULT_CA_DAYS));
        NodeFiles files = new NodeFiles(
                directory.resolve("node.crt"),
                directory.resolve("node.key"),
                directory.resolve("ca.crt"),
                null,
                null,
                null,
                null);
        ca.writeCertificate(files.nodeCa());
        ca.issueNode(nodeId, List.of("127.0.0.1")).write(files.certificate(), files.key());
        return NodeTls.load(files, nodeId, Set.of(), TlsMode.REQUIRE, true, TlsOptions.DEFAULT);
    }
}
