// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.LogFork;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topic that continues the log of an id from before a switch. franz-go keeps the id with which it began to read a topic,
 * although it takes leaders and epochs from the topic of that name. Thread-safe.
 */
public final class FormerIds {
    private volatile Index index = new Index(-1, Collections.emptyMap());

    private record Index(long imageIndex, Map<UUID, UUID> successors) {}

    /** The topic that a fetch means, if that is not the one with its id; otherwise null. The leader epoch is -1 if it has none. */
    public @Nullable TopicImage successor(ClusterImage image, UUID topicId, int partition, int leaderEpoch) {
        TopicImage own = image.topics().get(topicId);
        if (leaderEpoch < 0 || (own != null && isMeant(own, partition, leaderEpoch))) {
            return null;
        }
        UUID successor = byFormerId(image).get(topicId);
        return successor == null ? null : image.topics().get(successor);
    }

    /** The id of the topic that continues each former one. A former id may still be that of a topic, even of its successor. */
    public Map<UUID, UUID> byFormerId(ClusterImage image) {
        Index current = index;
        if (current.imageIndex() != image.index()) {
            current = new Index(image.index(), Collections.unmodifiableMap(successors(image)));
            index = current;
        }
        return current.successors();
    }

    /** A failback sets the old topic aside, where it can still be read. Its readers have one of its epochs, which begin above 0. */
    private static boolean isMeant(TopicImage own, int partition, int leaderEpoch) {
        return !own.status().getOwner().equals(MirrorLinks.DIVERGED_OWNER)
                || (leaderEpoch > 0
                        && partition >= 0
                        && partition < own.partitions().size()
                        && leaderEpoch <= own.partitions().get(partition).leaderEpoch());
    }

    private static Map<UUID, UUID> successors(ClusterImage image) {
        Map<UUID, UUID> successors = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            TopicStatus status = topic.status();
            if (topic.isDeleted()
                    || status.getOriginsCount() == 0
                    || !status.getOrigins(0).getTopic().equals(topic.name())) {
                continue;
            }
            for (LogFork fork : status.getForksList()) {
                successors.put(Uuids.of(fork.getSourceTopicId()), topic.topicId());
            }
            if (topic.state() == TopicState.TOPIC_STATE_MIRROR) {
                successors.put(Uuids.of(status.getOrigins(0).getTopicId()), topic.topicId());
            }
        }
        return successors;
    }
}
