// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.source.ClusterSource;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.client.admin.DrillTopics;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Backs up a cluster's topics, group offsets and ACLs, creating the repository on first use. All progress is in the
 * repository, so any run continues where the previous one last committed.
 *
 * <p>One thread at a time runs it; any thread may call {@link #stop} and {@link #status}. A run fails with {@link
 * BackupException}, with {@code StoreException}, or with {@code TidemarkException} if the cluster denies access or a single run cannot reach it.
 */
public final class Backup implements AutoCloseable {
    private static final int MISSED_COMMITS = 3;
    private static final long POLL_MS = 1_000;

    private final BackupSource source;
    private final ObjectStore store;
    private final BackupOptions options;
    private final StopSignal stop = new StopSignal();
    private volatile Runnable requireRole = () -> {};
    private volatile BackupProgress status = BackupProgress.NONE;

    private Backup(BackupSource source, ObjectStore store, BackupOptions options) {
        this.source = source;
        this.store = store;
        this.options = options;
    }

    /** A backup of a cluster. The caller closes the store. */
    public static Backup create(ClientConfig cluster, ObjectStore store, BackupOptions options) {
        return new Backup(new ClusterSource(cluster), store, options);
    }

    /** A backup of any source, which is closed with the backup. */
    public static Backup create(BackupSource source, ObjectStore store, BackupOptions options) {
        return new Backup(source, store, options);
    }

    /** Returns once everything that was committed in the cluster before this call is restorable. */
    public BackupProgress runOnce() {
        return run(false);
    }

    /** Backs up continuously until {@link #stop}, and keeps retrying while the cluster or the store is unavailable. */
    public BackupProgress follow() {
        return run(true);
    }

    /** Asks the run to commit what it has read and end. It does not wait, and the backup cannot be run again. */
    public void stop() {
        stop.raise();
    }

    /** The counters of the current or last run. */
    public BackupProgress status() {
        return status;
    }

    @Override
    public void close() {
        stop();
        source.close();
    }

    private BackupProgress run(boolean continuously) {
        UserCapture.requireProtection(options);
        Outages outages = new Outages(options, stop, continuously);
        store.onRetry(outages::onStoreRetry);
        source.promiseReports(continuously ? ClusterReport.silenceMaxMs(options.intervalMs) : 0);
        String clusterId = outages.outlast(source::clusterId);
        Map<UUID, TopicSettings> topics = outages.outlast(source::topics);
        boolean hidesGroups = outages.outlast(() -> source.isHidden(TopicSettings.GROUP_OFFSETS));
        checkSelection(topics.values(), hidesGroups, continuously);
        reportExclusions(topics.values());
        ClusterReport report =
                outages.outlast(() -> new ClusterReport(source, store, topics.keySet(), options.listener));
        try {
            Repository repository = open(outages, clusterId, topics.keySet(), report);
            try (BackupLoop loop = new BackupLoop(
                    source,
                    new Recorder(takeRole(repository), options, outages),
                    report,
                    options,
                    stop,
                    this::publish)) {
                repository.state().author(Author.Role.BACKUP).ifPresent(loop::onResumed);
                if (hidesGroups) {
                    loop.onGroupsHidden();
                }
                if (continuously) {
                    loop.follow();
                    reportUnmatched(loop.catalog());
                } else {
                    loop.runOnce();
                }
            }
        } catch (BackupException | StoreException e) {
            if (isLoss(e, outages.isOpen())) {
                report.withdraw();
                if (status.lastRestorableMs() >= 0) {
                    publish(status.withoutRestorablePoint());
                }
            }
            throw e;
        } finally {
            store.onRetry(message -> {});
        }
        return status;
    }

    /** Whether a failure shows that the location does not hold what was reported for it. */
    private static boolean isLoss(RuntimeException failure, boolean wasOpen) {
        if (failure instanceof BackupException backup) {
            return switch (backup.kind()) {
                case CORRUPT, NOT_A_REPOSITORY -> true;
                // Once the repository is open, it is the cluster that has changed.
                case WRONG_CLUSTER -> !wasOpen;
                default -> false;
            };
        }
        return failure instanceof StoreException store && Outages.isBucketMissing(store);
    }

    private void checkSelection(Collection<TopicSettings> topics, boolean hidesGroups, boolean continuously) {
        List<String> names = topics.stream().map(TopicSettings::name).toList();
        boolean selectsAny = names.stream().anyMatch(options::selectsRecords);
        for (Pattern pattern : selectsAny ? unmatched(names) : options.topics) {
            PlanWarning error = noMatch(pattern);
            if (!continuously && !selectsAny) {
                throw new BackupException(
                        BackupException.Kind.REFUSED, error.getMessage(), null, error.getSubjectsList());
            }
            options.listener.onFinding(Warnings.errorIf(!continuously, error));
        }
        if (!options.acceptsHiddenGroups && hidesGroups) {
            options.listener.onFinding(
                    WarningCode.GROUP_OFFSETS_HIDDEN.of("Group offsets are not backed up: that needs Read on the topic "
                            + TopicSettings.GROUP_OFFSETS + ". Grant it, or pass --allow-hidden-groups."));
        }
    }

    /** A continuous backup may start before its topics exist, so only its end shows that a pattern has never matched. */
    private void reportUnmatched(Catalog catalog) {
        List<String> names = catalog.topics().stream()
                .flatMap(topic -> topic.versions().stream())
                .map(version -> version.settings().name())
                .toList();
        unmatched(names).forEach(pattern -> options.listener.onFinding(noMatch(pattern)));
    }

    private List<Pattern> unmatched(List<String> names) {
        return options.topics.stream()
                .filter(pattern -> names.stream().noneMatch(pattern.asMatchPredicate()))
                .toList();
    }

    private static PlanWarning noMatch(Pattern pattern) {
        return WarningCode.FILTER_MATCHES_NOTHING.of(
                pattern.pattern(),
                "No topic matches '" + pattern
                        + "'. The filter is a regular expression for the whole name, such as 'orders.*'.");
    }

    private void reportExclusions(Collection<TopicSettings> topics) {
        List<String> unselected = topics.stream()
                .map(TopicSettings::name)
                .filter(name -> !options.selects(name)
                        && !name.equals(TopicSettings.GROUP_OFFSETS)
                        && !DrillTopics.isDrillTopic(name))
                .toList();
        if (!unselected.isEmpty()) {
            options.listener.onFinding(WarningCode.TOPICS_NOT_SELECTED.of(
                    unselected,
                    "Topics that the filter does not select are not backed up: " + Names.brief(unselected) + "."));
        }
        source.leftOut().stream()
                .filter(exclusion -> !UserCapture.covers(options, exclusion))
                .forEach(options.listener::onFinding);
    }

    private Repository open(Outages outages, String clusterId, Set<UUID> listed, ClusterReport report) {
        ObjectStore store = new RetryingStore(this.store, outages, () -> requireRole.run());
        boolean isNew = store.find(Layout.CONFIG).isEmpty();
        // A backup that has lost its volume must not continue in the mount point.
        if (isNew
                && !options.startsAgain
                && report.knowsLocation()
                && store.list("", null, 1).entries().isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.NOT_A_REPOSITORY,
                    "The cluster was backed up to " + store.location() + " before, but the location is empty now."
                            + " Mount the repository. To create a new one there, run the backup once with --start-again.");
        }
        Repository repository = options.create
                ? Repository.openOrCreate(store, options.passphrase, clusterId, options.singleWriter)
                : Repository.open(store, options.passphrase);
        repository.requireCluster(clusterId);
        outages.onOpened();
        if (isNew) {
            options.listener.onCreated(store.location());
        }
        Catalog catalog = repository.state().toCatalog();
        Author.Position position = repository
                .state()
                .author(Author.Role.BACKUP)
                .map(Author::cluster)
                .map(Author.Cluster::position)
                .orElse(null);
        // Before the first write, so that a refused backup neither fences the right one nor adds a commit at each
        // restart.
        outages.outlast(
                () -> new LostMetadata(source, options, repository.acls()).requireNone(position, catalog, listed));
        report.compare(catalog, isNew);
        return repository;
    }

    private RepositoryWriter takeRole(Repository repository) {
        if (!options.takeOver) {
            repository.state().author(Author.Role.BACKUP).ifPresent(previous -> requireStopped(repository, previous));
        }
        RepositoryWriter writer = RepositoryWriter.begin(repository, Author.Role.BACKUP, options.intervalMs);
        requireRole = writer::requireRole;
        if (!options.singleWriter && store.refusesConditionalWrites()) {
            options.listener.onFinding(
                    WarningCode.NO_CONDITIONAL_WRITES.of(
                            "The store at " + store.location()
                                    + " does not support conditional writes. Run only one backup or prune at a time, and pass --single-writer."));
        }
        return writer;
    }

    /** Fencing keeps the repository safe either way. This check keeps a mistaken second run from ending the first. */
    private void requireStopped(Repository repository, Author previous) {
        long waitMs = MISSED_COMMITS * previous.intervalMs()
                - Math.max(0, System.currentTimeMillis() - previous.committedMs());
        if (waitMs <= 0) {
            return;
        }
        options.listener.onFinding(
                WarningCode.PREVIOUS_BACKUP_UNFINISHED.of("The previous backup has not finished. Waiting up to "
                        + (waitMs + 999) / 1000 + " s to see whether it is still running."));
        long deadlineMs = MonotonicClock.nowMs() + waitMs;
        for (long pauseMs = 0; MonotonicClock.nowMs() < deadlineMs; pauseMs = POLL_MS) {
            if (!stop.pauseUntil(Math.min(deadlineMs, MonotonicClock.nowMs() + pauseMs))) {
                throw new BackupException(BackupException.Kind.INTERRUPTED, "The backup was stopped before it began.");
            }
            Author latest =
                    repository.refresh().state().author(Author.Role.BACKUP).orElse(previous);
            if (latest.intervalMs() == 0) {
                return;
            }
            if (!latest.equals(previous)) {
                throw new BackupException(
                        BackupException.Kind.FENCED,
                        "Another backup is writing to " + store.location()
                                + ". Stop it, or pass --take-over to replace it.");
            }
        }
    }

    private void publish(BackupProgress progress) {
        status = progress;
        options.listener.onProgress(progress);
    }
}
