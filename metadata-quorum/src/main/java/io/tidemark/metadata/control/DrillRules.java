// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.DrillCommands;
import io.tidemark.metadata.command.DrillCommands.ChangeDrill;
import io.tidemark.metadata.control.internal.BrokerIds;
import io.tidemark.metadata.control.internal.ClusterDraft;
import io.tidemark.metadata.control.internal.PartitionDraft;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DrillRecord;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Admits one leader-loss drill at a time and cleans up after it. Starting a drill neither fences its broker nor moves a
 * leader: the controller has to detect the outage like any other.
 */
public final class DrillRules {
    static final long EXPIRY_MS = 30_000;
    /** Far more drills than can run, one at a time, while a request is retried or delayed. */
    static final int USED_IDS_MAX = 256;

    private static final int OUTAGE_MIN_MS = 1_000;
    private static final int OUTAGE_MAX_MS = 120_000;
    private static final int CANARY_REPLICAS = 3;

    private DrillRules() {}

    /** Why the cluster cannot do without this broker now; null if it can. */
    public static @Nullable String blocker(ClusterImage image, int brokerId) {
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.partitions().size() && !topic.isDeleted(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                int others = partition.isr().size() - (partition.isr().contains(brokerId) ? 1 : 0);
                if (partition.replicas().contains(brokerId) && others < partition.minIsr()) {
                    return "partition " + topic.name() + "-" + number + " has " + others
                            + " in-sync replica(s) without broker " + brokerId + " and needs " + partition.minIsr();
                }
                int racks = partition.racksCovered(BrokerIds.without(partition.isr(), List.of(brokerId)));
                if (partition.replicas().contains(brokerId) && racks < partition.minRacks()) {
                    return "partition " + topic.name() + "-" + number + " is in sync in " + racks
                            + " rack(s) without broker " + brokerId + " and needs " + partition.minRacks();
                }
            }
        }
        return null;
    }

    /** Whether the topic is the canary of a drill that was not renewed in time. */
    public static boolean isAbandoned(ClusterImage image, UUID topicId, long timeMs) {
        DrillRecord drill = image.rows(DrillCommands.TABLE).get(topicId);
        return drill != null && drill.getExpiresAtMs() <= timeMs;
    }

    static Decision decide(ClusterDraft cluster, ChangeDrill command) {
        DrillRecord drill = cluster.rows(DrillCommands.TABLE).get(command.drillId());
        return switch (command.action()) {
            case DRILL_ACTION_PREPARE -> drill == null ? prepare(cluster, command) : cluster.done();
            case DRILL_ACTION_START -> drill == null ? ended(cluster) : start(cluster, drill);
            case DRILL_ACTION_RENEW -> drill == null ? ended(cluster) : renew(cluster, drill.toBuilder());
            case DRILL_ACTION_FINISH -> {
                finish(cluster, command.drillId());
                yield cluster.done();
            }
            case DRILL_ACTION_UNSPECIFIED, UNRECOGNIZED -> refuse(cluster, "the request has no drill action");
        };
    }

    private static Decision prepare(ClusterDraft cluster, ChangeDrill command) {
        DrillRecord other = DrillCommands.current(cluster.before());
        if (other != null) {
            return refuse(
                    cluster,
                    "another drill is running on broker " + other.getBrokerId()
                            + "; if its command has died, it ends within " + EXPIRY_MS / 1_000 + " s");
        }
        if (command.outageMs() < OUTAGE_MIN_MS || command.outageMs() > OUTAGE_MAX_MS) {
            return refuse(cluster, "the outage must last " + OUTAGE_MIN_MS + " to " + OUTAGE_MAX_MS + " ms");
        }
        // Finishing deletes the topic with this id, so it must never be one that existed before.
        if (cluster.before().topics().containsKey(command.drillId())
                || command.drillId().equals(new UUID(0, 0))) {
            return refuse(cluster, "the drill id is reserved or in use; generate a new one");
        }
        BrokerImage broker = cluster.broker(command.brokerId());
        if (broker == null || !cluster.takesLeaders(command.brokerId())) {
            return refuse(
                    cluster,
                    "broker " + command.brokerId() + " is unknown, fenced, draining or demoted; choose another");
        }
        String blocker = blocker(cluster.before(), command.brokerId());
        if (blocker != null) {
            return refuse(cluster, blocker);
        }
        List<List<Integer>> assignment = canaryAssignment(cluster, command.brokerId());
        if (assignment.size() < 2) {
            return refuse(cluster, "no other broker can take over; start one");
        }
        // A broker that missed the deletion would take its old logs and epochs for those of the new topic.
        if (cluster.rows(DrillCommands.USED_IDS).containsKey(command.drillId())) {
            return ended(cluster);
        }
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", String.valueOf(assignment.size() - 1));
        if (cluster.clusterConfigs().containsKey(RackMinimum.KEY)) {
            // The canary's replicas are chosen without regard to racks.
            configs.put(RackMinimum.KEY, "1");
        }
        configs.put("cleanup.policy", "delete");
        configs.put("retention.ms", "-1");
        configs.put("retention.bytes", "-1");
        configs.put("delete.grace.ms", "0");
        DrillRecord drill = command.toRow()
                .setBrokerEpoch(broker.brokerEpoch())
                .setExpiresAtMs(cluster.timeMs() + EXPIRY_MS)
                .build();
        cluster.put(DrillCommands.TABLE, drill);
        if (cluster.before().featureLevel() >= FeatureLevel.USED_DRILL_IDS) {
            markUsed(cluster, drill);
        }
        return TopicCreation.decide(
                cluster,
                new ClusterCommand.CreateTopic(
                        command.canaryTopic(),
                        command.drillId(),
                        assignment.size(),
                        assignment.size(),
                        configs,
                        assignment));
    }

    private static void markUsed(ClusterDraft cluster, DrillRecord drill) {
        Collection<DrillRecord> used = cluster.rows(DrillCommands.USED_IDS).values();
        if (used.size() >= USED_IDS_MAX) {
            DrillRecord oldest = Collections.min(used, Comparator.comparingLong(DrillRecord::getExpiresAtMs));
            cluster.remove(DrillCommands.USED_IDS, DrillCommands.USED_IDS.keyOf(oldest));
        }
        cluster.put(DrillCommands.USED_IDS, drill);
    }

    /** The broker leads the first partition and follows the others, whose writes also wait for it. */
    private static List<List<Integer>> canaryAssignment(ClusterDraft cluster, int brokerId) {
        List<Integer> replicas = new ArrayList<>(List.of(brokerId));
        cluster.before().brokers().keySet().stream()
                .filter(id -> !BalancerCommands.isDecommissioned(cluster.before(), id))
                .filter(id -> id != brokerId && cluster.takesLeaders(id))
                .limit(CANARY_REPLICAS - 1)
                .forEach(replicas::add);
        List<List<Integer>> assignment = new ArrayList<>();
        while (assignment.size() < replicas.size()) {
            assignment.add(List.copyOf(replicas));
            Collections.rotate(replicas, -1);
        }
        return assignment;
    }

    private static Decision start(ClusterDraft cluster, DrillRecord drill) {
        if (drill.getStarted()) {
            return cluster.done();
        }
        BrokerImage broker = cluster.broker(drill.getBrokerId());
        PartitionImage canary = cluster.partition(new PartitionKey(DrillCommands.TABLE.keyOf(drill), 0));
        if (broker == null
                || broker.brokerEpoch() != drill.getBrokerEpoch()
                || canary == null
                || canary.leader() != drill.getBrokerId()) {
            return refuse(
                    cluster,
                    "broker " + drill.getBrokerId()
                            + " restarted or lost its leadership before the outage; repeat the drill");
        }
        String blocker = blocker(cluster.before(), drill.getBrokerId());
        return blocker == null ? renew(cluster, drill.toBuilder().setStarted(true)) : refuse(cluster, blocker);
    }

    private static Decision renew(ClusterDraft cluster, DrillRecord.Builder drill) {
        cluster.put(
                DrillCommands.TABLE,
                drill.setExpiresAtMs(cluster.timeMs() + EXPIRY_MS).build());
        return cluster.done();
    }

    /** Does nothing unless the id is that of the drill in progress. */
    static void finish(ClusterDraft cluster, UUID drillId) {
        DrillRecord drill = cluster.rows(DrillCommands.TABLE).get(drillId);
        if (drill == null) {
            return;
        }
        cluster.delete(drillId);
        cluster.forEachPartition((key, partition) -> {
            if (drill.getStarted()
                    && !key.topicId().equals(drillId)
                    && partition.replicas().get(0) == drill.getBrokerId()) {
                PartitionDraft draft = new PartitionDraft(partition);
                LeaderElection.electPreferred(cluster, draft);
                cluster.put(key, draft);
            }
        });
    }

    private static Decision ended(ClusterDraft cluster) {
        return refuse(cluster, "the drill has ended: it expired, or its canary topic was deleted");
    }

    private static Decision refuse(ClusterDraft cluster, String message) {
        return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, message);
    }
}
