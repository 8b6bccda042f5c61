// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The offsets from {@code start} up to, but excluding, {@code end}. */
public record OffsetRange(long start, long end) {
    /** Queries the leaders for the log start offsets and the ends at the consumer's isolation level. */
    public static Map<TopicPartition, OffsetRange> lookUp(Consumer consumer, Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
        Map<TopicPartition, OffsetRange> ranges = new TreeMap<>();
        consumer.endOffsets(partitions)
                .forEach((partition, end) ->
                        ranges.put(partition, new OffsetRange(Objects.requireNonNull(starts.get(partition)), end)));
        return ranges;
    }

    public boolean isEmpty() {
        return start >= end;
    }

    /** The offset, or the nearer bound if it is outside. */
    public long clamp(long offset) {
        return Math.min(end, Math.max(start, offset));
    }
}
