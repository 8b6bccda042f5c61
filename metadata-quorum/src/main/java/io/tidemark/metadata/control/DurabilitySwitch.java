// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import java.util.UUID;

/** A topic that becomes flushed has committed records that may not be on disk, until each partition's leader confirms them (R59). */
final class DurabilitySwitch {
    private DurabilitySwitch() {}

    /**
     * Returns whether the command makes the topic's partitions wait for that confirmation. Leaders give none below feature level 13, so
     * the topic keeps a mark until then.
     */
    static boolean begin(ClusterDraft cluster, UUID topicId) {
        TopicConfigs before = TopicConfigs.of(cluster.before(), topicId);
        boolean isSwitched = !isFlushed(before) && isFlushed(cluster.configs(topicId));
        if (cluster.featureLevel() < FeatureLevel.SAFE_DEFAULTS) {
            if (isSwitched) {
                cluster.setTopicConfig(topicId, TopicConfigs.DURABILITY_SWITCHED, "true");
            }
            return false;
        }
        if (before.isMarkedAsSwitched()) {
            cluster.setTopicConfig(topicId, TopicConfigs.DURABILITY_SWITCHED, null);
        }
        return isSwitched || before.isMarkedAsSwitched();
    }

    /** A recovering leader confirms its log anyway. The new epoch voids a confirmation from before the switch. */
    static void awaitFlush(PartitionDraft partition) {
        if (partition.recovery == RecoveryState.RECOVERED) {
            partition.recovery = RecoveryState.UNFLUSHED;
        }
        partition.bumpPartitionEpoch();
    }

    /** Whether the partition's eligible replicas have every committed record on disk. */
    static boolean isAllOnDisk(TopicConfigs topic, PartitionImage partition) {
        return isFlushed(topic) && !topic.isMarkedAsSwitched() && partition.recovery() != RecoveryState.UNFLUSHED;
    }

    private static boolean isFlushed(TopicConfigs topic) {
        return topic.durability() == Durability.FLUSHED;
    }
}
