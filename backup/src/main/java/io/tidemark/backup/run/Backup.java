// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.source.ClusterSource;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Backs up a cluster's topics, group offsets and ACLs, creating the repository on first use. All progress is in the
 * repository, so any run continues where the previous one last committed.
 *
 * <p>One thread at a time runs it; any thread may call {@link #stop} and {@link #status}. A run fails with {@link
 * BackupException}, with {@code StoreException}, or with {@code TidemarkException} if the cluster is unreachable at the start.
 */
public final class Backup implements AutoCloseable {
    private static final int MISSED_COMMITS = 3;
    private static final long POLL_MS = 1_000;
    private static final Set<BackupException.Kind> LOSSES = Set.of(
            BackupException.Kind.CORRUPT, BackupException.Kind.NOT_A_REPOSITORY, BackupException.Kind.WRONG_CLUSTER);

    private final BackupSource source;
    private final ObjectStore store;
    private final BackupOptions options;
    private final StopSignal stop = new StopSignal();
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

    /** Backs up continuously until {@link #stop}, and keeps retrying while the cluster is unavailable. */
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
        String clusterId = source.clusterId();
        Map<UUID, TopicSettings> topics = source.topics();
        checkSelection(topics.values(), continuously);
        ClusterReport report = new ClusterReport(source, store.location(), topics.keySet(), options.listener);
        try (BackupLoop loop = new BackupLoop(
                source, takeRole(open(clusterId, report, continuously)), report, options, stop, this::publish)) {
            if (continuously) {
                loop.follow();
            } else {
                loop.runOnce();
            }
        } catch (BackupException | StoreException e) {
            if (isLoss(e)) {
                report.withdraw();
                if (status.lastRestorableMs() >= 0) {
                    publish(status.withoutRestorablePoint());
                }
            }
            throw e;
        }
        return status;
    }

    /** Whether a failure shows that the location does not hold what was reported for it. */
    private static boolean isLoss(RuntimeException failure) {
        return failure instanceof BackupException backup
                ? LOSSES.contains(backup.kind())
                : failure instanceof StoreException store && store.kind() == StoreException.Kind.MISCONFIGURED;
    }

    private void checkSelection(Collection<TopicSettings> topics, boolean continuously) {
        if (topics.stream().noneMatch(topic -> options.selects(topic.name())) && options.topics != null) {
            String message = "No topic matches '" + options.topics
                    + "'. The filter is a regular expression for the whole name, such as 'orders.*'.";
            if (!continuously) {
                throw new BackupException(BackupException.Kind.REFUSED, message);
            }
            options.listener.onWarning(message);
        }
        if (source.isHidden(TopicSettings.GROUP_OFFSETS)) {
            options.listener.onWarning("Group offsets are not backed up: that needs Read on the topic "
                    + TopicSettings.GROUP_OFFSETS + ".");
        }
    }

    private Repository open(String clusterId, ClusterReport report, boolean continuously) {
        boolean isNew = store.find(Layout.CONFIG).isEmpty();
        // A supervisor restarts a backup that has lost its volume, which must not continue in the mount point.
        if (isNew
                && continuously
                && report.knowsLocation()
                && store.list("", null, 1).entries().isEmpty()) {
            throw new BackupException(
                    BackupException.Kind.NOT_A_REPOSITORY,
                    "The cluster was backed up to " + store.location() + " before, but the location is empty now."
                            + " Mount the repository, or create a new one by running the backup once without --follow.");
        }
        Repository repository = options.create
                ? Repository.openOrCreate(store, options.passphrase, clusterId, options.singleWriter)
                : Repository.open(store, options.passphrase);
        repository.requireCluster(clusterId);
        if (isNew) {
            options.listener.onCreated(store.location());
        }
        report.compare(repository.catalog(), isNew);
        return repository;
    }

    private RepositoryWriter takeRole(Repository repository) {
        if (!options.takeOver) {
            repository.state().author(Author.Role.BACKUP).ifPresent(previous -> requireStopped(repository, previous));
        }
        return RepositoryWriter.begin(repository, Author.Role.BACKUP, options.intervalMs);
    }

    /** Fencing keeps the repository safe either way. This check keeps a mistaken second run from ending the first. */
    private void requireStopped(Repository repository, Author previous) {
        long waitMs = MISSED_COMMITS * previous.intervalMs()
                - Math.max(0, System.currentTimeMillis() - previous.committedMs());
        if (waitMs <= 0) {
            return;
        }
        options.listener.onWarning("The previous backup has not finished. Waiting up to " + (waitMs + 999) / 1000
                + " s to see whether it is still running.");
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
