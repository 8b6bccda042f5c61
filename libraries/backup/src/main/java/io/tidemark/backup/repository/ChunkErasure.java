// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.ErasedSpans;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.format.Layout;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.Exposure;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** Removes erased records from the chunks that a prune keeps, and notes that in {@link ErasureMarks}. */
final class ChunkErasure {
    private final Repository snapshot;
    private final Prune.Selector selector;
    private final Map<Integer, Wanted> byTimeline = new HashMap<>();
    /** The keys of the erasures whose records the backup has all read, and why a topic has others. */
    private final Set<String> finishing = new HashSet<>();

    private final Map<UUID, String> unfinished = new HashMap<>();
    private final Map<UUID, Long> lastErasureMs = new TreeMap<>();
    private final Map<UUID, Long> lastEndedMs = new HashMap<>();
    private final Map<String, Boolean> changedPacks = new HashMap<>();
    private final boolean hasUncommitted;
    private boolean hasUnreadable;
    private long records;

    private record Wanted(Timeline timeline, ErasedSpans spans, boolean isSearched) {}

    ChunkErasure(Repository snapshot, Prune.Selector selector) {
        this.snapshot = snapshot;
        this.selector = selector;
        Catalog catalog = snapshot.storedCatalog();
        Set<String> finished = new HashSet<>();
        List<TopicHistory> topics = List.copyOf(catalog.topics());
        Set<String> storedIds = new HashSet<>();
        Map<UUID, List<Retraction>> erasures = new HashMap<>();
        for (TopicHistory topic : topics) {
            StoredRetractions stored = new StoredRetractions(topic);
            List<Retraction> rows = new ArrayList<>(stored.erasures());
            rows.forEach(row -> storedIds.add(RetractedSpans.idOf(row)));
            selector.erasures(topic).stream().filter(row -> !stored.has(row)).forEach(rows::add);
            erasures.put(topic.id(), rows);
        }
        if (erasures.values().stream().anyMatch(rows -> !rows.isEmpty())) {
            snapshot.storage().store().forEach(ErasureMarks.PREFIX, object -> finished.add(object.key()));
        }
        topics.forEach(
                topic -> add(topic, catalog.timelines(topic), erasures.getOrDefault(topic.id(), List.of()), finished));
        // The commit that stores an erasure also commits or abandons everything that the backup has read before.
        boolean isAheadOfBackup = Stream.concat(
                        erasures.values().stream().flatMap(List::stream).map(RetractedSpans::idOf),
                        Stream.of(selector.erasureId()))
                .anyMatch(id -> !id.isEmpty() && !storedIds.contains(id));
        boolean mayHoldUnseen = topics.stream()
                .anyMatch(topic -> RunningBackup.mayHoldUnseen(
                        snapshot,
                        topic,
                        erasures.getOrDefault(topic.id(), List.of()).stream()
                                .filter(row -> !storedIds.contains(RetractedSpans.idOf(row)))
                                .toList()));
        this.hasUncommitted = mayHoldUnseen || (isAheadOfBackup && new Sweep(snapshot).hasUncommittedPacks());
    }

    private void add(TopicHistory topic, List<Timeline> timelines, List<Retraction> rows, Set<String> finished) {
        Map<Integer, Timeline> latest = new HashMap<>();
        timelines.forEach(timeline -> latest.put(timeline.partition(), timeline));
        List<Timeline> searched = timelines.stream()
                .filter(timeline ->
                        selector.searches(topic, timeline, timeline.equals(latest.get(timeline.partition()))))
                .toList();
        ErasureMarks marks = new ErasureMarks(topic, rows);
        if (!searched.isEmpty() && !selector.erasureId().isEmpty() && !marks.isEarly(selector.erasureId())) {
            finishing.add(marks.searched(selector.erasureId()));
        }
        List<Retraction> due = new ArrayList<>();
        for (Retraction row : rows) {
            lastErasureMs.merge(topic.id(), row.getTimeMs(), Math::max);
            if (row.getSearch().getExposure() == Exposure.EXPOSURE_ENDED) {
                lastEndedMs.merge(topic.id(), row.getTimeMs(), Math::max);
            }
            String key = marks.finished(row);
            if (finished.contains(key)) {
                continue;
            }
            due.add(row);
            // A running backup may have read the rest before the erasure, and commit it later.
            boolean hasAll = row.getSpansList().stream().allMatch(span -> {
                Timeline timeline = latest.get(span.getPartition());
                return timeline != null && timeline.endOffset() >= span.getEndOffset();
            });
            String searchedKey = marks.searched(RetractedSpans.idOf(row));
            if (marks.isEarly(RetractedSpans.idOf(row))) {
                unfinished.put(topic.id(), ErasedCopies.searchAgain(row));
            } else if (!finished.contains(searchedKey)
                    && !finishing.contains(searchedKey)
                    && mayHaveUnseen(topic, timelines, row)) {
                unfinished.put(topic.id(), searchAdvice(topic, row));
            } else if (hasAll || !topic.isActive()) {
                finishing.add(key);
            } else {
                unfinished.putIfAbsent(
                        topic.id(), "the backup has not read up to the erased records; run it, and prune again");
            }
        }
        timelines.stream()
                .filter(timeline -> !due.isEmpty())
                .forEach(timeline ->
                        byTimeline.put(timeline.id(), new Wanted(timeline, new ErasedSpans(timeline, due), false)));
        searched.forEach(
                timeline -> byTimeline.put(timeline.id(), new Wanted(timeline, new ErasedSpans(timeline, due), true)));
    }

    private static String searchAdvice(TopicHistory topic, Retraction row) {
        return topic.latest().deleted()
                ? "its deleted topic " + topic.name() + " may have records of erasure " + RetractedSpans.idOf(row)
                        + "; " + ErasedCopies.WITHOUT_TOPIC
                : "it may have matching records that the cluster had deleted; " + ErasedCopies.repeat(row)
                        + " and this repository as --repo";
    }

    /** False only if every record here was in the log that the erasure has searched. */
    private boolean mayHaveUnseen(TopicHistory topic, List<Timeline> timelines, Retraction row) {
        if (!row.hasSearch()) {
            return false;
        }
        Map<Integer, SearchedPartition> logs = new HashMap<>();
        row.getSearch().getPartitionsList().forEach(log -> logs.put(log.getPartition(), log));
        Set<Integer> partitions = new HashSet<>();
        for (Timeline timeline : timelines) {
            SearchedPartition log = logs.getOrDefault(timeline.partition(), SearchedPartition.getDefaultInstance());
            if (!partitions.add(timeline.partition())
                    || log.getCompactedEndOffset() > 0
                    || timeline.startOffset() < Math.min(log.getStartOffset(), timeline.endOffset())) {
                return true;
            }
        }
        return snapshot.storedCatalog().topics().stream()
                .filter(other -> !other.id().equals(topic.id()))
                .filter(other -> ReservedNames.formerName(other.name()).equals(topic.name())
                        || row.getSearch().getOriginIdsList().contains(TopicIds.bytes(other.id())))
                .anyMatch(other -> new StoredRetractions(other)
                        .erasures().stream()
                                .noneMatch(own -> RetractedSpans.idOf(own).equals(RetractedSpans.idOf(row))));
    }

    /** Whether any pack may have erased records, also one that an earlier prune has replaced. */
    boolean isActive() {
        return !byTimeline.isEmpty();
    }

    /** The erased records that {@link #changes} has found, without those that the cluster had deleted by the last prune's cutoff. */
    long records() {
        return records;
    }

    boolean hasUnreadable() {
        return hasUnreadable;
    }

    /** Reads the chunks that may have erased records, once. */
    boolean changes(Pack pack) {
        List<Chunk> candidates = pack.chunks().stream().filter(this::mayChange).toList();
        return !candidates.isEmpty() && changedPacks.computeIfAbsent(pack.key(), key -> search(pack, candidates));
    }

    private boolean search(Pack pack, List<Chunk> candidates) {
        long[] removed = {0};
        try {
            snapshot.read(pack, candidates, (chunk, batches) -> {
                removed[0] += count(batches) - count(apply(chunk, batches, true));
                records += count(batches) - count(apply(chunk, batches, false));
            });
        } catch (BackupException failed) {
            if (failed.kind() != BackupException.Kind.CORRUPT) {
                throw failed;
            }
            hasUnreadable = true;
        }
        return removed[0] > 0;
    }

    private static long count(List<ArrivedBatch> batches) {
        return batches.stream()
                .mapToLong(each -> RecordBatch.count(each.batch()))
                .sum();
    }

    boolean mayChange(Chunk chunk) {
        Wanted wanted = byTimeline.get(chunk.timelineId());
        return wanted != null
                && (wanted.isSearched
                        || chunk.startOffset() < wanted.timeline.startOffset()
                        || wanted.spans.mayHave(chunk));
    }

    /** The chunk's batches without the erased records, and without those that no restore returns. */
    List<ArrivedBatch> apply(Chunk chunk, List<ArrivedBatch> batches) {
        return apply(chunk, batches, true);
    }

    private List<ArrivedBatch> apply(Chunk chunk, List<ArrivedBatch> batches, boolean trims) {
        Wanted wanted = byTimeline.get(chunk.timelineId());
        return wanted == null
                ? batches
                : batches.stream().map(each -> apply(wanted, each, trims)).toList();
    }

    private ArrivedBatch apply(Wanted wanted, ArrivedBatch stored, boolean trims) {
        ArrivedBatch left = wanted.spans.removeFrom(stored);
        long startOffset = trims ? wanted.timeline.startOffset() : 0;
        if (!wanted.isSearched && RecordBatch.baseOffset(left.batch()) >= startOffset) {
            return left;
        }
        LongPredicate selected = wanted.isSearched ? selector.offsets(wanted.timeline, left) : offset -> false;
        return new ArrivedBatch(
                BatchSubset.without(left.batch(), selected.or(offset -> offset < startOffset)), left.arrivalMs());
    }

    private String obstacle(Prune.Result swept, long unreadablePacks, boolean isOvertaking) {
        // Only the erasure's command has the selection, so a prune cannot finish its search.
        String again = selector.erasureId().isEmpty() ? "prune again" : "repeat the erasure with --repeat and --repo";
        if (hasUnreadable || unreadablePacks > 0) {
            return "some packs are unreadable; run 'tidemark backup repair', and " + again;
        } else if (swept.refusedObjects() > 0) {
            return "the store has refused to delete replaced objects; " + again + " once their lock has ended";
        } else if (isOvertaking && isActive()) {
            return "a prune or backup that was replaced before its end may still write a pack with the records; "
                    + PackWrites.EXPIRY_MINUTES
                    + " minutes after that, " + again;
        }
        return hasUncommitted
                ? "a running or interrupted backup has uncommitted packs or records; run it, and then " + again
                : "";
    }

    /**
     * Call it after the sweep. Returns what the repository can confirm.
     *
     * @param isOvertaking whether a fenced writer was still writing a pack when the sweep began
     */
    Prune.Outcome finish(Prune.Result swept, Prune.Result whole, boolean isOvertaking) {
        String obstacle = obstacle(swept, whole.unreadablePacks(), isOvertaking);
        if (obstacle.isEmpty() && !finishing.isEmpty()) {
            snapshot.storage().store().deleteUnfinished();
            finishing.forEach(key -> snapshot.storage().create(key, new byte[0]));
        }
        boolean hasDeleted =
                !lastErasureMs.isEmpty() && snapshot.storage().store().mayHaveDeletedData(Layout.PACKS);
        Map<UUID, Prune.Erased> erased = new TreeMap<>();
        lastErasureMs.forEach((topicId, lastMs) -> {
            String reason = unfinished.containsKey(topicId)
                    ? unfinished.getOrDefault(topicId, "")
                    : isActive() && !obstacle.isEmpty() ? obstacle : hasDeleted ? ErasedCopies.VERSIONS : "";
            erased.put(
                    topicId,
                    new Prune.Erased(reason.isEmpty() ? lastMs : 0, reason, lastEndedMs.getOrDefault(topicId, 0L)));
        });
        return new Prune.Outcome(whole, erased, records, obstacle);
    }
}
