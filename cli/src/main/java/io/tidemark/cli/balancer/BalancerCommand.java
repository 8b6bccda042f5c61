// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.balancer;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark balancer}. */
@Command(
        name = "balancer",
        description = "Show and configure the replica moves that the controller starts by itself.",
        footer = {"", "Examples:", "  tidemark balancer set --mode balance", "  tidemark balancer status"})
public final class BalancerCommand {
    private BalancerCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new BalancerCommand())
                .addSubcommand(new BalancerStatus(session))
                .addSubcommand(new BalancerSet(session));
    }

    /** The subcommand {@code decommission} of {@code tidemark broker}. */
    public static CommandLine decommission(Session session) {
        return new CommandLine(new BrokerDecommission(session));
    }
}
