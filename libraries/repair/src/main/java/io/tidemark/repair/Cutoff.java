// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells the records that preceded an erasure from the later ones, which its repetition must keep. Times alone cannot, because the erasure
 * has the controller's clock, a record has its leader's, and an import may have raised that. Pure.
 *
 * @param unseen by topic and partition, what the first search has not seen; lacks the topics that do not have that search
 * @param own the entry of one partition, which {@link #in} sets; null if its topic lacks the search
 */
record Cutoff(
        String erasureId,
        long timeMs,
        Map<ByteString, Map<Integer, SearchedPartition>> unseen,
        @Nullable SearchedPartition own) {
    /** For anything but a repetition. */
    static final Cutoff NONE = at("", Long.MAX_VALUE);

    static Cutoff at(String erasureId, long timeMs) {
        return new Cutoff(erasureId, timeMs, Map.of(), null);
    }

    /** With the first search, if it is among these rows of a topic. A repetition's search may have missed later records too. */
    Cutoff with(ByteString topicId, List<Retraction> rows) {
        List<Retraction> first =
                rows.stream().filter(row -> row.getId().equals(erasureId)).toList();
        if (first.isEmpty()) {
            return this;
        }
        Map<Integer, SearchedPartition> logs = new HashMap<>(unseen.getOrDefault(topicId, Map.of()));
        first.forEach(row -> row.getSearch().getPartitionsList().forEach(log -> logs.put(log.getPartition(), log)));
        Map<ByteString, Map<Integer, SearchedPartition>> all = new HashMap<>(unseen);
        all.put(topicId, logs);
        return new Cutoff(erasureId, timeMs, all, null);
    }

    /** The cutoff in one partition. Only such a one can judge records. */
    Cutoff in(TransferPartition partition) {
        Map<Integer, SearchedPartition> logs = unseen.get(partition.topicId());
        return new Cutoff(
                erasureId,
                timeMs,
                unseen,
                logs == null ? null : logs.getOrDefault(partition.partition(), SearchedPartition.getDefaultInstance()));
    }

    /**
     * Whether a record may have preceded the erasure. At the offsets that the first search has seen, the erasure names its records itself.
     * At the others, an exact time shows whether a fork has reused the offset.
     */
    boolean admits(long offset, long arrivalMs, boolean isExact) {
        if (arrivalMs <= timeMs) {
            return true;
        } else if (own == null) {
            return !isExact;
        }
        return isUnseen(offset) && (!isExact || !own.hasArrivedUntilMs() || arrivalMs <= own.getArrivedUntilMs());
    }

    /** The same for the record that a dead letter names, which is older than the letter. */
    boolean admitsLetter(long recordOffset, long letterArrivalMs) {
        return letterArrivalMs <= timeMs || isUnseen(recordOffset);
    }

    private boolean isUnseen(long offset) {
        return own != null && offset < unseenEndOffset(own);
    }

    static long unseenEndOffset(SearchedPartition log) {
        return Math.max(log.getStartOffset(), log.getCompactedEndOffset());
    }
}
