// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.DrillCommands;
import io.tidemark.metadata.command.DrillCommands.ChangeDrill;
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
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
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
    private static final int CANARY_SIDE = 2;

    private DrillRules() {}

    /** Why the cluster cannot do without all of these brokers now; null if it can. */
    public static @Nullable String blocker(ClusterImage image, Collection<Integer> brokerIds) {
        String lost = brokerIds.size() == 1 ? "broker " + brokerIds.iterator().next() : "brokers " + brokerIds;
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.partitions().size() && !topic.isDeleted(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (Collections.disjoint(partition.replicas(), brokerIds)) {
                    continue;
                }
                List<Integer> others = BrokerIds.without(partition.isr(), List.copyOf(brokerIds));
                if (others.size() < partition.minIsr()) {
                    return "partition " + topic.name() + "-" + number + " has " + others.size()
                            + " in-sync replica(s) without " + lost + " and needs " + partition.minIsr();
                }
                int racks = partition.racksCovered(others);
                if (racks < partition.minRacks()) {
                    return "partition " + topic.name() + "-" + number + " is in sync in " + racks + " rack(s) without "
                            + lost + " and needs " + partition.minRacks();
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
        List<Integer> lost = failing(cluster, command);
        String objection = objection(cluster, command, lost);
        if (objection != null) {
            return refuse(cluster, objection);
        }
        List<Integer> replicas = canaryReplicas(cluster, lost);
        long remaining = replicas.stream().filter(id -> !lost.contains(id)).count();
        if (remaining == 0) {
            return refuse(cluster, "no other broker can take over; start one");
        }
        // A broker that missed the deletion would take its old logs and epochs for those of the new topic.
        if (cluster.rows(DrillCommands.USED_IDS).containsKey(command.drillId())) {
            return ended(cluster);
        }
        List<Long> epochs = lost.stream()
                .map(id -> Objects.requireNonNull(cluster.broker(id)).brokerEpoch())
                .toList();
        DrillRecord drill = command.toRow()
                .setBrokerId(lost.get(0))
                .setBrokerEpoch(epochs.get(0))
                .addAllOtherBrokerIds(lost.subList(1, lost.size()))
                .addAllOtherBrokerEpochs(epochs.subList(1, lost.size()))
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
                        replicas.size(),
                        replicas.size(),
                        canaryConfigs(cluster, remaining),
                        rotations(replicas)));
    }

    private static List<Integer> failing(ClusterDraft cluster, ChangeDrill command) {
        return command.rack().isEmpty()
                ? List.of(command.brokerId())
                : cluster.before().brokers().values().stream()
                        .filter(broker -> broker.rack().equals(command.rack()))
                        .map(BrokerImage::brokerId)
                        .toList();
    }

    private static @Nullable String objection(ClusterDraft cluster, ChangeDrill command, List<Integer> lost) {
        if (!command.rack().isEmpty() && command.brokerId() != -1) {
            return "the request names both a broker and a rack; set the broker to -1";
        }
        if (lost.isEmpty()) {
            return "no broker is in that rack; see 'tidemark broker list'";
        }
        for (int id : lost) {
            if (cluster.broker(id) == null || !cluster.takesLeaders(id)) {
                return "broker " + id + " is unknown, fenced, draining or demoted; choose another";
            }
        }
        return blocker(cluster.before(), lost);
    }

    private static SortedMap<String, String> canaryConfigs(ClusterDraft cluster, long remaining) {
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", String.valueOf(remaining));
        if (cluster.clusterConfigs().containsKey(RackMinimum.KEY)) {
            // The canary's replicas are chosen without regard to racks.
            configs.put(RackMinimum.KEY, "1");
        }
        configs.put("cleanup.policy", "delete");
        configs.put("retention.ms", "-1");
        configs.put("retention.bytes", "-1");
        configs.put("delete.grace.ms", "0");
        return configs;
    }

    private static void markUsed(ClusterDraft cluster, DrillRecord drill) {
        Collection<DrillRecord> used = cluster.rows(DrillCommands.USED_IDS).values();
        if (used.size() >= USED_IDS_MAX) {
            DrillRecord oldest = Collections.min(used, Comparator.comparingLong(DrillRecord::getExpiresAtMs));
            cluster.remove(DrillCommands.USED_IDS, DrillCommands.USED_IDS.keyOf(oldest));
        }
        cluster.put(DrillCommands.USED_IDS, drill);
    }

    /** Up to two of the failing brokers, and up to two others. */
    private static List<Integer> canaryReplicas(ClusterDraft cluster, List<Integer> lost) {
        Stream<Integer> others = cluster.before().brokers().keySet().stream()
                .filter(id -> !BalancerCommands.isDecommissioned(cluster.before(), id))
                .filter(id -> !lost.contains(id) && cluster.takesLeaders(id));
        return Stream.concat(lost.stream().limit(CANARY_SIDE), others.limit(CANARY_SIDE))
                .toList();
    }

    /** Each broker leads one partition and follows the others, whose writes also wait for it. */
    private static List<List<Integer>> rotations(List<Integer> brokerIds) {
        List<Integer> replicas = new ArrayList<>(brokerIds);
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
        SortedMap<Integer, Long> failing = DrillCommands.failing(drill);
        PartitionImage canary = cluster.partition(new PartitionKey(DrillCommands.TABLE.keyOf(drill), 0));
        for (Map.Entry<Integer, Long> each : failing.entrySet()) {
            BrokerImage broker = cluster.broker(each.getKey());
            if (broker == null
                    || broker.brokerEpoch() != each.getValue()
                    || canary == null
                    || canary.leader() != drill.getBrokerId()) {
                return refuse(
                        cluster,
                        "broker " + each.getKey()
                                + " restarted or lost its leadership before the outage; repeat the drill");
            }
        }
        String blocker = blocker(cluster.before(), failing.keySet());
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
        SortedMap<Integer, Long> failed = DrillCommands.failing(drill);
        cluster.forEachPartition((key, partition) -> {
            if (drill.getStarted()
                    && !key.topicId().equals(drillId)
                    && failed.containsKey(partition.replicas().get(0))) {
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
