// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import org.jspecify.annotations.Nullable;

/**
 * The topic that holds the state of transactional ids: compacted, created on first use and written by coordinators
 * only. An id belongs to the partition that it hashes to, so the number of partitions must never change.
 */
public final class TransactionTopic {
    /** Its name. */
    public static final String NAME = "__transaction_state";

    private TransactionTopic() {}

    /** The topic; null until it exists. Below the feature level, a topic of that name is a user's. */
    public static @Nullable TopicImage of(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.TRANSACTIONS ? image.topic(NAME) : null;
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
