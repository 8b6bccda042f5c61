// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import java.util.SortedSet;
import java.util.TreeSet;

/** Resolves a subscribed topic name. */
final class Subscribed {
    private Subscribed() {}

    /** The partitions of a topic; none when there is no such topic. */
    static SortedSet<PartitionKey> partitions(GroupTopics topics, String name) {
        SortedSet<PartitionKey> partitions = new TreeSet<>();
        GroupTopic topic = topics.byName().get(name);
        if (topic != null) {
            for (int partition = 0; partition < topic.racks().size(); partition++) {
                partitions.add(new PartitionKey(topic.topicId(), partition));
            }
        }
        return partitions;
    }
}
