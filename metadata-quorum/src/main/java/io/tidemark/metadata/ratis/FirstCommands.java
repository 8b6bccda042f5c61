// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.command.BeginTerm;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.FormatCluster;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ControllerTerm;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The commands with which a controller begins: it formats a new cluster, and records its term. Each is repeated until the image shows it,
 * since an attempt's outcome may never be known. Controller thread only.
 */
final class FirstCommands {
    private static final long AGAIN_MS = 500;

    private final SecureRandom random = new SecureRandom();
    private final long processStartedMs = System.currentTimeMillis();
    private final String clusterId;
    private final long marginMs;
    private ControllerTerm term = ControllerTerm.getDefaultInstance();
    private long formatDueMs;
    private long termDueMs;

    /** @param marginMs how long brokers can accept records after the last entry of the metadata log */
    FirstCommands(String clusterId, long marginMs) {
        this.clusterId = clusterId;
        this.marginMs = marginMs;
    }

    /** @param lastEntryMs the wall clock of the last command in the log; 0 if the log has none */
    void onActive(long lastEntryMs, long nowMs) {
        term = ControllerTerm.newBuilder()
                .setId(random.nextLong())
                .setStartedMs(System.currentTimeMillis())
                .setPreviousMs(lastEntryMs)
                .setFollowsStop(lastEntryMs < processStartedMs)
                .setMarginMs(marginMs)
                .build();
        formatDueMs = nowMs;
        termDueMs = nowMs;
    }

    Optional<ClusterCommand> due(ClusterImage image, long nowMs) {
        if (image.clusterId().isEmpty() && nowMs - formatDueMs >= 0) {
            formatDueMs = nowMs + AGAIN_MS;
            // Start producer ids at random, so that those of a restored copy do not collide with the original's.
            return Optional.of(new FormatCluster(clusterId, random.nextLong() >>> 24));
        }
        ControllerTerm last = new ControllerTerms(image).last();
        if (image.featureLevel() < FeatureLevel.OLDEST_SERVED
                || (last != null && last.getId() == term.getId())
                || nowMs - termDueMs < 0) {
            return Optional.empty();
        }
        termDueMs = nowMs + AGAIN_MS;
        return Optional.of(new BeginTerm(term));
    }
}
