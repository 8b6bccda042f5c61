// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MergedGaps;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.MissedTopics;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.Successors;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.RepositoryState;
import io.tidemark.client.admin.DrillTopics;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a backup has learned since its last commit, on top of the committed catalog. Not thread-safe. */
public final class Capture {
    /** Limit on timelines and topic versions together, which keeps the catalog within a 256 MiB heap. */
    public static final int ROWS_MAX = 50_000;

    /** Limit on index objects, for the same reason. */
    public static final int INDEXES_MAX = 500_000;

    /** Limit on the encoded retractions, which is three times what a cluster can have. */
    private static final long RETRACTION_BYTES_MAX = 32 << 20;

    /** The gaps that a timeline keeps in the catalog. With many timelines it is fewer, so that all keep about {@link #ROWS_MAX}. */
    private static final int GAPS_MAX = 16;

    private static final int GAPS_MIN = 2;

    private final Predicate<String> filter;
    private final Output output;
    private final PendingChanges pending;
    private final Map<UUID, List<PartitionCapture>> active = new LinkedHashMap<>();
    private Catalog catalog;
    private long listedMs;
    private boolean groupsAreHidden;

    /** Receives the results. */
    public interface Output {
        /** Consecutive batches that must be in a pack of the next commit. */
        void store(int timelineId, List<ArrivedBatch> batches);

        /** An error if records were lost to the backup. */
        void onFinding(PlanWarning finding);
    }

    public Capture(RepositoryState state, Predicate<String> filter, Output output) {
        this.filter = filter.and(name -> !DrillTopics.isDrillTopic(name)).or(TopicSettings.GROUP_OFFSETS::equals);
        this.output = output;
        this.pending = new PendingChanges(state.nextTimelineId());
        this.catalog = state.toCatalog();
        this.listedMs = state.listedMs();
        pending.sharedUntilMs = catalog.lastRestorableMs().orElse(0);
    }

    /** The backup may not read the group offsets, so transactions are stored without theirs. */
    public void onGroupsHidden() {
        groupsAreHidden = true;
    }

    /** The previous run last committed at this time, by its own clock. Precedes the first listing. */
    public void onResumed(long committedMs) {
        pending.resumedFromMs = committedMs;
    }

    /** The committed catalog. */
    public Catalog catalog() {
        return catalog;
    }

    /** The partitions to read. */
    public List<PartitionCapture> partitions() {
        return active.values().stream().flatMap(List::stream).toList();
    }

    /** When a change of a topic, a log start or a timeline was last seen. Only later points in time reflect it. */
    public long lastEventMs() {
        return pending.lastEventMs();
    }

    /** How many changes of a log start the next commit will hold. */
    public int uncommittedLogStarts() {
        return pending.logStarts.size();
    }

    /** Takes a listing that the cluster made at some time in {@code during}. At most one may precede each commit. */
    public void onListing(Map<UUID, TopicSettings> listing, Window during) {
        long seenMs = Math.max(during.lastMs(), listedMs);
        for (TopicHistory known : catalog.topics()) {
            TopicSettings settings = listing.get(known.id());
            TopicHistory topic = updated(known, settings, seenMs);
            if (!topic.equals(known)) {
                pending.topics.put(topic.id(), topic);
                pending.onEvent(seenMs);
            }
            track(topic, seenMs);
        }
        listing.forEach((id, settings) -> {
            if (catalog.topic(id).isEmpty() && filter.test(settings.name())) {
                TopicHistory topic = new TopicHistory(
                        id,
                        listedMs + 1,
                        0,
                        true,
                        List.of(new TopicHistory.Version(seenMs, false, settings, truncatedUnread(settings, -1))));
                pending.topics.put(id, topic);
                track(topic, seenMs);
            }
        });
        pending.leavesOutTopics = groupsAreHidden
                || listing.values().stream()
                        .map(TopicSettings::name)
                        .anyMatch(name -> !filter.test(name) && !DrillTopics.isDrillTopic(name));
        pending.unselectedTopics = listing.entrySet().stream()
                .filter(topic -> !filter.test(topic.getValue().name())
                        && catalog.topic(topic.getKey()).isEmpty())
                .map(topic -> TopicIds.bytes(topic.getKey()))
                .collect(Collectors.toSet());
        listedMs = Math.max(listedMs, during.firstMs());
    }

    /**
     * Follows {@link #onListing} with what the listing showed of the partitions.
     *
     * @param found the entries that the next commit adds to the catalog's missed topics
     */
    public void onDescribed(Function<UUID, Optional<TopicDescription>> topics, List<MissedTopic> found, long seenMs) {
        FirstOffsets firstOffsets = new FirstOffsets(catalog, found);
        active.forEach((id, partitions) -> topics.apply(id)
                .ifPresent(
                        topic -> partitions.forEach(partition -> partition.onDescribed(topic, firstOffsets, seenMs))));
    }

    /** Follows {@link #onListing} with the cluster's retractions. A topic that is no longer selected still has records to hide. */
    public void onRetractions(
            List<Retraction> listed, Function<UUID, Optional<TopicDescription>> described, long seenMs) {
        Successors successors = new Successors(listed, described);
        Map<UUID, List<Retraction>> byTopic =
                listed.stream().collect(Collectors.groupingBy(row -> TopicIds.of(row.getTopicId())));
        Map<UUID, TopicHistory> topics = new HashMap<>(pending.topics);
        catalog.topics().forEach(topic -> topics.putIfAbsent(topic.id(), topic));
        for (TopicHistory topic : topics.values()) {
            List<Retraction> rows = byTopic.getOrDefault(topic.id(), List.of());
            List<Retraction> inherited = successors.rows(topic);
            if (rows.isEmpty() && inherited.isEmpty() && topic.retractions() == null) {
                continue;
            }
            StoredRetractions stored = new StoredRetractions(topic);
            stored.add(rows, seenMs);
            stored.inherit(inherited, seenMs);
            stored.forgetPruned(Stream.concat(rows.stream(), inherited.stream()).toList(), catalog.timelines(topic));
            TopicHistory next = new TopicHistory(
                    topic.id(),
                    topic.notBeforeMs(),
                    topic.prunedBeforeMs(),
                    topic.selected(),
                    topic.versions(),
                    topic.excluded(),
                    stored.toEntries());
            if (!next.equals(topic)) {
                pending.topics.put(topic.id(), next);
            }
        }
    }

    /** The cluster has started from older data at one of these times. */
    public void onRollback(Window times) {
        pending.rollbacks.add(times);
    }

    /**
     * The cluster has no record of the times between these. It was still running when a partition was last read before the restart,
     * or else that read has shown a rollback, which marks each partition by itself.
     */
    public void onRestart(long lastRecordedMs, long startedMs) {
        long readMs = catalog.timelines().stream()
                .mapToLong(Timeline::completeUntilMs)
                .filter(timeMs -> timeMs < startedMs)
                .max()
                .orElse(0);
        long firstMs = Math.max(lastRecordedMs, readMs) + 1;
        boolean isKnown = catalog.missed().stream()
                .anyMatch(missed -> missed.cause() == MissedTopic.Cause.STOPPED
                        && missed.times().lastMs() == startedMs - 1);
        if (firstMs < startedMs && !isKnown) {
            pending.stops.add(new Window(firstMs, startedMs - 1));
        }
    }

    /** The next commit, on top of {@code state}, which a concurrent prune may have changed. */
    public Change toChange(RepositoryState state, List<Pack> packs) {
        Set<UUID> remaining = state.topics().stream().map(TopicHistory::id).collect(Collectors.toSet());
        for (TopicHistory topic : pending.topics.values()) {
            if (catalog.topic(topic.id()).isPresent() && !remaining.contains(topic.id())) {
                throw new BackupException(
                        BackupException.Kind.FENCED,
                        "Topic " + topic.name()
                                + " was undeleted while a prune removed its backup. Start the backup again.");
            }
        }
        requireRoom(state);
        List<PartitionCapture> partitions = partitions();
        partitions.stream()
                .mapToLong(PartitionCapture::completeUntilMs)
                .min()
                .ifPresent(timeMs -> pending.sharedUntilMs = Math.max(pending.sharedUntilMs, timeMs));
        long listedAfterMs = Math.max(catalog.listedMs(), listedMs - 1);
        List<MissedTopic> missed = new ArrayList<>(applyRollbacks(partitions));
        pending.stops.forEach(times -> missed.add(new MissedTopic(MissedTopic.Cause.STOPPED, null, List.of(), times)));
        partitions.forEach(partition -> partition.beforeCommit(listedAfterMs));
        mergeGaps(state, partitions);
        return Change.of(new Change.Append(
                listedMs,
                List.copyOf(pending.topics.values()),
                List.copyOf(pending.timelines.values()),
                new Index(packs, pending.logStarts, pending.interludes),
                missed));
    }

    /** Returns the new ones. The earlier ones count too, because a filter can delay a partition's first read after a rollback. */
    private List<MissedTopic> applyRollbacks(List<PartitionCapture> partitions) {
        partitions.forEach(PartitionCapture::reportTruncation);
        List<MissedTopic> found = MissedTopics.plus(
                List.of(),
                pending.rollbacks.stream()
                        .map(times -> new MissedTopic(MissedTopic.Cause.ROLLED_BACK, null, List.of(), times))
                        .toList());
        Stream.concat(catalog.missed().stream(), found.stream())
                .filter(missed -> missed.cause() == MissedTopic.Cause.ROLLED_BACK)
                .forEach(missed -> partitions.forEach(partition -> partition.onRollback(missed.times(), catalog)));
        return found;
    }

    public void onCommitted(RepositoryState state) {
        catalog = state.toCatalog();
        pending.possibleLosses.forEach(
                (cause, partitions) -> output.onFinding(WarningCode.CLUSTER_MAY_HAVE_LOST_RECORDS.of(
                        partitions,
                        "In " + cause.text()
                                + ", the cluster may have lost records of " + Names.brief(partitions)
                                + " before the backup read them. 'tidemark backup list' shows the affected times.")));
        pending.clear();
        long committedMs =
                state.author(Author.Role.BACKUP).map(Author::committedMs).orElse(0L);
        partitions().forEach(partition -> partition.onCommitted(committedMs));
    }

    /** The last restorable points stay in the catalog, so that those which the backup reports never move back. */
    private void mergeGaps(RepositoryState state, List<PartitionCapture> partitions) {
        int gapsMax = Math.max(
                GAPS_MIN,
                Math.min(GAPS_MAX, ROWS_MAX / Math.max(1, state.timelines().size())));
        long lastPointMs = catalog.lastRestorableMs().orElse(-1);
        Map<UUID, Long> topicPointsMs = new HashMap<>();
        for (Timeline timeline : List.copyOf(pending.timelines.values())) {
            if (timeline.gaps().size() > gapsMax) {
                long topicPointMs = topicPointsMs.computeIfAbsent(timeline.topicId(), id -> catalog.topic(id)
                        .map(topic -> catalog.lastRestorableMs(topic).orElse(-1))
                        .orElse(-1L));
                pending.put(MergedGaps.merge(
                        timeline,
                        gapsMax,
                        List.of(lastPointMs, topicPointMs),
                        interlude -> pending.interludes.add(interlude.toEntry())));
            }
        }
        partitions.forEach(PartitionCapture::adoptPending);
    }

    private TopicHistory updated(TopicHistory known, @Nullable TopicSettings listed, long seenMs) {
        TopicHistory.Version latest = known.latest();
        boolean deleted = listed == null;
        TopicSettings settings = listed == null ? latest.settings() : withKnownPartitions(listed, latest.settings());
        List<TopicHistory.Version> versions = new ArrayList<>(known.versions());
        if (deleted != latest.deleted() || !settings.equals(latest.settings())) {
            Window unread = Objects.equals(
                            settings.truncatedMs(), latest.settings().truncatedMs())
                    ? null
                    : truncatedUnread(settings, catalog.lastRestorableMs(known).orElse(-1));
            // The previous listing's time may have been reported as restorable, and a clock can be set back.
            long fromMs = Math.max(Math.max(seenMs, listedMs + 1), latest.seenMs());
            versions.add(new TopicHistory.Version(fromMs, deleted, settings, unread));
        }
        boolean selected = deleted ? known.selected() : filter.test(settings.name());
        return new TopicHistory(
                known.id(),
                known.notBeforeMs(),
                known.prunedBeforeMs(),
                selected,
                versions,
                selected && !known.selected() ? excludedUntilNow(known) : known.excluded(),
                known.retractions());
    }

    /** The earlier exclusions are forgotten if the backup has since read all of their times. */
    private List<Window> excludedUntilNow(TopicHistory topic) {
        List<Window> exact = catalog.windows(topic);
        Window latest = new Window(catalog.lastRestorableMs(topic).orElse(-1) + 1, listedMs);
        return Stream.concat(topic.excludedTimes().stream(), Stream.of(latest))
                .filter(times -> times.firstMs() <= times.lastMs())
                .filter(times -> exact.stream()
                        .noneMatch(window -> window.contains(times.firstMs()) && window.contains(times.lastMs())))
                .distinct()
                .toList();
    }

    /** The records that replace a failback's tail keep their earlier arrival times, so reads alone do not reveal it. */
    private static @Nullable Window truncatedUnread(TopicSettings settings, long reachedMs) {
        Long truncatedMs = settings.truncatedMs();
        return truncatedMs == null || truncatedMs <= reachedMs ? null : new Window(reachedMs + 1, truncatedMs);
    }

    /** A lower count comes from a node that lags, or from a start from older data. The timelines of the others continue. */
    private static TopicSettings withKnownPartitions(TopicSettings listed, TopicSettings known) {
        return new TopicSettings(
                listed.name(),
                Math.max(listed.partitionCount(), known.partitionCount()),
                listed.replicationFactor(),
                listed.configs(),
                listed.inheritedConfigs(),
                listed.readOnly(),
                listed.mirror(),
                listed.truncatedMs(),
                listed.groupsHidden(),
                listed.topicsHidden(),
                listed.failoversMs(),
                listed.fencedSinceMs(),
                listed.offsetGaps());
    }

    private void track(TopicHistory topic, long seenMs) {
        List<PartitionCapture> partitions = active.computeIfAbsent(topic.id(), id -> new ArrayList<>());
        partitions.forEach(partition -> partition.setTopic(topic));
        int count = topic.latest().deleted() ? 0 : topic.latest().settings().partitionCount();
        if (partitions.size() < count) {
            Map<Integer, Timeline> newest = new TreeMap<>();
            catalog.timelines(topic).forEach(timeline -> newest.put(timeline.partition(), timeline));
            while (partitions.size() < count) {
                Timeline timeline = newest.computeIfAbsent(
                        partitions.size(),
                        number -> pending.open(
                                topic.id(), number, 0, listedMs + 1, 0, Timeline.Resume.opened(seenMs, 0)));
                partitions.add(new PartitionCapture(topic, timeline, pending, output, seenMs));
            }
        }
        if (!topic.isActive()) {
            active.remove(topic.id());
        }
    }

    private void requireRoom(RepositoryState state) {
        // What is pending counts, because only a backup removes the retractions of pruned records.
        long retractionBytes = Stream.concat(
                        pending.topics.values().stream(),
                        state.topics().stream().filter(topic -> !pending.topics.containsKey(topic.id())))
                .mapToLong(StoredRetractions::sizeBytes)
                .sum();
        if (retractionBytes > RETRACTION_BYTES_MAX) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    "The repository's catalog is full: its retractions exceed " + (RETRACTION_BYTES_MAX >> 20)
                            + " MiB. Run 'tidemark backup prune', or back up to a new location.");
        }
        long rows = state.timelines().size()
                + state.topics().stream()
                        .mapToLong(topic ->
                                topic.versions().size() + topic.excludedTimes().size())
                        .sum();
        if (rows > ROWS_MAX || state.indexes().size() > INDEXES_MAX) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    "The repository's catalog is full: it has " + rows + " of " + ROWS_MAX + " rows and "
                            + state.indexes().size() + " of " + INDEXES_MAX
                            + " index objects. Run 'tidemark backup prune', or back up to a new location.");
        }
    }
}
