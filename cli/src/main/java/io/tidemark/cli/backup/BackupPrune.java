// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.terminal.TimeArgument;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.repair.ErasureReports;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.RestoreDrillResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "prune",
        description =
                "Give up old points in time and delete the data that only they need. Keeps the last restorable point."
                        + " Needs no cluster without --record, and may run while a backup does. Exits with 3 if the store refuses a deletion or keeps earlier versions, or a pack is unreadable.",
        footer = {"", "Example:", "  tidemark backup prune --repo /mnt/backup --keep 30d --yes"})
final class BackupPrune implements Callable<Integer> {

    private final Session session;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @ArgGroup(multiplicity = "1")
    private Cutoff cutoff = new Cutoff();

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            description =
                    "Delete only objects that were pruned at least this long ago, so that running restores can finish. Default: 12h.")
    private String grace = "12h";

    @Option(
            names = "--allow-versions",
            description = "Accept that a versioned bucket keeps deleted objects until its lifecycle rule expires them.")
    private boolean allowsVersions;

    @Option(
            names = "--no-merge",
            description = "Do not merge small packs, as on a store that cannot delete the old ones.")
    private boolean noMerge;

    @Option(
            names = "--record",
            description =
                    "Record the result in the backed-up cluster, for the alert on overdue prunes and to confirm erasures. Exits with 3 if that fails.")
    private boolean records;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    static final class Cutoff {
        @Option(
                names = "--keep",
                paramLabel = "DURATION",
                description = "Keep this much history before the last backup restorable, such as 30d.")
        private @Nullable String keep;

        @Option(names = "--before", paramLabel = "TIME", description = "Give up the points in time before this one.")
        private String before = "";
    }

    BackupPrune(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ToLongFunction<Catalog> cutoffMs = cutoffMs();
        Duration gracePeriod = Duration.ofMillis(Units.historyMs("--grace", grace));
        try (ObjectStore store = repository.openStore(session.terminal())) {
            Repository opened = Repository.open(store, repository.passphrase());
            long beforeMs = cutoffMs.applyAsLong(opened.catalog());
            if (!consent.isConfirmed()) {
                Prune.Plan plan = Prune.plan(opened, beforeMs);
                if (!consent.isGiven(session.terminal(), "prune " + describe(plan)) && output.isJson()) {
                    session.terminal().json(Map.of("plan", plan));
                }
                return ExitCode.OK;
            }
            long startMs = MonotonicClock.nowMs();
            Prune.Outcome outcome = Prune.run(opened, beforeMs, gracePeriod, !noMerge, Prune.Selector.NONE);
            Prune.Result result = outcome.result();
            print(result, session.terminal());
            boolean complete = result.refusedObjects() == 0
                    && result.unreadablePacks() == 0
                    && (allowsVersions || result.versionedBytes() == 0);
            boolean recorded = !records || record(opened, outcome, complete, MonotonicClock.nowMs() - startMs);
            return complete && recorded ? ExitCode.OK : ExitCode.UNHEALTHY;
        }
    }

    /** Returns whether the cluster has stored the result. An older one would drop it silently. */
    private boolean record(Repository pruned, Prune.Outcome outcome, boolean complete, long durationMs) {
        Set<ByteString> held = pruned.catalog().topics().stream()
                .map(topic -> TopicIds.bytes(topic.id()))
                .collect(Collectors.toSet());
        RestoreDrillResult result = RestoreDrillResult.newBuilder()
                .setPassed(complete)
                .setRecoveryTimeMs(durationMs)
                .build();
        String problem;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            List<BackupStatus> statuses = admin.listTopics().stream()
                    .filter(topic -> held.contains(topic.getTopicId()))
                    .map(topic -> BackupStatus.newBuilder()
                            .setTopicId(topic.getTopicId())
                            .setPrune(result)
                            .build())
                    .toList();
            if (statuses.isEmpty()) {
                problem = "the cluster has none of the repository's topics; check its address and this user's ACLs";
            } else {
                admin.recordBackups(statuses);
                ErasureReports.confirm(admin, pruned, outcome);
                return true;
            }
        } catch (TidemarkException e) {
            problem = String.valueOf(e.getMessage());
        }
        session.terminal().warn("The prune was not recorded: " + problem);
        return false;
    }

    /** The repository's times are the cluster's, so a local clock that is ahead must not shorten the history. */
    private static long nowMs(Catalog catalog) {
        return Math.max(0, Math.min(System.currentTimeMillis(), catalog.listedMs()));
    }

    private ToLongFunction<Catalog> cutoffMs() {
        if (cutoff.keep != null) {
            long keepMs = Units.historyMs("--keep", cutoff.keep);
            return catalog -> nowMs(catalog) - keepMs;
        }
        try {
            String before = Objects.requireNonNull(cutoff.before);
            long unused = TimeArgument.parse(before, 0);
            return catalog -> TimeArgument.parse(before, nowMs(catalog));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--before: " + e.getMessage());
        }
    }

    private static String describe(Prune.Plan plan) {
        if (plan.cutoffMs() == 0) {
            return "no history, since nothing before the cutoff is restorable for all topics";
        }
        return "the history before " + BackupText.time(plan.cutoffMs()) + " (" + BackupText.size(plan.freedBytes())
                + ")"
                + (plan.removedTopics().isEmpty()
                        ? ""
                        : ", including all data of the deleted topics " + String.join(", ", plan.removedTopics()));
    }

    private void print(Prune.Result result, Terminal terminal) {
        if (result.refusedObjects() > 0) {
            terminal.warn("The store refused to delete " + BackupText.count(result.refusedObjects(), "object")
                    + " because of an object lock or a missing permission. The next prune tries again.");
        }
        if (result.unreadablePacks() > 0) {
            terminal.warn("Failed to rewrite " + BackupText.count(result.unreadablePacks(), "missing or corrupt pack")
                    + ". Run 'tidemark backup verify'.");
        }
        if (result.versionedBytes() > 0 && !allowsVersions) {
            terminal.warn("No space was freed: the bucket keeps the deleted objects as earlier versions."
                    + " Add a lifecycle rule that expires noncurrent versions, then pass --allow-versions.");
        }
        if (output.isJson()) {
            terminal.json(result);
            return;
        }
        terminal.line("Pruned " + describe(result.plan()) + ".");
        terminal.line("Deleted " + BackupText.count(result.deletedObjects(), "object") + " ("
                + BackupText.size(result.deletedBytes())
                + (result.versionedBytes() > 0 ? "), which remain as earlier versions." : ")."));
        if (result.waitingBytes() > 0) {
            terminal.line(BackupText.size(result.waitingBytes())
                    + " are kept for running restores; a prune after the grace period of " + grace + " deletes them.");
        }
    }
}
