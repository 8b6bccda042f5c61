// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic to create, with replication factor 3 and min.insync.replicas 2.
 *
 * @param name topic name
 * @param partitionCount number of partitions
 * @param configs further topic configs, which both systems know
 */
public record TopicSpec(String name, int partitionCount, Map<String, String> configs) {
    /** Replicas of each partition. */
    public static final short REPLICATION_FACTOR = 3;

    /** In-sync replicas without which nothing is acknowledged. */
    public static final String MIN_IN_SYNC = "2";

    /** Largest batch that the topics take, in bytes. */
    public static final int MAX_BATCH_BYTES = 2 << 20;

    /** Without further configs. */
    public TopicSpec(String name, int partitionCount) {
        this(name, partitionCount, Map.of());
    }

    List<TopicPartition> partitions() {
        return IntStream.range(0, partitionCount)
                .mapToObj(partition -> new TopicPartition(name, partition))
                .toList();
    }
}
