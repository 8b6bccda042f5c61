// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.MigrateCluster;
import io.tidemark.metadata.control.Migration;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Submits the {@link Migration} once nothing is in its way, and logs what is. Controller thread only. */
final class MigrationDuty {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationDuty.class);
    private static final long AGAIN_MS = 500;
    private static final long WARN_MS = 10_000;

    private final VoterDiscovery discovery;
    private long activeNanos;
    private long dueMs;
    private long warnMs;

    MigrationDuty(VoterDiscovery discovery) {
        this.discovery = discovery;
    }

    void onActive(long nowMs) {
        activeNanos = System.nanoTime();
        dueMs = nowMs;
        warnMs = nowMs + WARN_MS;
    }

    Optional<ClusterCommand> due(ClusterImage image, long nowMs) {
        if (nowMs - dueMs < 0 || !discovery.hasPolledSince(activeNanos)) {
            return Optional.empty();
        }
        List<Integer> olderVoters = discovery.votersBelow(FeatureLevel.LATEST);
        String obstacle = Migration.obstacle(image, olderVoters);
        if (obstacle == null) {
            dueMs = nowMs + AGAIN_MS;
            return Optional.of(new MigrateCluster(FeatureLevel.LATEST));
        }
        if (nowMs - warnMs >= 0) {
            warnMs = nowMs + WARN_MS;
            LOG.warn(
                    "Cannot migrate the cluster from feature level {}: {}; {}",
                    image.featureLevel(),
                    obstacle,
                    FeatureLevel.HOW_TO_MIGRATE);
        }
        return Optional.empty();
    }
}
