// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.quorum;

import io.tidemark.cli.server.ConfigOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.engine.broker.OfflineVoter;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.metadata.ratis.QuorumRebuild;
import io.tidemark.warning.Names;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "recover",
        description = "Rebuild the quorum from one stopped voter after a majority of the voters is permanently lost."
                + " Metadata and records can be lost. Without --yes, prints the plan and changes nothing.",
        footer = {
            "",
            "Stop all nodes, then run on one survivor only:",
            "  tidemark quorum recover --config node.properties --yes"
        })
final class QuorumRecover implements Callable<Integer> {
    private static final int NAMES_SHOWN_MAX = 20;
    private static final List<String> RISKS = List.of(
            "Metadata changes after the last entry: topics, partitions, settings, reassignments and deletions.",
            "Records of topics, partitions and replicas added after it. Brokers keep those logs as *.stray.",
            "Acknowledged records and group offsets that only the lost nodes had.");

    private final Session session;

    @Option(
            names = "--surviving",
            paramLabel = "ID",
            split = ",",
            description =
                    "Other voters that still have their disks. Partitions wait for their logs before electing a leader.")
    private Set<Integer> surviving = new TreeSet<>();

    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    QuorumRecover(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        boolean commit = consent.isConfirmed();
        QuorumRebuild.Plan plan;
        try {
            plan = OfflineVoter.recoverQuorum(config.load(), surviving, commit);
        } catch (StartupException e) {
            throw CommandException.failed("cannot recover the quorum: " + e.getMessage());
        }
        if (output.isJson()) {
            session.terminal().json(new Report(commit, plan, RISKS));
        } else {
            print(plan);
        }
        if (consent.isGiven(session.terminal(), "make node " + plan.nodeId() + " the only voter")) {
            session.terminal()
                    .news("Recovered. Start node " + plan.nodeId() + " and restart every broker. Then start each"
                            + " replacement voter and run 'tidemark quorum add HOST:PORT' for it.");
        }
        return ExitCode.OK;
    }

    private void print(QuorumRebuild.Plan plan) {
        Terminal terminal = session.terminal();
        terminal.line("Only voter after recovery: " + plan.nodeId());
        terminal.line("Removed voters: " + names(plan.removedVoters()));
        terminal.line("Last metadata entry: index " + plan.lastIndex() + " at " + plan.lastEntryTime());
        terminal.line("Topics kept: " + names(plan.topics()));
        terminal.line("Brokers that partition elections wait for: " + names(plan.awaitedBrokers()));
        terminal.line(
                "Partitions that stay offline (no surviving in-sync replica): " + names(plan.offlinePartitions()));
        terminal.line("Old metadata log kept in: " + plan.previousLog());
        terminal.line("What may be lost:");
        RISKS.forEach(risk -> terminal.line("  - " + risk));
    }

    private static String names(List<?> items) {
        if (items.isEmpty()) {
            return "none";
        }
        String shown =
                items.stream().limit(NAMES_SHOWN_MAX).map(String::valueOf).collect(Collectors.joining(", "));
        int hidden = items.size() - NAMES_SHOWN_MAX;
        return hidden > 0 ? shown + Names.andMore(hidden) + " (see -o json)" : shown;
    }

    record Report(boolean recovered, QuorumRebuild.Plan plan, List<String> mayBeLost) {}
}
