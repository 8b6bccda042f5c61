// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.health;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.DoctorReport;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.diagnostics.Severity;
import io.tidemark.diagnostics.TopicSafety;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark doctor}: what failures each topic survives, and what would make it safer. */
@Command(
        name = "doctor",
        description =
                "Check topics, backups, producers, the quorum, and the brokers' clocks and disks, and report which failures they"
                        + " tolerate. Exits with 3 if there is an error, such as no backup at all; warnings alone exit with 0.",
        footer = {"", "Examples:", "  tidemark doctor", "  tidemark doctor orders -o json"})
public final class DoctorCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..*",
            description = "Topics to explain in detail. Default: an overview of all.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--backup-max-age",
            paramLabel = "DURATION",
            converter = Units.Millis.class,
            description = "Warn about topics whose last recorded backup is older than this. Default: 26h.")
    private long backupMaxAgeMs = Diagnostics.BACKUP_MAX_AGE.toMillis();

    @Option(
            names = "--all",
            description = "List every finding and topic instead of summarizing repeated ones. JSON is always complete.")
    private boolean all;

    @Option(
            names = "--allow-no-backup",
            description =
                    "Do not count it as an error that no topic has a recent backup, or that a continuous one has stopped.")
    private boolean allowsNoBackup;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The command in a session. */
    public DoctorCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        DoctorReport report;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            report = new Diagnostics(admin).report(names, Duration.ofMillis(backupMaxAgeMs));
        }
        List<Finding> findings = report.findings().stream()
                .filter(finding -> !allowsNoBackup || finding.code() != FindingCode.CLUSTER_NOT_BACKED_UP)
                .toList();
        if (output.isJson()) {
            session.terminal().json(new Report(Findings.entries(findings), report.stale(), report.topics()));
        } else {
            DoctorText text = new DoctorText(
                    session.terminal(),
                    new DoctorReport(report.timeMs(), report.stale(), findings, report.topics()),
                    all);
            text.printFindings();
            if (names.isEmpty()) {
                text.printOverview();
            } else {
                text.printDetails();
            }
        }
        boolean hasError = findings.stream().anyMatch(finding -> finding.severity() == Severity.ERROR);
        return hasError ? ExitCode.UNHEALTHY : ExitCode.OK;
    }

    record Report(List<Findings.Entry> findings, boolean stale, List<TopicSafety> topics) {}
}
