// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.roaringbitmap.longlong.Roaring64NavigableMap;

/** Records by partition and offset. Not thread-safe. */
public final class ListedRecords {
    private final Map<TopicPartition, Roaring64NavigableMap> offsets = new HashMap<>();

    /** Adds a record, unless it has it. */
    public void add(TopicPartition partition, long offset) {
        offsets.computeIfAbsent(partition, unused -> new Roaring64NavigableMap())
                .addLong(offset);
    }

    /** Those with a record. */
    public Set<TopicPartition> partitions() {
        return offsets.keySet();
    }

    /** The number of records. */
    public long count() {
        return offsets.values().stream()
                .mapToLong(Roaring64NavigableMap::getLongCardinality)
                .sum();
    }

    /** Tells apart two lists, whatever their topics are called. */
    long digest() {
        return offsets.entrySet().stream()
                .mapToLong(each -> each.getValue().stream()
                        .reduce(each.getKey().partition() + 1, (digest, offset) -> 1_000_003 * digest + offset))
                .sum();
    }

    Roaring64NavigableMap of(TopicPartition partition) {
        return offsets.getOrDefault(partition, new Roaring64NavigableMap());
    }
}
