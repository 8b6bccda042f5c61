// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreResult;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.RestoreOptions.TimeBasis;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.TimeArgument;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark backup restore}. */
@Command(
        name = "restore",
        description =
                "Restore topics at their original offsets, with their groups' offsets, and verify them. Prints only the"
                        + " plan unless --yes is given. Repeat an interrupted command to resume it. Exits with 3 if it left anything out, or if transactions may be restored in part.",
        footer = {
            "",
            "Examples:",
            "  tidemark backup restore --repo /backups --yes",
            "  tidemark backup restore --repo /backups --topic orders --replace \\",
            "      --to-time 2026-01-31T11:59:59.999Z --yes"
        })
final class BackupRestore implements Callable<Integer> {
    private static final Pattern RENAME = Pattern.compile("([^=]+)=(.*)");
    private static final Pattern END_OFFSET = Pattern.compile("([^=:]+)[:-](\\d{1,9})=(\\d{1,18})");
    /** Shorter numbers are probably seconds or dates. */
    private final Session session;

    @Mixin
    private SnapshotOptions snapshot = new SnapshotOptions();

    @Mixin
    private RestoreSelection selection = new RestoreSelection();

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Restore up to and including this millisecond: ISO 8601 (UTC without an offset), epoch"
                    + " milliseconds, or a time ago such as -1h. Default: the last restorable point.")
    private @Nullable String toTime;

    @Option(
            names = "--by",
            paramLabel = "BASIS",
            description = "arrival-time restores what the cluster had at TIME; record-time filters by the producers'"
                    + " timestamps. Default: arrival-time.")
    private String by = "arrival-time";

    @Option(
            names = "--to-offset",
            paramLabel = "TOPIC:PARTITION=END",
            description = "Leave out a partition's records from offset END on; may be repeated.")
    private List<String> endOffsets = new ArrayList<>();

    @Option(
            names = "--rename",
            paramLabel = "OLD=NEW",
            description = "Restore a topic under another name; may be repeated.")
    private List<String> renames = new ArrayList<>();

    @Option(
            names = "--replace",
            description = "Rename an existing topic aside, read-only, once its replacement is verified.")
    private boolean replaces;

    @Option(
            names = "--again",
            description =
                    "With --replace, also replace a topic that the same restore has finished and that was written since.")
    private boolean again;

    @Option(names = "--allow-gaps", description = "Restore what the backup has, even if records are missing.")
    private boolean allowsGaps;

    @Option(names = "--force", description = "Allow --by record-time on compacted topics.")
    private boolean forced;

    @Option(
            names = "--release-hold",
            description = "Start retention and compaction after the restore; they may delete old records at once.")
    private boolean releasesHold;

    @Option(
            names = "--from-tier",
            description =
                    "Take over the objects that a lost cluster left in this cluster's tiered storage, and copy only the"
                            + " later records. The old cluster must never run again.")
    private boolean fromTier;

    @Option(
            names = "--old-cluster-stopped",
            description =
                    "With --from-tier, confirm that the old cluster is gone permanently, even if an unidentified server has its address. Otherwise its objects are not deleted.")
    private boolean oldClusterStopped;

    @Mixin
    private RestoreStepOptions common = new RestoreStepOptions();

    BackupRestore(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        RestoreOptions options = options();
        ClientConfig config = common.clientConfig();
        try (ObjectStore store = snapshot.openStore(session.terminal());
                RestoreTarget target = RestoreTarget.connect(config)) {
            Repository repository = snapshot.open(store);
            Restore restore = Restore.prepare(repository, target, options);
            RestorePlan plan = restore.plan();
            RestoreOutput printer = new RestoreOutput(session.terminal(), common.output(), restore);
            printer.plan(plan, common.isConfirmed());
            if (!repository.acls().isEmpty()) {
                session.terminal().news("ACLs are restored separately, by 'tidemark backup restore-acls'");
            }
            if (repository.acls().usersSeenMs(Long.MAX_VALUE).isPresent()) {
                session.terminal().news("Users and quotas are restored separately, by 'tidemark backup restore-users'");
            }
            if (!plan.problems().isEmpty() || !common.isConfirmed()) {
                printer.notRun(plan);
                return plan.problems().isEmpty() ? ExitCode.OK : ExitCode.ERROR;
            }
            long startMs = MonotonicClock.nowMs();
            RestoreResult result = run(restore);
            printer.result(result, MonotonicClock.nowMs() - startMs, !releasesHold);
            return PlanWarnings.exitCode(result.plan().findings());
        } catch (BackupException | StoreException | TidemarkException e) {
            if (common.output().isJson()) {
                session.terminal().json(RestoreFailure.of(e));
            }
            throw e;
        }
    }

    private RestoreResult run(Restore restore) {
        try (RestoreBar bar = new RestoreBar(session.terminal())) {
            return restore.run(bar);
        } catch (BackupException | StoreException | TidemarkException e) {
            session.terminal().news("the restore is unfinished; fix the error below and repeat the command to resume");
            throw e;
        }
    }

    private RestoreOptions options() {
        RestoreOptions options = withTime(selection.toOptions());
        try {
            for (String text : renames) {
                Matcher rename = match(RENAME, text, "--rename must be OLD=NEW");
                options = options.withRename(rename.group(1), rename.group(2));
            }
            for (String text : endOffsets) {
                Matcher end = match(END_OFFSET, text, "--to-offset must be TOPIC:PARTITION=END, such as orders:0=1500");
                options = options.withEndOffset(
                        new TopicPartition(end.group(1), Integer.parseInt(end.group(2))), Long.parseLong(end.group(3)));
            }
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
        options = replaces ? options.with(Flag.REPLACE) : options;
        options = again ? options.with(Flag.AGAIN) : options;
        options = allowsGaps ? options.with(Flag.ALLOW_GAPS) : options;
        options = fromTier ? options.with(Flag.FROM_TIER) : options;
        options = oldClusterStopped ? options.with(Flag.OLD_CLUSTER_STOPPED) : options;
        options = forced ? options.with(Flag.FILTER_COMPACTED) : options;
        return releasesHold ? options.with(Flag.RELEASE_HOLD) : options;
    }

    private RestoreOptions withTime(RestoreOptions options) {
        TimeBasis basis =
                switch (by) {
                    case "arrival-time" -> TimeBasis.ARRIVAL_TIME;
                    case "record-time" -> TimeBasis.RECORD_TIME;
                    default ->
                        throw CommandException.usage("--by must be arrival-time or record-time, not \"" + by + "\"");
                };
        if (toTime == null) {
            if (basis == TimeBasis.RECORD_TIME) {
                throw CommandException.usage("--by record-time requires --to-time");
            }
            return options;
        }
        try {
            return options.withTime(parseTime(toTime), basis);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--to-time: " + e.getMessage());
        }
    }

    static long parseTime(String text) {
        try {
            return parseEpochMillis(text);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--to-time: " + e.getMessage());
        }
    }

    static long parseEpochMillis(String text) {
        return TimeArgument.parse(text, System.currentTimeMillis());
    }

    private static Matcher match(Pattern form, String text, String expectation) {
        Matcher matcher = form.matcher(text);
        if (!matcher.matches()) {
            throw CommandException.usage(expectation + ", not \"" + text + "\"");
        }
        return matcher;
    }
}
