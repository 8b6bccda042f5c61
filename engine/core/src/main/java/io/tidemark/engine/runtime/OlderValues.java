// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.ErasedCopies;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps readers from the older values of erased keys, which the searched log had compacted and this one may still have. No span hides
 * them, so a new copy would keep them too. Shard thread only.
 */
final class OlderValues {
    private final PartitionKey key;
    private Map<String, Retraction> table = Map.of();

    /** The searches for whole keys that found this partition compacted. */
    private List<Search> searches = List.of();

    /** The replicas have confirmed the erasures up to this time. */
    private long confirmedMs;

    /** The times of the later erasures for which this log has no older value. */
    private final Set<Long> removed = new HashSet<>();

    private record Search(long timeMs, SearchedPartition log) {}

    OlderValues(PartitionKey key) {
        this.key = key;
    }

    /** Whether a read from the offset must wait. */
    boolean withholds(ClusterImage image, long offset, Supplier<ReplicaState> states) {
        follow(image);
        return !searches.isEmpty() && withholds(offset, states.get());
    }

    boolean withholds(long offset, ReplicaState state) {
        boolean isLeader = state.role() == ReplicaState.Role.LEADER;
        for (Search search : searches) {
            long endOffset = search.log.getCompactedEndOffset();
            // A standby that is behind must read its own log to catch up, and stays pending if it has older values.
            boolean isExempt = isLeader
                    && (state.leaderEpoch() == search.log.getLeaderEpoch() || state.highWatermark() < endOffset);
            if (offset < endOffset && !isExempt) {
                return true;
            }
        }
        return false;
    }

    /**
     * The times of the erasures, up to {@code lastMs}, whose older values a pass that begins now would remove. A restored log may never
     * reach the end of one search, which must not hold back the others.
     */
    List<Long> removable(ClusterImage image, long highWatermark, long lastMs) {
        follow(image);
        return removable(highWatermark, lastMs);
    }

    List<Long> removable(long highWatermark, long lastMs) {
        return searches.stream()
                .filter(search -> search.timeMs <= lastMs && highWatermark >= search.log.getCompactedEndOffset())
                .map(Search::timeMs)
                .toList();
    }

    void onRemoved(List<Long> timesMs) {
        removed.addAll(timesMs);
        removed.removeIf(timeMs -> timeMs <= confirmedMs);
        searches = searches.stream()
                .filter(search -> search.timeMs > confirmedMs && !removed.contains(search.timeMs))
                .toList();
    }

    @SuppressWarnings("ReferenceEquality") // Images share a table until it changes.
    private void follow(ClusterImage image) {
        if (image.rows(Retractions.TABLE) != table) {
            table = image.rows(Retractions.TABLE);
            onErasures(Erasures.of(image, key.topicId()));
        }
        if (!searches.isEmpty()) {
            BackupStatus status =
                    image.rows(BackupCommands.TABLE).getOrDefault(key.topicId(), BackupStatus.getDefaultInstance());
            confirmedMs = Math.max(
                    confirmedMs,
                    ErasedCopies.named(status, ErasedCopies.REPLICAS).getErasedUntilMs());
            onRemoved(List.of());
        }
    }

    void onErasures(List<Retraction> rows) {
        searches = Erasures.searchesAfter(rows, confirmedMs).stream()
                .filter(row -> row.getWholeKeys() && !removed.contains(row.getTimeMs()))
                .flatMap(row -> row.getSearch().getPartitionsList().stream()
                        .filter(log -> log.getPartition() == key.partition() && log.getCompactedEndOffset() > 0)
                        .map(log -> new Search(row.getTimeMs(), log)))
                .toList();
    }
}
