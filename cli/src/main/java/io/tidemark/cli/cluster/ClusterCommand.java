// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.health.HealthCommand;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.WatchedClients;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark cluster}: a cluster on this machine, for trying things out. */
@Command(
        name = "cluster",
        description = "Run a local cluster, install one on hosts, or check the health of any cluster.",
        footer = {
            "",
            "Examples:",
            "  tidemark cluster start",
            "  tidemark cluster status -o json",
            "  tidemark cluster kill 2 && tidemark cluster restart 2",
            "  tidemark cluster stop"
        })
public final class ClusterCommand {
    private ClusterCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new ClusterCommand())
                .addSubcommand(new ClusterStart(session))
                .addSubcommand(new ClusterShow(session))
                .addSubcommand(new HealthCommand(WatchedClients.of(session)))
                .addSubcommand(new ClusterKill(session))
                .addSubcommand(new ClusterRestart(session))
                .addSubcommand(new ClusterStop(session))
                .addSubcommand(new ClusterNewId(session));
    }
}
