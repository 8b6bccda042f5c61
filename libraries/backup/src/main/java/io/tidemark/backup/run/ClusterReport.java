// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.Retraction;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Keeps the cluster's record of one location's restorable points equal to what the repository there holds. */
final class ClusterReport {
    private static final long EVERY_MS = 120_000;
    private static final long GRACE_MS = 60_000;

    private final BackupSource source;
    private final String location;
    private final BackupListener listener;

    /** What the cluster has recorded for this location, by topic id. */
    private final Map<UUID, Long> recorded;

    /** The location without symbolic links. If it differs, it is recorded with no restorable point, to be known by either path. */
    private final String resolved;

    private final Set<UUID> recordedAsResolved;

    /** The time of each topic's latest retraction. */
    private final Map<UUID, Long> retractedMs = new HashMap<>();

    private long nextMs = Long.MIN_VALUE;

    ClusterReport(BackupSource source, ObjectStore store, Set<UUID> visibleTopics, BackupListener listener) {
        this.source = source;
        this.location = store.location();
        this.resolved = store.resolvedLocation();
        this.listener = listener;
        this.recorded = new HashMap<>(source.reported(location));
        // A report that names a topic without permission on it is refused.
        recorded.keySet().retainAll(visibleTopics);
        this.recordedAsResolved =
                new HashSet<>(isLinked() ? source.reported(resolved).keySet() : Set.of());
        recordedAsResolved.retainAll(visibleTopics);
    }

    /** The silence after which a continuous backup counts as stopped. It allows for one report that fails. */
    static long silenceMaxMs(long intervalMs) {
        return 2 * Math.max(EVERY_MS, intervalMs) + GRACE_MS;
    }

    private boolean isLinked() {
        return !resolved.equals(location);
    }

    /** Whether the cluster has been backed up to this location before. */
    boolean knowsLocation() {
        return !recorded.isEmpty() || !recordedAsResolved.isEmpty();
    }

    /** Warns, and corrects the record, if the repository holds less than an earlier run reported. */
    void compare(Catalog catalog, boolean created) {
        Map<UUID, Long> held = restorable(catalog);
        List<UUID> behind = recorded.entrySet().stream()
                .filter(topic -> held.getOrDefault(topic.getKey(), 0L) < topic.getValue())
                .map(Map.Entry::getKey)
                .toList();
        if (created && knowsLocation()) {
            listener.onFinding(WarningCode.REPOSITORY_WAS_EMPTY.of(
                    "The cluster was backed up to " + location + " before, but the location was empty."
                            + " If the earlier repository is not mounted, stop this backup and mount it."));
        } else if (!behind.isEmpty()) {
            List<String> names = behind.stream()
                    .flatMap(id -> catalog.topic(id).stream())
                    .map(TopicHistory::name)
                    .toList();
            listener.onFinding(WarningCode.REPOSITORY_OUTDATED.of(
                    names,
                    "The repository " + location + " contains less of "
                            + (names.isEmpty() ? "a topic" : Names.brief(names))
                            + " than an earlier backup reported. Unless 'tidemark backup repair' has run, it may be an"
                            + " older copy. Copying again what the cluster still has."));
        }
        if (!behind.isEmpty()) {
            send(held);
        }
    }

    /** Takes the rows that the next commit stores. */
    void onRetractions(List<Retraction> rows) {
        retractedMs.clear();
        rows.forEach(row -> retractedMs.merge(TopicIds.of(row.getTopicId()), row.getTimeMs(), Math::max));
    }

    /**
     * Each report is a metadata write, so it is sent only occasionally, when a topic first becomes restorable, or to end the cluster's
     * warning that the backup lacks a retraction. Returns whether it was.
     */
    boolean update(Catalog catalog, boolean last) {
        Map<UUID, Long> held = restorable(catalog);
        boolean isNew = held.entrySet().stream().anyMatch(topic -> {
            long recordedMs = recorded.getOrDefault(topic.getKey(), 0L);
            long awaitedMs = retractedMs.getOrDefault(topic.getKey(), 0L);
            return recordedMs == 0 || (recordedMs < awaitedMs && awaitedMs <= topic.getValue());
        });
        if (last || isNew || MonotonicClock.nowMs() >= nextMs) {
            nextMs = MonotonicClock.nowMs() + EVERY_MS;
            return send(held);
        }
        return false;
    }

    String location() {
        return location;
    }

    /** Reports that no topic is known to be restorable from this location. */
    void withdraw() {
        send(Map.of());
    }

    private boolean send(Map<UUID, Long> held) {
        recorded.replaceAll((id, untilMs) -> 0L);
        recorded.putAll(held);
        if (recorded.isEmpty()) {
            return false;
        }
        try {
            source.report(location, Map.copyOf(recorded));
            recorded.keySet().retainAll(held.keySet());
            if (isLinked()) {
                recordResolved(held.keySet());
            }
            return true;
        } catch (TidemarkException e) {
            listener.onFinding(WarningCode.BACKUP_NOT_REPORTED.of(
                    "Failed to report the backup to the cluster, so 'tidemark doctor' may show an outdated one: "
                            + e.getMessage()));
            return false;
        }
    }

    private void recordResolved(Set<UUID> topics) {
        Map<UUID, Long> added = topics.stream()
                .filter(id -> !recordedAsResolved.contains(id))
                .collect(Collectors.toMap(id -> id, id -> 0L));
        if (!added.isEmpty()) {
            source.report(resolved, added);
            recordedAsResolved.addAll(added.keySet());
        }
    }

    private Map<UUID, Long> restorable(Catalog catalog) {
        Map<UUID, Long> held = new HashMap<>();
        catalog.topics().stream()
                .filter(topic -> topic.isActive() || recorded.containsKey(topic.id()))
                .forEach(topic -> catalog.lastRestorableMs(topic).ifPresent(timeMs -> held.put(topic.id(), timeMs)));
        return held;
    }
}
