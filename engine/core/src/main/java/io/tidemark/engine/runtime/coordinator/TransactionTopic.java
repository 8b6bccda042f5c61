// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TransactionCall;
import io.tidemark.wire.ReservedNames;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The topic that holds the state of transactional ids: compacted, created on first use and written by coordinators
 * only. An id belongs to the partition that it hashes to, so the number of partitions must never change.
 */
public final class TransactionTopic {
    /** Its name. */
    public static final String NAME = ReservedNames.TRANSACTION_TOPIC;

    private TransactionTopic() {}

    /** Like the offsets topic, but it never follows a cluster default that allows unclean elections. */
    static ClusterCommand.CreateTopic creation(ClusterImage image, TransactionHost.Settings settings) {
        ClusterCommand.CreateTopic like = OffsetsTopic.creation(
                image, settings.partitionCount(), settings.replicationFactor(), settings.minInsyncReplicas());
        SortedMap<String, String> configs = new TreeMap<>(like.configs());
        configs.put("segment.bytes", TopicConfigs.TRANSACTION_SEGMENT_BYTES);
        configs.put(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE.name(), "false");
        return new ClusterCommand.CreateTopic(
                NAME, like.topicId(), like.partitionCount(), like.replicationFactor(), configs, List.of());
    }

    /** The partition whose coordinator serves a call other than a marker. */
    static @Nullable PartitionKey partitionOf(ClusterImage image, TransactionCall call) {
        if (call.hasLookup()) {
            TopicImage topic = of(image);
            return topic == null
                    ? null
                    : new PartitionKey(topic.topicId(), call.getLookup().getPartition());
        }
        return partitionOf(
                image,
                call.hasGrant()
                        ? call.getGrant().getTransactionalId()
                        : call.getAbort().getTransactionalId());
    }

    /** The topic; null until it exists. */
    public static @Nullable TopicImage of(ClusterImage image) {
        return image.topic(NAME);
    }

    /** The partition of a transactional id, by the hash of {@link OffsetsTopic#partitionOf}; null without the topic. */
    public static @Nullable PartitionKey partitionOf(ClusterImage image, String transactionalId) {
        TopicImage topic = of(image);
        return topic == null
                ? null
                : new PartitionKey(
                        topic.topicId(),
                        OffsetsTopic.partitionOf(
                                transactionalId, topic.partitions().size()));
    }
}
