// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.repair.Reinstatement;
import io.tidemark.repair.RepairTarget;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic reinstate}. */
@Command(
        name = "reinstate",
        description = "Undo a retraction: make its records visible again.",
        footer = {"", "Example:", "  tidemark topic reinstate 5f0c9a41d2e7"})
public final class TopicReinstate implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "ID", description = "The retraction, as 'tidemark topic retractions' lists it.")
    private String id = "";

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description =
                    "Only in this topic; may be repeated. Default: all its topics, unless one is a copy of another.")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The command in a session. */
    public TopicReinstate(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (RepairTarget target = session.repairTarget(cluster.clientConfig(Map.of()))) {
            print(Reinstatement.run(target, id, topics));
        }
        return ExitCode.OK;
    }

    private void print(Reinstatement result) {
        Terminal terminal = session.terminal();
        if (output.isJson()) {
            terminal.json(result);
            return;
        }
        terminal.line("Retraction " + id
                + (result.alreadyReinstated() ? " was already reinstated, and" : " is reinstated, and")
                + " hides nothing in " + Names.brief(result.topics()) + ".");
        if (!result.stillHiddenBy().isEmpty()) {
            terminal.line("Retraction " + Names.brief(result.stillHiddenBy())
                    + " overlaps it, and still hides any records that both selected.");
        }
        terminal.line("Consumers that have passed the records do not go back"
                + (result.groupsPast().isEmpty()
                        ? "."
                        : "; to deliver them to " + Printable.inline(Names.brief(result.groupsPast()))
                                + ", use 'tidemark group reset'."));
    }
}
