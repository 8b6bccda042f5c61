// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.capture.Capture;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.HistoryPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Finds a start from older data even if no log that the backup had read was affected. The repository keeps the cluster's position in its
 * history, which such a cluster lacks. It also keeps what the cluster has recorded of the backup, which only advances. That covers
 * a repository without a position, and the report that follows the last position.
 */
final class ClusterWitness {
    private static final int TOPICS_MAX = 4;
    private static final int BROKERS_MAX = 8;

    private final BackupSource source;
    private final RepositoryWriter writer;
    private final LostMetadata lost;
    private Author.Cluster seen;

    ClusterWitness(BackupSource source, RepositoryWriter writer, BackupOptions options) {
        this.lost = new LostMetadata(source, options, writer.acls());
        this.source = source;
        this.writer = writer;
        this.seen = writer.state()
                .author(Author.Role.BACKUP)
                .map(Author::cluster)
                .orElse(new Author.Cluster(List.of(), "", Map.of(), false, null));
    }

    /** Follows a listing, and precedes its saving and the next report. The capture's next commit has both the findings and the new evidence. */
    void check(Set<UUID> listed, Capture capture) {
        checkHistory(listed, capture);
        checkReports(listed).ifPresent(capture::onRollback);
    }

    private void checkHistory(Set<UUID> listed, Capture capture) {
        Author.Position known = Objects.requireNonNullElse(seen.position(), new Author.Position(0, 0, 0));
        ClusterHistory history = lost.requireNone(seen.position(), capture.catalog(), listed);
        if (history.hasRollback()) {
            ControllerTerm term = history.getRollback();
            // The lost history lasted at least until the previous listing, so no earlier restart was the rollback.
            long afterMs = Math.max(term.getPreviousMs(), capture.catalog().listedMs());
            capture.onRollback(new Window(Math.min(afterMs, term.getStartedMs()), term.getStartedMs()));
        }
        history.getRestartsList().forEach(term -> capture.onRestart(term.getPreviousMs(), term.getStartedMs()));
        HistoryPosition now = history.getPosition();
        // The node that responds may lag.
        if (now.getTermStartedMs() > known.termStartedMs()
                || (now.getTermId() == known.termId() && now.getIndex() > known.index())) {
            Author.Position position = new Author.Position(now.getTermId(), now.getTermStartedMs(), now.getIndex());
            seen = new Author.Cluster(seen.brokers(), seen.location(), seen.reportedMs(), true, position);
            writer.setCluster(seen);
        }
    }

    /** Returns the times within which the cluster was rolled back, if it was. */
    private Optional<Window> checkReports(Set<UUID> listed) {
        Map<UUID, Long> recorded = seen.reportedMs().isEmpty() ? Map.of() : source.reported(seen.location());
        Map<UUID, Long> kept = new TreeMap<>(seen.reportedMs());
        long lostMs = -1;
        for (Map.Entry<UUID, Long> topic : seen.reportedMs().entrySet()) {
            Long untilMs = recorded.get(topic.getKey());
            // A backup withdraws its point with 0.
            if (listed.contains(topic.getKey()) && (untilMs == null || (untilMs > 0 && untilMs < topic.getValue()))) {
                lostMs = Math.max(lostMs, topic.getValue());
                kept.compute(topic.getKey(), (id, earlier) -> untilMs);
            }
        }
        set(source.brokers().stream().limit(BROKERS_MAX).toList(), seen.location(), kept);
        return lostMs < 0 ? Optional.empty() : Optional.of(new Window(lostMs, Math.max(lostMs, source.nowMs())));
    }

    /** Reads the report back, because the controller limits it to its own clock. The oldest topics are the likeliest to remain. */
    void onReported(String location, Catalog catalog) {
        Map<UUID, Long> recorded;
        try {
            recorded = source.reported(location);
        } catch (TidemarkException unavailable) {
            // The previous record is still a lower bound.
            return;
        }
        Map<UUID, Long> kept = new TreeMap<>();
        catalog.topics().stream()
                .filter(topic -> topic.isActive() && recorded.getOrDefault(topic.id(), 0L) > 0)
                .sorted(Comparator.comparingLong(
                        topic -> topic.name().equals(TopicSettings.GROUP_OFFSETS) ? -1 : topic.notBeforeMs()))
                .limit(TOPICS_MAX)
                .forEach(topic -> kept.put(topic.id(), recorded.getOrDefault(topic.id(), 0L)));
        set(seen.brokers(), location, kept);
    }

    private void set(List<String> brokers, String location, Map<UUID, Long> reportedMs) {
        seen = new Author.Cluster(brokers, location, reportedMs, true, seen.position());
        writer.setCluster(seen);
    }
}
