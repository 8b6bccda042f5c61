// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/**
 * A topic. Both collections are persistent: a changed copy shares all that did not change.
 *
 * @param topicId id, never used twice
 * @param name name, unique among live topics
 * @param partitions partitions by number; immutable
 * @param configs configs set on this topic; immutable
 * @param purgeAtMs when a deleted topic is purged, in milliseconds since 1970-01-01 UTC; {@link #LIVE} for a topic that
 *     is not deleted
 * @param status state, owner, origins and cleanup hold
 */
public record TopicImage(
        UUID topicId,
        String name,
        List<PartitionImage> partitions,
        SortedMap<String, String> configs,
        long purgeAtMs,
        TopicStatus status) {

    /** A topic that is not deleted. */
    public static final long LIVE = -1;

    /** Takes any collections; keeps persistent ones as they are and copies others. */
    public TopicImage {
        partitions = partitions instanceof TreePVector ? partitions : TreePVector.from(partitions);
        configs = configs instanceof TreePMap ? configs : TreePMap.from(configs);
    }

    /** A topic that is not deleted. */
    public TopicImage(UUID topicId, String name, List<PartitionImage> partitions, SortedMap<String, String> configs) {
        this(topicId, name, partitions, configs, LIVE);
    }

    /** A writable topic. */
    public TopicImage(
            UUID topicId,
            String name,
            List<PartitionImage> partitions,
            SortedMap<String, String> configs,
            long purgeAtMs) {
        this(topicId, name, partitions, configs, purgeAtMs, TopicStatus.getDefaultInstance());
    }

    /** The state of the topic as a whole; never {@code UNSPECIFIED}. */
    public TopicState state() {
        return status.getState() == TopicState.TOPIC_STATE_UNSPECIFIED
                ? TopicState.TOPIC_STATE_WRITABLE
                : status.getState();
    }

    /** The state that a partition enforces. It changes only together with the partition's leader epoch. */
    public TopicState state(int partition) {
        boolean promoted = state() == TopicState.TOPIC_STATE_PROMOTING && forkOffset(partition) >= 0;
        return promoted ? TopicState.TOPIC_STATE_WRITABLE : state();
    }

    /** The log end offset at which the partition's writer last moved to or from this cluster; -1 if it never did. */
    public long forkOffset(int partition) {
        return partition < status.getForkOffsetsCount() ? status.getForkOffsets(partition) : -1;
    }

    /** This topic with another status. */
    public TopicImage withStatus(TopicStatus changed) {
        return new TopicImage(topicId, name, partitions, configs, purgeAtMs, changed);
    }

    /** This topic with another name. */
    public TopicImage withName(String changed) {
        return new TopicImage(topicId, changed, partitions, configs, purgeAtMs, status);
    }

    /** Whether the topic is deleted and can still be had back: it has no name, no leaders and no clients. */
    public boolean isDeleted() {
        return purgeAtMs != LIVE;
    }

    /** This topic with one partition replaced. Takes logarithmic time. */
    public TopicImage withPartition(int partition, PartitionImage changed) {
        return new TopicImage(
                topicId, name, persistentPartitions().with(partition, changed), configs, purgeAtMs, status);
    }

    /** This topic with other configs. */
    public TopicImage withConfigs(SortedMap<String, String> changed) {
        return new TopicImage(topicId, name, partitions, changed, purgeAtMs, status);
    }

    /** This topic with other partitions. */
    public TopicImage withPartitions(List<PartitionImage> changed) {
        return new TopicImage(topicId, name, changed, configs, purgeAtMs, status);
    }

    /** This topic marked as deleted, to be purged at a time in milliseconds since 1970-01-01 UTC. */
    public TopicImage deletedUntil(long timeMs) {
        return new TopicImage(topicId, name, partitions, configs, timeMs, status);
    }

    /** This topic not deleted. */
    public TopicImage undeleted() {
        return new TopicImage(topicId, name, partitions, configs, LIVE, status);
    }

    private TreePVector<PartitionImage> persistentPartitions() {
        return partitions instanceof TreePVector<PartitionImage> vector ? vector : TreePVector.from(partitions);
    }
}
