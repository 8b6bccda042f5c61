// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.console.schema.RecordDecoder;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.Map;

/**
 * The partitions that a request reads, and what it reads them with.
 *
 * @param logs the readable offsets of those that are online, in order of partition
 * @param wantedCount how many partitions the request names
 * @param held the offsets after the readable ones, which open transactions hold back
 */
record Selection(
        Consumer consumer,
        RecordDecoder decoder,
        TopicDescription topic,
        Map<TopicPartition, OffsetRange> logs,
        int wantedCount,
        long held) {
    /** Why records may be missing. */
    List<String> gaps() {
        return logs.size() < wantedCount
                ? List.of(
                        "Offline partitions were not read: " + (wantedCount - logs.size()) + " of " + wantedCount + ".")
                : List.of();
    }
}
