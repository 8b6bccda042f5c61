// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicLifetimes;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** When topics were created and deleted. A backup or a link learns from it of the topics that none of its listings had. */
public final class Lifetimes {
    /** The most deletions that a cluster keeps. */
    public static final int DELETED_MAX = 1_000;

    /** The topics that became readable at feature level 11 or above, by id. */
    public static final Table<UUID, TopicLifetime> LIVE =
            Table.of("live_topics", TopicLifetime.parser(), row -> Uuids.of(row.getTopicId()));

    /** The last deletions, oldest first. */
    public static final Table<Long, TopicLifetime> DELETED =
            Table.of("deleted_topics", TopicLifetime.parser(), TopicLifetime::getSequence);

    /** At most one row, with the times for which deletions are unknown. */
    public static final Table<Integer, TopicLifetimes> LIMITS =
            Table.of("lifetime_limits", TopicLifetimes.parser(), row -> 0);

    private Lifetimes() {}

    /** The times for which deletions are unknown, without any topic. */
    public static TopicLifetimes limits(ClusterImage image) {
        return image.featureLevel() < FeatureLevel.TOPIC_LIFETIMES
                ? TopicLifetimes.newBuilder()
                        .setUnrecordedUntilMs(Long.MAX_VALUE)
                        .build()
                : image.rows(LIMITS).getOrDefault(0, TopicLifetimes.getDefaultInstance());
    }

    /** The image of a quorum that is recovered at this time. It may have lost the record of any deletion before that. */
    public static ClusterImage afterRecovery(ClusterImage image, long timeMs) {
        if (image.featureLevel() < FeatureLevel.TOPIC_LIFETIMES) {
            return image;
        }
        TopicLifetimes known = limits(image);
        TopicLifetimes unknown = known.toBuilder()
                .setForgottenUntilMs(Math.max(known.getForgottenUntilMs(), timeMs))
                .build();
        return new ClusterImage(
                image.index(),
                image.clusterId(),
                image.brokers(),
                image.topics(),
                image.topicIds(),
                image.clusterConfigs(),
                image.nextProducerId(),
                image.featureLevel(),
                image.tables().apply(TableChanges.NONE.put(LIMITS, unknown)));
    }

    /**
     * The topics that the image proves to be gone. An earlier deletion than the last quorum recovery proves nothing, because
     * the recovery may have lost the topic's return.
     */
    public static Set<UUID> purged(ClusterImage image) {
        long certainAfterMs = limits(image).getForgottenUntilMs();
        return image.rows(DELETED).values().stream()
                .filter(topic -> topic.getDeletedMs() > certainAfterMs)
                .map(topic -> Uuids.of(topic.getTopicId()))
                .filter(id -> !image.topics().containsKey(id))
                .collect(Collectors.toSet());
    }

    /** The lifetimes that began or ended at or after a time, of the topics whose names are all visible. */
    public static TopicLifetimes since(ClusterImage image, long timeMs, Predicate<String> isVisible) {
        return limits(image).toBuilder()
                .addAllTopics(Stream.concat(image.rows(DELETED).values().stream(), image.rows(LIVE).values().stream())
                        .filter(topic -> Math.max(topic.getCreatedMs(), topic.getDeletedMs()) >= timeMs)
                        .filter(topic -> topic.getNamesList().stream().allMatch(isVisible))
                        .toList())
                .build();
    }
}
