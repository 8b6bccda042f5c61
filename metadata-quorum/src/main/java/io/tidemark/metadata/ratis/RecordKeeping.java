// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.PurgeTopics;
import io.tidemark.metadata.command.SetVoterRacks;
import io.tidemark.metadata.control.DrillRules;
import io.tidemark.metadata.control.Migration;
import io.tidemark.metadata.control.ReplicaGrowth;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.VoterRacks;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The commands that keep the image current with the software, the wall clock, the voters and the brokers. Controller thread only. */
final class RecordKeeping {
    private static final long AGAIN_MS = 500;

    private final VoterDiscovery discovery;
    private final MigrationDuty migration;
    private long purgeDueMs;
    private long racksDueMs;
    private long growthDueMs;

    RecordKeeping(VoterDiscovery discovery) {
        this.discovery = discovery;
        this.migration = new MigrationDuty(discovery);
    }

    void onActive(long nowMs) {
        migration.onActive(nowMs);
        purgeDueMs = nowMs;
        racksDueMs = nowMs;
        growthDueMs = nowMs;
    }

    List<ClusterCommand> due(ClusterImage image, long nowMs) {
        if (image.featureLevel() < FeatureLevel.OLDEST_SERVED) {
            return Migration.isNeeded(image)
                    ? migration.due(image, nowMs).stream().toList()
                    : List.of();
        }
        List<ClusterCommand> due = new ArrayList<>();
        List<UUID> overdue = overdue(image);
        if (!overdue.isEmpty() && nowMs - purgeDueMs >= 0) {
            purgeDueMs = nowMs + AGAIN_MS;
            due.add(new PurgeTopics(overdue));
        }
        if (nowMs - racksDueMs >= 0) {
            racksDueMs = nowMs + AGAIN_MS;
            SortedMap<Integer, String> racks = discovery.racks(nodeId -> VoterRacks.of(image, nodeId));
            if (racks.values().stream().allMatch(String::isEmpty)) {
                racks = new TreeMap<>();
            }
            if (!racks.equals(VoterRacks.all(image))) {
                due.add(new SetVoterRacks(racks));
            }
        }
        if (nowMs - growthDueMs >= 0) {
            growthDueMs = nowMs + AGAIN_MS;
            List<ClusterCommand.ReplicaChange> moves = ReplicaGrowth.due(image);
            if (!moves.isEmpty()) {
                due.add(new ClusterCommand.ReassignPartitions(moves));
            }
        }
        return due;
    }

    /** Topics whose grace period has ended, and the canary topic of an abandoned drill. */
    private static List<UUID> overdue(ClusterImage image) {
        long timeMs = System.currentTimeMillis();
        return image.topics().values().stream()
                .filter(topic -> (topic.isDeleted() && topic.purgeAtMs() <= timeMs)
                        || DrillRules.isAbandoned(image, topic.topicId(), timeMs))
                .map(TopicImage::topicId)
                .toList();
    }
}
