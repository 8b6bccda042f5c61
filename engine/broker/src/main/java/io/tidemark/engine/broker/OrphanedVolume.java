// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.runtime.ImageProgress;
import io.tidemark.engine.runtime.RecoveredPartition;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.ratis.FormattedDirectory;
import io.tidemark.metadata.recovery.RecoveryGaps;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a volume that has outlived its quorum. With {@code format.if.empty}, voters that all lose their volumes create an
 * empty cluster under the same id. A broker that joined it would quarantine every log and report that it is healthy.
 */
final class OrphanedVolume {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedVolume.class);
    private static final long RETRY_MS = 250;
    private static final long BARRIER_TIMEOUT_MS = 5_000;

    private final FormattedDirectory directory;
    private final List<RecoveredPartition> logs;

    OrphanedVolume(FormattedDirectory directory, List<RecoveredPartition> logs) {
        this.directory = directory;
        this.logs = logs;
    }

    /** Why the broker must not register; empty if it may. Before it refuses, it blocks until the image is current. */
    String check(MetadataClient metadata, ImageProgress progress) throws InterruptedException {
        while (!problem(metadata.image()).isEmpty()) {
            try {
                CommandAnswer barrier = metadata.submit(new AlterConfigs(List.of()), BARRIER_TIMEOUT_MS)
                        .toCompletableFuture()
                        .get();
                if (barrier.isOk()) {
                    return problem(progress.reached(barrier.index()).get());
                }
            } catch (ExecutionException unanswered) {
                LOG.debug("Failed to reach the controller; retrying", unanswered);
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MS);
        }
        return "";
    }

    /** A recovered quorum is expected to have forgotten things. */
    String problem(ClusterImage image) {
        BrokerImage registered = image.brokers().get(directory.nodeId());
        if (logs.isEmpty()
                || (registered != null && registered.directoryId().equals(directory.directoryId()))
                || logs.stream()
                        .anyMatch(log -> image.topics().containsKey(log.key().topicId()))
                || RecoveryGaps.separatesIndexes(0, image.index())) {
            return "";
        }
        return "cluster " + directory.clusterId() + " knows neither this volume nor any of its " + logs.size()
                + " log(s), so its voters may have lost their volumes and created it again; mount the voters' volumes,"
                + " or empty " + directory.path() + " if its records are not needed";
    }
}
