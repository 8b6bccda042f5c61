// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The content of a commit. At most one component is set.
 *
 * @param sealedIndex the key of an index object that replaces the entries of all commits since the previous one
 */
public record Change(
        @Nullable Append append,
        @Nullable String sealedIndex,
        @Nullable Removal removal) {
    public static final Change NONE = new Change(null, null, null);

    /**
     * New data, with the topics and timelines that changed.
     *
     * @param missed the entries to add to those of earlier commits; null if there are none
     */
    public record Append(
            long listedMs,
            List<TopicHistory> topics,
            List<Timeline> timelines,
            Index index,
            @Nullable List<MissedTopic> missed) {
        public Append {
            missed = missed == null || missed.isEmpty() ? null : List.copyOf(missed);
        }

        /** Without missed topics. */
        public Append(long listedMs, List<TopicHistory> topics, List<Timeline> timelines, Index index) {
            this(listedMs, topics, timelines, index, null);
        }
    }

    /**
     * The result of a prune.
     *
     * @param prunedBeforeMs the new lower bound of each remaining topic's windows
     * @param startOffsets the new start offsets, by timeline id
     * @param replacedIndexes how many index objects, from the first, {@code indexes} replaces
     * @param retired all index objects that remain in their grace period
     */
    public record Removal(
            Set<UUID> topics,
            Set<Integer> timelines,
            Map<UUID, Long> prunedBeforeMs,
            Map<Integer, Long> startOffsets,
            int replacedIndexes,
            List<String> indexes,
            List<Retired> retired) {}

    /** Replaced index objects. They and their packs are kept for restores that began before {@code sinceMs}. */
    public record Retired(long sinceMs, List<String> indexes) {}

    public static Change of(Append append) {
        return new Change(append, null, null);
    }

    public static Change of(Removal removal) {
        return new Change(null, null, removal);
    }

    public static Change seal(String indexKey) {
        return new Change(null, indexKey, null);
    }
}
