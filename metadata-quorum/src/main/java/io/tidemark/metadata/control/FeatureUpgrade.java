// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.UpgradeFeatures;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ReservedNames;
import java.util.List;

/**
 * Raises the cluster's feature level. Every registered broker must support the new one, those too that are away and may
 * come back. It is never lowered: what was written since may mean nothing to the older software.
 */
final class FeatureUpgrade {

    private FeatureUpgrade() {}

    static Decision decide(ClusterDraft cluster, UpgradeFeatures command) {
        int present = cluster.before().featureLevel();
        if (command.level() < present) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "the cluster has feature level " + present + " and cannot be downgraded to " + command.level());
        }
        List<Integer> behind = cluster.before().brokers().values().stream()
                .filter(broker -> command.level() > present && broker.supportedLevel() < command.level())
                .map(BrokerImage::brokerId)
                .toList();
        if (!behind.isEmpty()) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "brokers " + behind + " do not support feature level " + command.level()
                            + "; upgrade them, or unregister those that are decommissioned");
        }
        // A deleted topic counts until it is purged, because it can be restored.
        if (present < FeatureLevel.TRANSACTIONS
                && command.level() >= FeatureLevel.TRANSACTIONS
                && cluster.before().topics().values().stream()
                        .anyMatch(topic -> topic.name().equals(ReservedNames.TRANSACTION_TOPIC))) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "feature level " + FeatureLevel.TRANSACTIONS + " reserves the topic name "
                            + ReservedNames.TRANSACTION_TOPIC
                            + "; rename that topic, or delete it without a grace period");
        }
        return raise(cluster, command.level());
    }

    static Decision raise(ClusterDraft cluster, int level) {
        cluster.setFeatureLevel(level);
        if (cluster.before().featureLevel() < FeatureLevel.MOVES_PAST_ABSENT_REPLICAS
                && level >= FeatureLevel.MOVES_PAST_ABSENT_REPLICAS) {
            Reassignment.completeAllReady(cluster);
        }
        for (TopicImage topic : cluster.before().topics().values()) {
            if (DurabilitySwitch.begin(cluster, topic.topicId())) {
                cluster.forEachPartition(topic, (key, partition) -> {
                    PartitionDraft draft = new PartitionDraft(partition);
                    DurabilitySwitch.awaitFlush(draft);
                    cluster.put(key, draft);
                });
            }
        }
        return cluster.done();
    }
}
