// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark cert}: a certificate authority for clusters that have no other. */
@Command(
        name = "cert",
        description = "Create, renew and inspect the TLS certificates of nodes and users.",
        footer = {
            "",
            "Examples:",
            "  tidemark cert init",
            "  tidemark cert node 1 --host node1.example.com,10.0.0.1",
            "  tidemark cert user admin",
            "  tidemark cert show --min-days 30",
            "  tidemark cert renew certs/node-*.pem"
        })
public final class CertCommand {
    private CertCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new CertCommand())
                .addSubcommand(new CertInit(session))
                .addSubcommand(new CertNode(session))
                .addSubcommand(new CertUser(session))
                .addSubcommand(new CertRenew(session))
                .addSubcommand(new CertShow(session));
    }
}
