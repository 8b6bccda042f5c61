// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import io.tidemark.client.TopicPartition;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The brokers, and the topics that the caller may describe, by name. */
public record Topology(DescribeClusterResponse cluster, SortedMap<String, TopicDescription> topics) {
    public static Topology of(DescribeClusterResponse cluster, List<TopicDescription> topics) {
        SortedMap<String, TopicDescription> byName = new TreeMap<>();
        topics.forEach(topic -> byName.put(topic.getName(), topic));
        return new Topology(cluster, Collections.unmodifiableSortedMap(byName));
    }

    public static boolean isInternal(String topic) {
        return ReservedNames.isInternalTopic(topic);
    }

    /** The topics whose names match, in order, with internal topics last. */
    public Stream<TopicDescription> matching(Predicate<String> name) {
        return topics.values().stream()
                .filter(topic -> name.test(topic.getName()))
                .sorted(Comparator.comparing(topic -> isInternal(topic.getName())));
    }

    /** Whether a request for the partition's offsets can succeed. One for any other partition would time out. */
    boolean isReadable(TopicPartition partition) {
        TopicDescription topic = topics.get(partition.topic());
        return topic != null
                && topic.getStatus().getState() != TopicState.TOPIC_STATE_RESTORING
                && partition.partition() < topic.getPartitionsCount()
                && topic.getPartitions(partition.partition()).getLeader() >= 0;
    }
}
