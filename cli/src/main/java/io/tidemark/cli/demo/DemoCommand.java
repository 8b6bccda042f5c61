// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TidemarkException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tidemark demo}: lose a node half-way, and prove that no record is lost. */
@Command(
        name = "demo",
        description = "Start three nodes, stream a text file through them, kill -9 the busiest leader halfway,"
                + " restart it, and verify that every acknowledged line is stored exactly once and in order."
                + " Exits with 1 otherwise. Removes its files afterwards.",
        footer = {
            "",
            "Examples:",
            "  tidemark demo",
            "  tidemark demo --scenario retract     hide bad writes while the clients run",
            "  tidemark demo --scenario backup      undo bad writes and a deletion",
            "  tidemark demo --scenario mirror      keep Kafka clients running through a lost site",
            "  tidemark demo --scenario bank        keep transactions whole through disasters",
            "  tidemark demo --scenario tier        keep more than the disks hold",
            "  tidemark demo --scenario two-sites   lose a site of one cluster, and no record",
            "  tidemark demo --input /var/log/syslog --records 100000",
            "  tidemark demo --victim controller -o json",
            "  tidemark demo --failovers 10 --median-below 1000"
        })
public final class DemoCommand implements Callable<Integer> {
    private static final int DEFAULT_PACE = 5_000;
    private static final int FEWEST_RECORDS = 1_000;
    private static final int MOST_RECORDS = 20_000_000;
    private static final int MOST_FAILOVERS = 100;
    /** Seconds that lines are kept ready for, for each of several failovers. */
    private static final int MOST_SECONDS_EACH = 60;

    private final Session session;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            description = "What to demonstrate: ${COMPLETION-CANDIDATES}. Default: replication.")
    private Scenario scenario = Scenario.replication;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "Text file to stream. Default: 42,050 lines of postal codes (GeoNames, CC BY 4.0).")
    private @Nullable Path input;

    @Option(
            names = "--records",
            paramLabel = "N",
            description = "Number of lines to write; the file is repeated if necessary. Default: the file once.")
    private @Nullable Integer recordCount;

    @Option(
            names = "--pace",
            paramLabel = "N",
            description = "Lines per second; 0 for unlimited. Default: " + DEFAULT_PACE + ".")
    private int linesPerSecond = DEFAULT_PACE;

    @Option(
            names = "--victim",
            paramLabel = "WHICH",
            description = "Node to kill: ${COMPLETION-CANDIDATES}. Default: busiest.")
    private DemoPlan.Victim victim = DemoPlan.Victim.busiest;

    @Option(
            names = "--failovers",
            paramLabel = "N",
            description = "Kill and restart a leader N times under load and print the distribution of failover"
                    + " times. Default: 1.")
    private int failoverCount = 1;

    @Option(
            names = "--median-below",
            paramLabel = "MS",
            converter = Units.Millis.class,
            description = "Exit with 1 unless the median failover time is below this. A failover lasts from the kill"
                    + " until every affected partition has acknowledged a write.")
    private @Nullable Long medianBelowMs;

    @Option(names = "--keep", description = "Keep the cluster's directory, with its logs, and print its path.")
    private boolean keepsFiles;

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The command in a session. */
    public DemoCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        DemoPlan plan = plan();
        Narrator narrator = new Narrator(session.terminal(), output.isJson());
        if (!generatesPayments() && scenario != Scenario.tier) {
            narrator.tell(
                    "input", String.format(Locale.ROOT, "%s, %,d lines to write", plan.input(), plan.recordCount()));
        }
        try (DemoCluster cluster = DemoCluster.create(plan, session, scenario == Scenario.two_sites)) {
            try {
                return switch (scenario) {
                    case replication -> run(plan, narrator, cluster);
                    case retract -> new RetractDemo(plan, session, narrator).run(cluster);
                    case backup -> new BackupDemo(plan, session, narrator, cluster).run();
                    case bank -> new BankDemo(plan, session, narrator).run(cluster);
                    case mirror -> new MirrorDemo(plan, session, narrator).run(cluster, output.isJson());
                    case tier -> new TierDemo(plan, session, narrator, cluster).run();
                    case two_sites -> new TwoSitesDemo(plan, session, narrator, cluster).run();
                };
            } catch (CommandException | TidemarkException e) {
                if (cluster.isInterrupted()) {
                    // Whatever broke, broke because the nodes were ended; that has been said.
                    return ExitCode.ERROR;
                }
                throw e;
            }
        }
    }

    private int run(DemoPlan plan, Narrator narrator, DemoCluster cluster) throws IOException {
        DemoReport report = new DemoRun(plan, session, narrator, cluster.nodes()).run();
        if (keepsFiles) {
            narrator.tell(
                    "kept",
                    cluster.directory() + ": restart it with 'tidemark cluster start --dir " + cluster.directory()
                            + "'");
        }
        if (output.isJson()) {
            session.terminal().json(report.toJson());
        } else {
            report.lines().forEach(session.terminal()::line);
        }
        if (medianBelowMs != null && !report.isMedianBelow(medianBelowMs)) {
            session.terminal().error("the median failover did not take less than " + medianBelowMs + " ms");
            return ExitCode.ERROR;
        }
        return report.isProven() ? ExitCode.OK : ExitCode.ERROR;
    }

    private boolean generatesPayments() {
        return scenario == Scenario.bank || scenario == Scenario.two_sites;
    }

    private void rejectOptionsOfOtherScenarios() {
        for (String option : List.of("--victim", "--failovers", "--median-below")) {
            if (scenario != Scenario.replication
                    && spec != null
                    && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw CommandException.usage(option + " applies only to --scenario replication");
            }
        }
        for (String option : List.of("--input", "--records", "--pace")) {
            if (generatesPayments()
                    && spec != null
                    && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw CommandException.usage(
                        option + " does not apply to --scenario " + scenario + ", which generates its payments");
            }
        }
        for (String option : List.of("--records", "--pace")) {
            if (scenario == Scenario.tier
                    && spec != null
                    && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw CommandException.usage(
                        option + " does not apply to --scenario tier, which writes a fixed amount");
            }
        }
    }

    private DemoPlan plan() throws IOException {
        rejectOptionsOfOtherScenarios();
        if (recordCount != null) {
            requireEnough(recordCount);
        }
        if (linesPerSecond < 0) {
            throw CommandException.usage("--pace must not be negative");
        }
        if (failoverCount < 1 || failoverCount > MOST_FAILOVERS) {
            throw CommandException.usage("--failovers must be 1 to " + MOST_FAILOVERS + ", not " + failoverCount);
        }
        if (failoverCount > 1 && (recordCount != null || linesPerSecond == 0)) {
            throw CommandException.usage("--failovers requires a --pace above 0 and cannot be combined with --records");
        }
        Path file = input == null ? Home.ofLauncher().file("data", "zipcodes.csv") : input;
        int lineCount = InputFile.countLines(file);
        return new DemoPlan(file, recordCount(lineCount), linesPerSecond, victim, failoverCount, keepsFiles);
    }

    private int recordCount(int lineCount) {
        if (failoverCount > 1) {
            return (int) Math.min((long) failoverCount * MOST_SECONDS_EACH * linesPerSecond, MOST_RECORDS);
        }
        return recordCount == null ? Math.min(Math.max(lineCount, FEWEST_RECORDS), MOST_RECORDS) : recordCount;
    }

    private static void requireEnough(int records) {
        if (records < FEWEST_RECORDS || records > MOST_RECORDS) {
            throw CommandException.usage("--records must be " + FEWEST_RECORDS + " to " + MOST_RECORDS
                    + ", so that every partition has some before and after the kill; it is " + records);
        }
    }
}
