// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark tier}: the commands on tiered storage. */
@Command(
        name = "tier",
        description = "Check the objects of tiered topics, read those of another cluster, and change the store.",
        footer = {
            "",
            "Examples:",
            "  tidemark tier verify orders",
            "  tidemark tier list",
            "  tidemark tier mount orders"
        })
public final class TierCommand {
    private TierCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        CommandLine tier = new CommandLine(new TierCommand());
        tier.addSubcommand(new TierVerify(session));
        tier.addSubcommand(new TierList(session));
        tier.addSubcommand(new TierMount(session));
        tier.addSubcommand(new TierInit(session));
        return tier;
    }
}
