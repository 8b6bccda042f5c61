// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.capture.Capture;
import io.tidemark.backup.capture.PartitionCapture;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.MissedTopics;
import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.AclHistory;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.ReadThrottle;
import io.tidemark.v1.Acl;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.ErasedCopies;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cycles of one run: read the partitions up to a point in time, list the topics, commit. A continuous backup keeps reading
 * between its cycles.
 */
final class BackupLoop implements AutoCloseable {
    /** A single run extends its target to include the changes it saw, but a busy cluster must not keep it running. */
    private static final int EXTENSIONS_MAX = 3;

    private static final long LISTING_RETRY_MS = 200;

    /** A single run should not wait long for its quiet partitions. */
    private static final long SINGLE_RUN_INTERVAL_MS = 2_000;

    private final BackupSource source;
    private final BackupOptions options;
    private final StopSignal stop;
    private final Consumer<BackupProgress> progress;
    private final Recorder recorder;
    private final Capture capture;
    private final ReadQueue queue;
    private final AclHistory acls;
    private final UserCapture users;
    private final HiddenTopics hidden;
    private final ClusterReport report;
    private final ClusterWitness witness;
    private final GroupConfigCapture groupConfigs;
    private long progressedMs = MonotonicClock.nowMs();
    private @Nullable String listingProblem;
    private Set<String> listedErasures = Set.of();
    private boolean isListingDenied;
    private long waitedMs;
    private boolean hasReportedWait;

    BackupLoop(
            BackupSource source,
            Recorder recorder,
            ClusterReport report,
            BackupOptions options,
            StopSignal stop,
            Consumer<BackupProgress> progress) {
        this.source = source;
        this.options = options;
        this.stop = stop;
        this.report = report;
        this.witness = new ClusterWitness(source, recorder.writer(), options);
        this.progress = progress;
        this.recorder = recorder;
        this.capture = new Capture(recorder.writer().state(), options::selects, recorder);
        this.acls = recorder.writer().acls();
        this.users = new UserCapture(source, options, acls);
        this.hidden = new HiddenTopics(source, options);
        this.groupConfigs = new GroupConfigCapture(source, options, recorder.writer());
        this.queue = new ReadQueue(source, new ReadThrottle(options.bytesPerSecond, progressedMs));
    }

    Catalog catalog() {
        return capture.catalog();
    }

    void onGroupsHidden() {
        capture.onGroupsHidden();
        hidden.onGroupsHidden();
    }

    void onResumed(Author previous) {
        capture.onResumed(previous.committedMs());
    }

    void runOnce() {
        if (queue.readAhead(Math.min(options.intervalMs, SINGLE_RUN_INTERVAL_MS))) {
            readContinuously();
        }
        listAndCommit();
        boolean complete = reach(source.nowMs());
        for (int i = 0; complete && i < EXTENSIONS_MAX; i++) {
            complete = reach(capture.lastEventMs());
        }
        finish();
        recorder.awaitSnapshot(stop);
        if (!complete) {
            throw new BackupException(
                    BackupException.Kind.INTERRUPTED,
                    "The backup was stopped before it was complete. The next run continues from here.");
        }
    }

    void follow() {
        queue.readAhead(options.intervalMs);
        readContinuously();
        listAndCommit();
        long checkedMs = source.nowMs();
        long deadlineMs;
        do {
            deadlineMs = MonotonicClock.nowMs() + options.intervalMs;
            cycle(source.nowMs(), deadlineMs);
            report(false);
            if (source.nowMs() - checkedMs >= options.timeoutMs) {
                List<String> late = namesBehind(checkedMs - options.intervalMs);
                problem(checkedMs - options.intervalMs)
                        .ifPresent(problem -> recorder.onFinding(
                                WarningCode.BACKUP_BEHIND.of(late, "The backup is behind. " + problem + ".")));
                checkedMs = source.nowMs();
            }
        } while (!queue.isComplete() ? !stop.isRaised() : readUntil(deadlineMs));
        finish();
    }

    private void readContinuously() {
        queue.readContinuously();
        recorder.joinReads();
    }

    /** Reads until the next cycle is due. If the run is stopped first, it commits what it has read and returns false. */
    private boolean readUntil(long deadlineMs) {
        queue.fill(capture.partitions(), 0);
        boolean hasRead = false;
        while (MonotonicClock.nowMs() < deadlineMs && !queue.isEmpty() && readBefore(deadlineMs)) {
            hasRead = true;
        }
        if (stop.pauseUntil(recorder.isFull(capture) ? MonotonicClock.nowMs() : deadlineMs)) {
            return true;
        }
        if (hasRead) {
            listAndCommit();
        }
        return false;
    }

    /** Reads once, unless a commit is needed first, the deadline comes first or the run is stopped. */
    private boolean readBefore(long deadlineMs) {
        long readMs = queue.nextReadMs();
        if (recorder.isFull(capture) || !stop.pauseUntil(Math.min(readMs, deadlineMs)) || readMs > deadlineMs) {
            return false;
        }
        if (queue.read()) {
            // Waiting for the rate limit is no lack of progress.
            progressedMs = Math.max(MonotonicClock.nowMs(), queue.throttledUntilMs());
        }
        return true;
    }

    @Override
    public void close() {
        source.setReadAhead(0);
        recorder.close();
    }

    /** Returns false if the run was stopped first. */
    private boolean reach(long targetMs) {
        while (problem(targetMs).isPresent()) {
            long cycleStartMs = MonotonicClock.nowMs();
            if (!stop.pauseUntil(MonotonicClock.nowMs()
                    + (listingProblem == null ? 0 : Math.min(options.intervalMs, LISTING_RETRY_MS)))) {
                return false;
            }
            long before = progressedMs;
            cycle(targetMs, MonotonicClock.nowMs() + Math.min(options.intervalMs, options.timeoutMs));
            Optional<String> problem = problem(targetMs);
            if (problem.isPresent() && (isListingDenied || queue.isDenied())) {
                finish();
                throw new BackupException(
                        BackupException.Kind.REFUSED,
                        "The backup lacks access. " + problem.get()
                                + ". Everything read so far is saved. Correct the credentials or ACLs, then run the backup again.");
            }
            awaitTransactions(targetMs, cycleStartMs);
            if (problem.isPresent()
                    && before == progressedMs
                    && MonotonicClock.nowMs() - progressedMs >= options.timeoutMs) {
                finish();
                throw new BackupException(
                        BackupException.Kind.UNAVAILABLE,
                        "The backup made no progress for " + options.timeoutMs + " ms. " + problem.get()
                                + ". Everything read so far is saved. Check 'tidemark cluster health', then run the backup again.",
                        null,
                        namesBehind(targetMs));
            }
        }
        return true;
    }

    /** The cluster ends every transaction by its timeout, so waiting for nothing else is no lack of progress. */
    private void awaitTransactions(long targetMs, long cycleStartMs) {
        List<PartitionCapture> behind = behind(targetMs);
        if (listingProblem != null || behind.isEmpty() || !behind.stream().allMatch(this::awaitsLocalTransaction)) {
            return;
        }
        long nowMs = MonotonicClock.nowMs();
        waitedMs += Math.max(0, nowMs - cycleStartMs);
        if (waitedMs < options.transactionWaitMs) {
            progressedMs = Math.max(progressedMs, nowMs);
            if (!hasReportedWait && waitedMs >= options.timeoutMs) {
                hasReportedWait = true;
                recorder.onFinding(WarningCode.BACKUP_AWAITS_TRANSACTION.of(
                        namesBehind(targetMs),
                        "The backup waits for an open transaction; 'tidemark transaction list' shows them. Partition "
                                + behind.get(0).describeProblem() + "."));
            }
        }
    }

    /** A mirror withholds records in the same way, for as long as its link stands still. */
    private boolean awaitsLocalTransaction(PartitionCapture partition) {
        return partition.awaitsTransaction()
                && source.description(partition.position().topicId())
                        .filter(topic -> topic.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR)
                        .isEmpty();
    }

    private List<PartitionCapture> behind(long timeMs) {
        return capture.partitions().stream()
                .filter(partition -> !partition.isCompleteUntil(timeMs))
                .toList();
    }

    /** None while the topics cannot be listed, which holds up every partition. */
    private List<String> namesBehind(long timeMs) {
        return listingProblem != null
                ? List.of()
                : behind(timeMs).stream().map(PartitionCapture::name).toList();
    }

    private void cycle(long targetMs, long deadlineMs) {
        List<PartitionCapture> partitions = capture.partitions();
        queue.fill(partitions, targetMs);
        while (!queue.isComplete() && readBefore(deadlineMs)) {
            progress.accept(recorder.progress(partitions));
            if (MonotonicClock.nowMs() >= deadlineMs) {
                break;
            }
        }
        listAndCommit();
    }

    /**
     * Once its replicas have confirmed an erasure, no read returns a record that the search has missed. A topic that is first read after
     * that has none.
     */
    private List<Retraction> retractions() {
        List<Retraction> rows = source.retractions();
        Predicate<Retraction> isOfNewTopic = row -> row.getSearch().getPartitionsCount() > 0
                && capture.catalog().topic(TopicIds.of(row.getTopicId())).isEmpty();
        Map<UUID, Long> untilMs =
                rows.stream().anyMatch(isOfNewTopic.or(ErasedCopies::isExposed)) ? source.erasedUntilMs() : Map.of();
        return rows.stream()
                .map(row -> row.getTimeMs() > untilMs.getOrDefault(TopicIds.of(row.getTopicId()), 0L)
                        ? row
                        : isOfNewTopic.test(row)
                                ? StoredRetractions.withoutUnseen(row)
                                : StoredRetractions.withEndedExposure(row))
                .toList();
    }

    /** A search of the repository relies on the commit that stores an erasure, or the end of its exposure, to have all earlier reads. */
    private boolean hasNewErasure(List<Retraction> rows) {
        Set<String> known = listedErasures;
        listedErasures = rows.stream()
                .filter(Retraction::getErased)
                .map(row -> TopicIds.of(row.getTopicId()) + "/" + row.getId() + "/"
                        + row.getSearch().getExposure())
                .collect(Collectors.toSet());
        return !known.containsAll(listedErasures);
    }

    /** Commits even if the cluster is down, which shows other processes that this one is alive. */
    private void listAndCommit() {
        List<MissedTopic> missed = List.of();
        try {
            long beforeMs = source.nowMs();
            Map<UUID, TopicSettings> topics = source.topics();
            long afterMs = source.nowMs();
            requireVisible(topics.keySet());
            List<MissedTopic> found = findMissed(topics, afterMs);
            List<Retraction> retractions = retractions();
            if (hasNewErasure(retractions) && queue.drain(capture.partitions())) {
                // A listing must follow the reads that it is committed with. Nothing is left to drain then.
                listAndCommit();
                return;
            }
            Runnable saveGroupConfigs = groupConfigs.read(beforeMs);
            Optional<List<Acl>> currentAcls = source.acls();
            Runnable saveUsers = users.read(beforeMs);
            // Only a check after the reads shows that they are all from the repository's history.
            witness.check(topics.keySet(), capture);
            saveGroupConfigs.run();
            topics = hidden.onListing(capture.catalog(), topics);
            currentAcls.ifPresent(current -> acls.save(beforeMs, current));
            saveUsers.run();
            capture.onListing(topics, new Window(Math.min(beforeMs, afterMs), afterMs));
            capture.onDescribed(source::description, found, afterMs);
            capture.onRetractions(retractions, source::description, beforeMs);
            report.onRetractions(retractions);
            missed = found;
            listingProblem = null;
            isListingDenied = false;
        } catch (TidemarkException e) {
            listingProblem = "Cannot list the topics: " + e.getMessage();
            isListingDenied = CallFault.isAccessFailure(e.code());
        }
        recorder.commit(capture, missed);
        progress.accept(recorder.progress(capture.partitions()));
    }

    private List<MissedTopic> findMissed(Map<UUID, TopicSettings> listing, long seenMs) {
        Set<UUID> selected = listing.entrySet().stream()
                .filter(topic -> options.selects(topic.getValue().name()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        Catalog catalog = capture.catalog();
        return MissedTopics.find(
                catalog, selected, source.lifetimes(MissedTopics.sinceMs(catalog)), options::selects, seenMs);
    }

    /** A topic that an ACL hides must not count as deleted, because a prune would then remove its backup. */
    private void requireVisible(Set<UUID> listed) {
        for (TopicHistory topic : capture.catalog().topics()) {
            boolean isWanted = options.selects(topic.name()) || topic.name().equals(TopicSettings.GROUP_OFFSETS);
            if (topic.isActive() && isWanted && !listed.contains(topic.id()) && source.isHidden(topic.name())) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                        "no longer authorized to see " + topic.name()
                                + "; grant Read on it, or leave it out of the topic filter",
                        Outcome.NOT_WRITTEN);
            }
        }
    }

    /** Why the catalog is not complete up to a time. */
    private Optional<String> problem(long timeMs) {
        if (listingProblem != null) {
            return Optional.of(listingProblem);
        }
        List<PartitionCapture> behind = behind(timeMs);
        if (!behind.isEmpty()) {
            return Optional.of(
                    (behind.size() == 1 ? "Partition " : behind.size() + " partitions are incomplete, such as ")
                            + behind.get(0).describeProblem());
        }
        return capture.catalog().listedMs() < timeMs
                ? Optional.of("The brokers' clocks differ or were set back")
                : Optional.empty();
    }

    /** The last commit records the report. */
    private void finish() {
        report(true);
        recorder.finish();
    }

    private void report(boolean last) {
        if (listingProblem == null && report.update(capture.catalog(), last)) {
            witness.onReported(report.location(), capture.catalog());
        }
    }
}
