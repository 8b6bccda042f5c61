// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.ClusterAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The certificates of a secured local cluster, and the administrator's settings for each kind of client. */
record LocalSecurity(ClusterLayout layout) {
    /** Absolute paths, as {@code cluster status} reports them. */
    record Locations(String certificates, String ca, String clientConfig, String kafkaConfig, String kcatConfig) {}

    private AdminFiles admin() {
        return new AdminFiles(layout.directory());
    }

    private CertificateDirectory certificates() {
        return admin().certificates();
    }

    Locations locations() {
        return new Locations(
                certificates().path().toString(),
                certificates().nodeCa().toString(),
                admin().client().toString(),
                admin().kafka().toString(),
                admin().kcat().toString());
    }

    /** Fails if creating the cluster would overwrite the user's keys or credentials. */
    void requireUnused() {
        Locations files = locations();
        for (String file : List.of(files.certificates, files.clientConfig, files.kafkaConfig, files.kcatConfig)) {
            if (Files.exists(Path.of(file))) {
                throw CommandException.failed("cannot create a secured cluster: " + file
                        + " already exists; move it away or use another --dir");
            }
        }
    }

    String nodeProperties(LocalNode node) {
        return PropertiesText.of(certificates().nodeSettings(node.nodeId()));
    }

    /** Writes the certificates and client settings. */
    void create() throws IOException {
        ClusterAuthorities.createLocal(certificates().path(), layout.nodes().size());
        admin().write(layout.bootstrap(), layout.kafkaBootstrap(), false);
    }

    void print(Terminal terminal) {
        Locations files = locations();
        terminal.line("Secured with TLS and ACLs; the certificates are in " + files.certificates);
        terminal.line("Commands that find the cluster by its directory run as the super user 'admin'. So do:");
        terminal.line("  tidemark COMMAND --client-config-file " + files.clientConfig);
        terminal.line("  kafka-topics.sh --command-config " + files.kafkaConfig);
        terminal.line("  kcat -F " + files.kcatConfig);
    }
}
