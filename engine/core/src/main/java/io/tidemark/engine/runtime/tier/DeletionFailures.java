// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TierDeletionFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/** The partitions whose last sweep or purge has left unused objects in the store. Thread-safe. */
final class DeletionFailures {
    private static final int TOPICS_MAX = 100;

    private final Map<PartitionKey, String> reasons = new ConcurrentSkipListMap<>();

    /** An empty reason ends the failure. */
    void set(PartitionKey key, String reason) {
        if (reason.isEmpty()) {
            reasons.remove(key);
        } else {
            reasons.put(key, reason);
        }
    }

    void retain(Predicate<PartitionKey> isSweptHere) {
        reasons.keySet().removeIf(isSweptHere.negate());
    }

    List<TierDeletionFailure> byTopic(ClusterImage image) {
        Map<UUID, TierDeletionFailure.Builder> topics = new LinkedHashMap<>();
        reasons.forEach((key, reason) -> {
            TopicImage topic = image.topics().get(key.topicId());
            TierDeletionFailure.Builder failure =
                    topics.computeIfAbsent(key.topicId(), id -> TierDeletionFailure.newBuilder()
                            .setTopicId(Uuids.toBytes(id))
                            .setTopic(topic == null ? "" : topic.name())
                            .setReason(reason));
            failure.setPartitionCount(failure.getPartitionCount() + 1);
        });
        return topics.values().stream()
                .limit(TOPICS_MAX)
                .map(TierDeletionFailure.Builder::build)
                .toList();
    }
}
