// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark group}: the commands on groups. */
@Command(
        name = "group",
        description = "List, describe, configure, reset and delete consumer groups and share groups.",
        footer = {
            "",
            "Examples:",
            "  tidemark group describe billing",
            "  tidemark group reset billing --topic orders --to earliest          preview",
            "  tidemark group reset billing --topic orders --to earliest --yes"
        })
public final class GroupCommand {
    private GroupCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new GroupCommand())
                .addSubcommand(new GroupList(session))
                .addSubcommand(new GroupDescribe(session))
                .addSubcommand(new GroupConfigList(session))
                .addSubcommand(new GroupAlter(session))
                .addSubcommand(new GroupReset(session))
                .addSubcommand(new GroupDelete(session));
    }
}
