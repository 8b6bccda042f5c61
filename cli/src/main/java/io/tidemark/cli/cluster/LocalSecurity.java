// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The certificates of a secured local cluster, and the administrator's settings for each kind of client. */
record LocalSecurity(ClusterLayout layout) {
    /** Absolute paths, as {@code cluster status} reports them. */
    record Locations(String certificates, String ca, String clientConfig, String kafkaConfig, String kcatConfig) {}

    private CertificateDirectory certificates() {
        return new CertificateDirectory(layout.directory().resolve("certs"));
    }

    Locations locations() {
        return new Locations(
                certificates().path().toString(),
                certificates().nodeCa().toString(),
                layout.directory().resolve("client.properties").toString(),
                layout.directory().resolve("kafka.properties").toString(),
                layout.directory().resolve("kcat.conf").toString());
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
        Locations files = locations();
        Map<String, String> client = certificates().clientSettings(CertificateDirectory.ADMIN);
        Map<String, String> kafka = certificates().kafkaSettings(CertificateDirectory.ADMIN);
        Map<String, String> kcat = new TreeMap<>(client);
        client.put("bootstrap.servers", layout.bootstrap());
        String kafkaBootstrap = layout.kafkaBootstrap();
        if (kafkaBootstrap != null) {
            kafka.put("bootstrap.servers", kafkaBootstrap);
            kcat.put("bootstrap.servers", kafkaBootstrap);
        }
        PrivateFiles.write(Path.of(files.clientConfig), PropertiesText.of(client));
        PrivateFiles.write(Path.of(files.kafkaConfig), PropertiesText.of(kafka));
        // kcat's format has no escapes.
        PrivateFiles.write(
                Path.of(files.kcatConfig),
                kcat.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue() + "\n")
                        .collect(Collectors.joining()));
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
