// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark mirror}: the commands on mirror links. */
@Command(
        name = "mirror",
        description =
                "Copy topics and group offsets from another cluster, and switch between the two. Run these commands against the target cluster.",
        footer = {
            "",
            "Examples:",
            "  tidemark mirror create dr --source east-1:9092,east-2:9092",
            "  tidemark mirror describe dr",
            "  tidemark mirror failover dr          print the plan",
            "  tidemark mirror failover dr --yes"
        })
public final class MirrorCommand {
    private MirrorCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new MirrorCommand())
                .addSubcommand(new MirrorCreate(session))
                .addSubcommand(new MirrorList(session))
                .addSubcommand(new MirrorDescribe(session))
                .addSubcommand(new LinkEdits.Alter(session))
                .addSubcommand(new LinkEdits.Pause(session))
                .addSubcommand(new LinkEdits.Resume(session))
                .addSubcommand(new LinkEdits.Split(session))
                .addSubcommand(new LinkEdits.Delete(session))
                .addSubcommand(new Switches.Switchover(session))
                .addSubcommand(new Switches.Abort(session))
                .addSubcommand(new Switches.Failover(session))
                .addSubcommand(new Switches.Failback(session))
                .addSubcommand(new Switches.Resync(session))
                .addSubcommand(new MirrorUnfence(session));
    }
}
