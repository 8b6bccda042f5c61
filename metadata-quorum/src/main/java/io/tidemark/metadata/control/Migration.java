// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.MigrateCluster;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ReservedNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Migrates a cluster that is below {@link FeatureLevel#OLDEST_SERVED}, in one log entry. No broker of this release registers before
 * that, so one that is not fenced still runs an older release. A fenced broker keeps its replicas and its eligibility to lead, and
 * can return only with this release.
 */
public final class Migration {
    private static final String RENAMED = ReservedNames.TRANSACTION_TOPIC + ".user";

    private Migration() {}

    /** Whether the cluster exists, and is below the levels at which nodes serve. */
    public static boolean isNeeded(ClusterImage image) {
        return !image.clusterId().isEmpty() && image.featureLevel() < FeatureLevel.OLDEST_SERVED;
    }

    /**
     * Why the migration must wait; null if it need not.
     *
     * @param olderVoters the voters that respond with an older release. A silent voter replays the migration when it returns.
     */
    public static @Nullable String obstacle(ClusterImage image, List<Integer> olderVoters) {
        List<Integer> running = image.brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::brokerId)
                .toList();
        if (!olderVoters.isEmpty()) {
            return "voters " + olderVoters + " run an older release";
        }
        return running.isEmpty() ? null : "brokers " + running + " may still run an older release";
    }

    static Decision decide(ClusterDraft cluster, MigrateCluster command) {
        if (!isNeeded(cluster.before())) {
            return cluster.done();
        }
        String obstacle = obstacle(cluster.before(), List.of());
        if (obstacle != null) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "cannot migrate the cluster: " + obstacle + "; " + FeatureLevel.HOW_TO_MIGRATE);
        }
        if (cluster.before().featureLevel() < FeatureLevel.TRANSACTIONS) {
            freeTransactionTopicName(cluster);
        }
        return FeatureUpgrade.raise(cluster, command.level());
    }

    /** Deleted topics are renamed too, because they can be restored. */
    private static void freeTransactionTopicName(ClusterDraft cluster) {
        String name = RENAMED;
        for (int attempt = 2; isTaken(cluster.before(), name); attempt++) {
            name = RENAMED + attempt;
        }
        for (TopicImage topic : cluster.before().topics().values()) {
            if (topic.name().equals(ReservedNames.TRANSACTION_TOPIC)) {
                cluster.add(topic.withName(name));
            }
        }
    }

    private static boolean isTaken(ClusterImage image, String name) {
        return image.topics().values().stream().anyMatch(topic -> TopicName.collide(topic.name(), name));
    }
}
