// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.cli.terminal.Session;
import io.tidemark.pki.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "node", description = "Issue a node's key and certificate as node-ID.pem, and print its settings.")
final class CertNode extends CertSubcommand {
    @Parameters(paramLabel = "ID", description = "The node.id.")
    private int nodeId;

    @Option(
            names = "--host",
            required = true,
            split = ",",
            paramLabel = "HOST",
            description = "Every DNS name and IP address by which clients and other nodes reach the node.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--force", description = "Replace an existing file.")
    private boolean force;

    @Mixin
    private Issuer issuer = new Issuer();

    CertNode(Session session) {
        super(session);
    }

    @Override
    int run(CertificateDirectory files) throws IOException {
        Path file = files.node(nodeId);
        requireNew(file, force);
        List<String> names = hosts.stream().map(String::strip).toList();
        issuer.issue(
                        files.nodeCa(),
                        files.nodeCaKey(),
                        terminal,
                        (ca, validity) -> ca.issueNode(nodeId, names, validity))
                .write(file);
        print(List.of(file));
        advise("Settings for node " + nodeId
                + " of a secured cluster; copy the three files to it and adjust the paths:");
        PropertiesText.of(files.nodeSettings(nodeId)).lines().forEach(line -> advise("  " + line));
        return ExitCode.OK;
    }
}
