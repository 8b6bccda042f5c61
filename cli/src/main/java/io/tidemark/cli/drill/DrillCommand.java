// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark drill}: the commands that rehearse a recovery. */
@Command(name = "drill", description = "Rehearse a recovery and measure its recovery time and recovery point.")
public final class DrillCommand {
    private DrillCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new DrillCommand())
                .addSubcommand(new DrillLeaderLoss(session))
                .addSubcommand(new DrillRestore(session))
                .addSubcommand(new DrillFailover(session));
    }
}
