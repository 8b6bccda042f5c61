// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.GracefulStop;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.engine.transport.http.HttpEndpoint;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "run",
        description =
                "Back up records, topic configs and group offsets, continuing from the previous run. Creates the repository on first use,"
                        + " encrypted if a passphrase is given. Exits with 3 if it left anything out, such as records that were deleted unread.",
        footer = {
            "",
            "Examples:",
            "  tidemark backup run --repo /mnt/backup",
            "  tidemark backup run --repo s3://bucket/prod --topic 'orders.*' --follow"
        })
final class BackupRun implements Callable<Integer> {
    /** For each code and severity, so that a continuous backup does not collect them without end. */
    private static final int FINDINGS_MAX = 50;

    record Report(@Json.Inline BackupProgress progress, List<PlanWarnings.Entry> findings) {}

    private final Session session;
    private final BackupReadiness readiness = new BackupReadiness();
    private final List<PlanWarning> findings = new ArrayList<>();

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Mixin
    private TopicFilter topics = new TopicFilter();

    @Option(names = "--follow", description = "Keep backing up until stopped.")
    private boolean follow;

    @Option(names = "--compression", paramLabel = "CODEC", description = "zstd, lz4 or none. Default: zstd.")
    private ChunkCompression compression = ChunkCompression.ZSTD;

    @Option(
            names = "--rate-limit",
            paramLabel = "RATE",
            converter = Units.ByteRate.class,
            description = "Limit on reading from the cluster, such as 50MB/s. Default: none.")
    private long bytesPerSecond;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Time between commits to the repository. Default: 5s.")
    private long intervalMs = 5_000;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Fail after this long without progress; with --follow, only warn. Default: 60s.")
    private @Nullable Long timeoutMs;

    @Option(
            names = "--transaction-wait",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description =
                    "How long a single run waits for open transactions before --timeout begins. Default: 1h, or 0 if --timeout is given.")
    private @Nullable Long transactionWaitMs;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "Serve Prometheus metrics at /metrics on this address.")
    private @Nullable String metricsAddress;

    @Option(names = "--take-over", description = "Replace a backup that is running on this repository.")
    private boolean takeOver;

    @Option(
            names = "--single-writer",
            description = "Accept a store without conditional writes. Only one backup or prune may then run at a time.")
    private boolean singleWriter;

    @Option(names = "--no-create", description = "Fail if the location is empty, even on its first use.")
    private boolean noCreate;

    @Option(
            names = "--start-again",
            description = "Create a new repository in a location that this cluster has used and that is empty now.")
    private boolean startsAgain;

    @Option(
            names = "--allow-rollback",
            description =
                    "Record as deleted the topics, users, ACLs and quotas that the cluster has lost by starting from older data.")
    private boolean allowsRollback;

    @Option(
            names = "--allow-hidden-groups",
            description = "Accept that ACLs keep group offsets or configs out of the backup.")
    private boolean allowsHiddenGroups;

    @Option(
            names = "--include-users",
            description =
                    "Also back up the password verifiers of all users but the administrators. Needs an encrypted repository.")
    private boolean includesUsers;

    @Option(names = "--include-quotas", description = "Also back up the quotas.")
    private boolean includesQuotas;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    BackupRun(Session session) {
        this.session = session;
    }

    @Override
    @SuppressWarnings("try") // The hook and the endpoint work by being open.
    public Integer call() {
        try (ProgressBar bar = new ProgressBar(session.terminal());
                ObjectStore store = repository.openStore();
                Backup backup = Backup.create(cluster.clientConfig(Map.of()), store, options(bar));
                HttpEndpoint metrics =
                        metricsAddress == null ? null : BackupMetrics.serve(metricsAddress, backup::status, readiness);
                GracefulStop hook = new GracefulStop(backup::stop)) {
            if (metrics != null && follow) {
                readiness.probe(store, repository.passphrase(), session.terminal());
            }
            BackupProgress result = follow ? backup.follow() : backup.runOnce();
            session.terminal().clearProgress();
            print(result);
            return PlanWarnings.exitCode(findings);
        }
    }

    private BackupOptions options(ProgressBar bar) {
        try {
            return BackupOptions.defaults()
                    .withAnyTopicOf(topics.patterns())
                    .withHiddenGroups(allowsHiddenGroups)
                    .withUsers(includesUsers)
                    .withQuotas(includesQuotas)
                    .withPassphrase(repository.passphrase())
                    .withCompression(compression)
                    .withRateLimit(bytesPerSecond)
                    .withInterval(Duration.ofMillis(intervalMs))
                    .withTimeout(Duration.ofMillis(timeoutMs == null ? 60_000 : timeoutMs))
                    .withTransactionWait(transactionWait())
                    .withTakeOver(takeOver)
                    .withSingleWriter(singleWriter)
                    .withCreate(!noCreate)
                    .withStartAgain(startsAgain)
                    .withRollback(allowsRollback)
                    .withListener(new Display(bar));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    private void print(BackupProgress result) {
        if (output.isJson()) {
            session.terminal().json(new Report(result, PlanWarnings.entries(Warnings.sorted(findings))));
            return;
        }
        session.terminal()
                .line("Backed up " + BackupText.count(result.records(), "new record") + " from "
                        + BackupText.count(result.partitions(), "partition") + ": "
                        + BackupText.size(result.readBytes()) + " read, " + BackupText.size(result.storedBytes())
                        + " stored.");
        session.terminal().line(restorable(result));
    }

    private static String restorable(BackupProgress progress) {
        return progress.lastRestorableMs() < 0
                ? "There is no restorable point yet."
                : "Restorable up to " + BackupText.time(progress.lastRestorableMs()) + ".";
    }

    private final class Display implements BackupListener {
        private final ProgressBar bar;
        private boolean announced;

        Display(ProgressBar bar) {
            this.bar = bar;
        }

        @Override
        public void onCreated(String location) {
            session.terminal().news("Created a new repository at " + location + ".");
        }

        @Override
        public void onProgress(BackupProgress progress) {
            if (follow && !announced) {
                announced = true;
                session.terminal()
                        .news("Backing up " + BackupText.count(progress.partitions(), "partition")
                                + " continuously. Press Ctrl-C to stop.");
            }
            if (follow && progress.lagOffsets() == 0) {
                session.terminal()
                        .progress(restorable(progress) + " " + BackupText.size(progress.storedBytes()) + " stored.");
            } else {
                bar.show(progress.records(), progress.records() + progress.lagOffsets(), progress.readBytes());
            }
        }

        @Override
        public void onFinding(PlanWarning finding) {
            long alike = findings.stream()
                    .filter(kept ->
                            kept.getCode().equals(finding.getCode()) && kept.getSeverity() == finding.getSeverity())
                    .count();
            if (alike < FINDINGS_MAX) {
                findings.add(finding);
            }
            BackupListener.super.onFinding(finding);
        }

        @Override
        public void onExclusion(String message) {
            session.terminal().news(message);
        }

        @Override
        public void onWarning(String message) {
            session.terminal().warn(message);
        }
    }

    /** A script that sets only a timeout relies on that bound. */
    private Duration transactionWait() {
        if (transactionWaitMs != null) {
            return Duration.ofMillis(transactionWaitMs);
        }
        return timeoutMs == null ? Duration.ofHours(1) : Duration.ZERO;
    }
}
