// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.RestoreDrill;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.source.ClusterSource;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.backup.RestoreBar;
import io.tidemark.cli.backup.RestoreFailure;
import io.tidemark.cli.backup.RestoreSelection;
import io.tidemark.cli.backup.SnapshotOptions;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.RestoreDrillResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark drill restore}. */
@Command(
        name = "restore",
        description =
                "Restore the latest backup into scratch topics and groups, verify and delete them, and report the"
                        + " recovery time and recovery point. Exits with 1 if the restore fails, and with 3 if it misses an objective or leaves anything out.",
        footer = {
            "",
            "Examples:",
            "  tidemark drill restore --repo /backups",
            "  tidemark drill restore --repo /backups --max-recovery-point 1m -o json"
        })
final class DrillRestore implements Callable<Integer> {
    private static final int CLEAN_UP_SECONDS = 15;

    private final Session session;

    @Mixin
    private SnapshotOptions snapshot = new SnapshotOptions();

    @Mixin
    private RestoreSelection selection = new RestoreSelection();

    @Option(
            names = "--max-recovery-time",
            paramLabel = "DURATION",
            converter = Units.Millis.class,
            description = "Exit with 3 if the restore takes longer than this.")
    private long recoveryTimeMaxMs = Long.MAX_VALUE;

    @Option(
            names = "--max-recovery-point",
            paramLabel = "DURATION",
            converter = Units.Millis.class,
            description = "Exit with 3 if the last restorable point is older than this.")
    private long recoveryPointMaxMs = Long.MAX_VALUE;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Summary(
            List<String> topics,
            int groups,
            long records,
            long bytes,
            long recoveryTimeMs,
            String recoveryPoint,
            long recoveryPointAgeMs,
            List<String> missedObjectives,
            List<String> omissions,
            List<PlanWarnings.Entry> findings) {}

    DrillRestore(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        RestoreOptions options = selection.toOptions();
        ClientConfig config = cluster.clientConfig(RestoreSelection.CLIENT_DEFAULTS);
        try (ObjectStore store = snapshot.openStore(session.terminal());
                RestoreTarget target = RestoreTarget.connect(config)) {
            if (!snapshot.isCurrent()) {
                session.terminal()
                        .news(
                                "the result of a drill with --as-of or --at-commit is not recorded for 'tidemark doctor'");
            }
            RestoreDrill drill = new RestoreDrill(open(store, config, target), target, snapshot.isCurrent());
            Summary summary = summarize(run(drill, options), drill);
            print(summary);
            return summary.missedObjectives().isEmpty() ? PlanWarnings.exitCode(drill.findings()) : ExitCode.UNHEALTHY;
        } catch (BackupException | StoreException | TidemarkException e) {
            if (output.isJson()) {
                session.terminal().json(RestoreFailure.of(e));
            }
            throw e;
        }
    }

    /** A repository that cannot be opened fails the drill of every topic whose recorded backup is in it. */
    private Repository open(ObjectStore store, ClientConfig config, RestoreTarget target) {
        try {
            return snapshot.open(store);
        } catch (BackupException | StoreException e) {
            if (snapshot.isCurrent()) {
                try (BackupSource source = new ClusterSource(config)) {
                    target.report(source.reported(store.location()).keySet().stream()
                            .map(id -> BackupStatus.newBuilder()
                                    .setTopicId(TopicIds.bytes(id))
                                    .setDrill(RestoreDrillResult.getDefaultInstance())
                                    .build())
                            .toList());
                } catch (TidemarkException failure) {
                    session.terminal()
                            .warn("the result was not recorded for 'tidemark doctor': " + failure.getMessage());
                }
            }
            throw e;
        }
    }

    /** Ctrl-C and SIGTERM interrupt the drill, and give it time to delete its scratch topics. */
    private RestoreDrill.Report run(RestoreDrill drill, RestoreOptions options) {
        Thread worker = Thread.currentThread();
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            if (!finished.isDone()) {
                                worker.interrupt();
                                finished.completeOnTimeout(false, CLEAN_UP_SECONDS, TimeUnit.SECONDS)
                                        .join();
                            }
                        },
                        "drill-clean-up"));
        try (RestoreBar bar = new RestoreBar(session.terminal())) {
            return drill.run(options, bar);
        } finally {
            drill.warnings().forEach(session.terminal()::warn);
            finished.complete(true);
        }
    }

    private Summary summarize(RestoreDrill.Report report, RestoreDrill drill) {
        List<String> missed = new ArrayList<>();
        if (report.recoveryTimeMs() > recoveryTimeMaxMs) {
            missed.add("the recovery time exceeds " + recoveryTimeMaxMs + " ms");
        }
        if (report.recoveryPointAgeMs() > recoveryPointMaxMs) {
            missed.add("the recovery point is older than " + recoveryPointMaxMs + " ms");
        }
        RestorePlan plan = report.result().plan();
        return new Summary(
                plan.pending().stream().map(TopicPlan::sourceName).toList(),
                plan.groups().size(),
                report.result().records(),
                report.result().bytes(),
                report.recoveryTimeMs(),
                BackupText.time(plan.timeMs()),
                report.recoveryPointAgeMs(),
                missed,
                drill.omissions(),
                PlanWarnings.entries(drill.findings()));
    }

    private void print(Summary summary) {
        Terminal terminal = session.terminal();
        if (output.isJson()) {
            terminal.json(summary);
            return;
        }
        terminal.line("Topics:          " + String.join(", ", summary.topics()));
        terminal.line("Groups:          " + summary.groups());
        terminal.line("Records:         " + summary.records() + " (" + BackupText.size(summary.bytes())
                + "); all hashes match");
        terminal.line(String.format(Locale.ROOT, "Recovery time:   %.1f s", summary.recoveryTimeMs() / 1e3));
        terminal.line(String.format(
                Locale.ROOT,
                "Recovery point:  %s (%.1f s before the drill)",
                summary.recoveryPoint(),
                summary.recoveryPointAgeMs() / 1e3));
        summary.missedObjectives().forEach(missed -> terminal.line("Missed:          " + missed));
        summary.omissions().forEach(omission -> terminal.line("Incomplete:      " + omission));
    }
}
