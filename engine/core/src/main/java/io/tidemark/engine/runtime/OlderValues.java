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
import java.util.List;
import java.util.Map;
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

    /** The log has no older value for the erasures up to this time. */
    private long removedMs;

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

    /** The time of the last erasure whose older values a pass that begins now would remove; 0 if it is needed for none. */
    long removableMs(ClusterImage image, long highWatermark) {
        follow(image);
        return searches.stream().allMatch(search -> highWatermark >= search.log.getCompactedEndOffset())
                ? searches.stream().mapToLong(Search::timeMs).max().orElse(0)
                : 0;
    }

    void onRemoved(long timeMs) {
        removedMs = Math.max(removedMs, timeMs);
        searches = searches.stream().filter(search -> search.timeMs > removedMs).toList();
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
            onRemoved(ErasedCopies.named(status, ErasedCopies.REPLICAS).getErasedUntilMs());
        }
    }

    void onErasures(List<Retraction> rows) {
        searches = Erasures.searchesAfter(rows, removedMs).stream()
                .filter(Retraction::getWholeKeys)
                .flatMap(row -> row.getSearch().getPartitionsList().stream()
                        .filter(log -> log.getPartition() == key.partition() && log.getCompactedEndOffset() > 0)
                        .map(log -> new Search(row.getTimeMs(), log)))
                .toList();
    }
}
