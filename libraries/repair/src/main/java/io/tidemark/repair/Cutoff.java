// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells the records that preceded an erasure from the later ones, which its repetition must keep. Times alone cannot, because the erasure
 * has the controller's clock, a record has its leader's, and an import may have raised that. Pure.
 *
 * @param unseen by topic and partition, what the first search has not seen; lacks the topics that do not have that search
 * @param originals the searched topics that were never a copy, and so have no other history
 * @param partition the one whose records it judges, which {@link #in} sets
 */
record Cutoff(
        String erasureId,
        long timeMs,
        Map<ByteString, Map<Integer, SearchedPartition>> unseen,
        Set<ByteString> originals,
        @Nullable TransferPartition partition) {
    /** For anything but a repetition. */
    static final Cutoff NONE = at("", Long.MAX_VALUE);

    static Cutoff at(String erasureId, long timeMs) {
        return new Cutoff(erasureId, timeMs, Map.of(), Set.of(), null);
    }

    /** With the first search, if it is among these rows of a topic. A repetition's search may have missed later records too. */
    Cutoff with(ByteString topicId, List<Retraction> rows) {
        List<Retraction> first = rows.stream().filter(this::isFirst).toList();
        if (first.isEmpty()) {
            return this;
        }
        Map<Integer, SearchedPartition> logs = new HashMap<>(unseen.getOrDefault(topicId, Map.of()));
        first.forEach(row -> row.getSearch().getPartitionsList().forEach(log -> logs.put(log.getPartition(), log)));
        Map<ByteString, Map<Integer, SearchedPartition>> all = new HashMap<>(unseen);
        all.put(topicId, logs);
        return new Cutoff(erasureId, timeMs, all, originals, partition);
    }

    boolean isFirst(Retraction row) {
        return row.getId().equals(erasureId);
    }

    Cutoff withOriginals(Set<ByteString> topicIds) {
        return new Cutoff(erasureId, timeMs, unseen, topicIds, partition);
    }

    /** For records that the searched log may never have had, whatever their offsets. */
    Cutoff inOtherHistory() {
        return withOriginals(Set.of());
    }

    Cutoff in(TransferPartition judged) {
        return new Cutoff(erasureId, timeMs, unseen, originals, judged);
    }

    /** Whether a record that the erasure does not name yet may have preceded it. */
    boolean admits(long offset, long arrivalMs, boolean isExact) {
        Map<Integer, SearchedPartition> logs = partition == null ? null : unseen.get(partition.topicId());
        if (partition == null || logs == null) {
            return arrivalMs <= timeMs || !isExact;
        }
        SearchedPartition log = logs.get(partition.partition());
        if (log != null && offset < unseenEndOffset(log)) {
            // A fork may have reused the offset.
            return arrivalMs <= Math.max(timeMs, log.getArrivedUntilMs()) || !isExact;
        }
        return arrivalMs <= timeMs && !originals.contains(partition.topicId());
    }

    static long unseenEndOffset(SearchedPartition log) {
        return Math.max(log.getStartOffset(), log.getCompactedEndOffset());
    }
}
