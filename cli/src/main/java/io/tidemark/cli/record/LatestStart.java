// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Starts a member at the end of the partitions in which its group has no offset. Unlike {@code auto.offset.reset=latest}, it does not
 * also skip the remaining records when retention overtakes the group. A partition that is added later is read from its beginning.
 */
final class LatestStart implements RebalanceListener {
    private final GroupConsumer consumer;
    private final String topic;
    private List<TopicPartition> original = List.of();

    LatestStart(GroupConsumer consumer, String topic) {
        this.consumer = consumer;
        this.topic = topic;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        if (original.isEmpty()) {
            original = consumer.partitionsFor(topic);
        }
        List<TopicPartition> unread = new ArrayList<>(partitions);
        unread.retainAll(original);
        unread.removeAll(consumer.committed(partitions).keySet());
        if (!unread.isEmpty()) {
            consumer.seekToEnd(unread);
        }
    }
}
