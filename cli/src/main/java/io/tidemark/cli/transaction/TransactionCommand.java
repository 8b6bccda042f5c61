// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.transaction;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark transaction}: the commands on transactions. */
@Command(
        name = "transaction",
        description = "List, describe and abort transactions.",
        footer = {
            "",
            "Examples:",
            "  tidemark transaction list --older-than 5m",
            "  tidemark transaction describe billing-1",
            "  tidemark transaction abort billing-1 --yes"
        })
public final class TransactionCommand {
    private TransactionCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new TransactionCommand())
                .addSubcommand(new TransactionList(session))
                .addSubcommand(new TransactionDescribe(session))
                .addSubcommand(new TransactionAbort(session));
    }
}
