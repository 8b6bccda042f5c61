// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import java.util.List;
import java.util.UUID;

/**
 * A topic of the source cluster.
 *
 * @param topicId changes when the topic is recreated
 * @param originClusterIds the clusters that the source itself mirrors this topic from, directly or not; empty unless it is a mirror
 * @param cleanupHeld whether its retention and compaction are suspended
 * @param isWritable whether producers can write to it there
 */
public record SourceTopic(
        String name,
        UUID topicId,
        int partitions,
        List<String> originClusterIds,
        boolean cleanupHeld,
        boolean isWritable) {
    /** A topic that is writable unless it is a mirror. */
    public SourceTopic(String name, UUID topicId, int partitions, List<String> originClusterIds, boolean cleanupHeld) {
        this(name, topicId, partitions, originClusterIds, cleanupHeld, originClusterIds.isEmpty());
    }

    /** A topic without a hold. */
    public SourceTopic(String name, UUID topicId, int partitions, List<String> originClusterIds) {
        this(name, topicId, partitions, originClusterIds, false);
    }
}
