// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.record.RecordBatch;
import io.tidemark.text.Times;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides which topic had each name at a time. If a name passed to a new topic between two listings, as after a restore with
 * {@code --replace}, the backup does not know when. The new topic then counts from the time at which the writes moved to it.
 */
record NameHolders(BackupContents backup, RestoreOptions options, PlanFindings findings) {
    record Holder(TopicHistory topic, TopicSettings settings) {}

    private record Handover(TopicHistory older, TopicHistory newer, TopicHistory.Version first) {}

    SortedMap<String, Holder> at(long timeMs) {
        SortedMap<String, Holder> holders = new TreeMap<>();
        backup.catalog()
                .topicsAt(timeMs)
                .forEach((name, topic) -> holders.put(
                        name, new Holder(topic, topic.versionAt(timeMs).settings())));
        List<Handover> handovers = handoversAround(timeMs, holders);
        if (handovers.isEmpty()) {
            return holders;
        }
        Map<UUID, Window> periods = new TreeMap<>();
        for (Handover each : handovers) {
            periods.put(each.newer.id(), new Window(each.newer.notBeforeMs(), timeMs));
            periods.put(each.older.id(), new Window(timeMs + 1, each.first.seenMs()));
        }
        Set<UUID> written = writtenDuring(periods);
        for (Handover each : handovers) {
            String name = each.first.settings().name();
            boolean hasWrites = written.contains(each.newer.id());
            // The records of a later copy prove nothing. Nor does its creation, which another clock has dated.
            boolean isDoubtful = hasWrites && backup.catalog().wasCreatedAfter(each.newer, timeMs);
            boolean moved = hasWrites && !isDoubtful && !written.contains(each.older.id());
            if (moved) {
                holders.put(name, new Holder(each.newer, each.first.settings()));
                TopicHistory.Version aside = each.older.versionAt(each.first.seenMs());
                if (!aside.deleted()) {
                    holders.putIfAbsent(aside.settings().name(), new Holder(each.older, aside.settings()));
                }
            }
            boolean isProven = !isDoubtful && hasWrites != written.contains(each.older.id());

            findings.add(Warnings.errorIf(
                    !isProven,
                    WarningCode.TOPIC_REPLACED.of(
                            name,
                            "Topic " + name + " was replaced between " + Times.format(each.newer.notBeforeMs())
                                    + " and "
                                    + Times.format(each.first.seenMs())
                                    + (isProven ? ". Judging by their writes," : ". Their writes do not show when, and")
                                    + " this restore uses the "
                                    + (moved
                                            ? "newer topic. For the older one, choose an earlier"
                                            : "older topic. For the newer one, choose a later")
                                    + " --to-time.")));
        }
        return holders;
    }

    private List<Handover> handoversAround(long timeMs, Map<String, Holder> holders) {
        Catalog catalog = backup.catalog();
        List<Handover> handovers = new ArrayList<>();
        for (TopicHistory newer : catalog.topics()) {
            TopicHistory.Version first = newer.versions().get(0);
            Holder holder = holders.get(first.settings().name());
            if (holder == null
                    || holder.topic.notBeforeMs() >= newer.notBeforeMs()
                    || !options.selects(first.settings().name())) {
                continue;
            }
            boolean deletedLater = holder.topic.versionAt(first.seenMs()).deleted()
                    && catalog.lastRestorableMs(holder.topic).orElse(-1) >= timeMs;
            // The copy that a failback makes has records with arrival times from before it existed.
            boolean failedOverLater = Failovers.timesOf(holder.topic.versionAt(first.seenMs())).stream()
                    .anyMatch(sinceMs ->
                            sinceMs > timeMs && !Failovers.timesOf(first).contains(sinceMs));
            if (catalog.mayHaveExisted(newer, timeMs) && timeMs < first.seenMs() && !deletedLater && !failedOverLater) {
                handovers.add(new Handover(holder.topic, newer, first));
            }
        }
        return handovers;
    }

    /** The topics with a record that arrived in their period. It stops reading a topic once it has found one. */
    private Set<UUID> writtenDuring(Map<UUID, Window> periods) {
        Set<UUID> written = new TreeSet<>();
        BackupContents selected = backup.select(
                backup.catalog().timelines().stream()
                        .filter(timeline -> periods.containsKey(timeline.topicId()))
                        .map(Timeline::id)
                        .collect(Collectors.toSet()),
                periods.values().stream().mapToLong(Window::firstMs).min().orElseThrow() - 1,
                periods.values().stream().mapToLong(Window::lastMs).max().orElseThrow(),
                GroupSnapshot.EMPTY);
        selected.read(
                selected.packs(),
                chunk -> backup.catalog()
                        .timeline(chunk.timelineId())
                        .filter(timeline -> !written.contains(timeline.topicId()))
                        .map(timeline -> periods.get(timeline.topicId()))
                        .filter(period -> chunk.arrival().firstMs() <= period.lastMs()
                                && period.firstMs() <= chunk.arrival().lastMs())
                        .isPresent(),
                (chunk, batches) -> {
                    UUID topicId = backup.catalog()
                            .timeline(chunk.timelineId())
                            .orElseThrow()
                            .topicId();
                    Window period = Objects.requireNonNull(periods.get(topicId));
                    if (batches.stream()
                            .anyMatch(
                                    each -> RecordBatch.count(each.batch()) > 0 && period.contains(each.arrivalMs()))) {
                        written.add(topicId);
                    }
                });
        return written;
    }
}
