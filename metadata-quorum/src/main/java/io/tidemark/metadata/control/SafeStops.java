// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.BeginShutdown;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.StopGrantRecord;
import io.tidemark.wire.VoterPaths;
import java.util.List;
import java.util.function.Predicate;

/**
 * Grants a stop if every partition keeps its minimum ISR and the quorum keeps its majority. A grant takes the broker out of
 * every ISR and records the voter in the same log entry, so the next request sees it, whichever controller decides. A
 * partition or quorum that is too small to survive any stop does not block. With {@code primary.rack}, each site also keeps an
 * in-sync replica. Pure; any thread.
 */
public final class SafeStops {
    private SafeStops() {}

    static Decision decide(ClusterDraft cluster, RequestStop request) {
        BrokerLife life = new BrokerLife(request.nodeId(), request.brokerEpoch());
        boolean isBroker = request.brokerEpoch() >= 0;
        if (isBroker && Incarnations.current(cluster, life) == null) {
            return Incarnations.refuse(cluster, life);
        }
        String blocker = blocker(cluster.before(), request, cluster.timeMs());
        if (!blocker.isEmpty()) {
            return cluster.refused(ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS, blocker);
        }
        if (request.voterCount() > 0) {
            cluster.put(
                    RequestStop.GRANTS,
                    StopGrantRecord.newBuilder()
                            .setNodeId(request.nodeId())
                            .setIndex(cluster.index())
                            .setUntilMs(cluster.timeMs() + request.exitMs())
                            .build());
        }
        return isBroker ? ControlledShutdown.decide(cluster, new BeginShutdown(life)) : cluster.done();
    }

    /**
     * Why the node must not stop yet; empty if it may.
     *
     * @param timeMs the wall clock
     */
    public static String blocker(ClusterImage image, RequestStop request, long timeMs) {
        BrokerImage broker = image.brokers().get(request.nodeId());
        if (broker == null || broker.brokerEpoch() != request.brokerEpoch()) {
            return quorumBlocker(image, request, timeMs);
        }
        if (broker.inControlledShutdown()) {
            return "";
        }
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.partitions().size() && !topic.isDeleted(); number++) {
                String problem = partitionBlocker(image, topic.partitions().get(number), request.nodeId());
                if (!problem.isEmpty()) {
                    return "partition " + topic.name() + "-" + number + " " + problem;
                }
            }
        }
        return quorumBlocker(image, request, timeMs);
    }

    /**
     * Also refuses if the remaining voters could not elect a leader. Only the node that stops checks that, since the paths between the
     * voters are not in the metadata.
     */
    public static String blocker(ClusterImage image, RequestStop request, List<QuorumVoter> voters, long timeMs) {
        String blocker = blocker(image, request, timeMs);
        int majority = request.voterCount() / 2 + 1;
        if (!blocker.isEmpty() || request.voterCount() <= majority) {
            return blocker;
        }
        List<QuorumVoter> remaining = voters.stream()
                .filter(voter -> remains(image, request, voter.getNodeId(), timeMs))
                .toList();
        // Too few remain only if the controlled shutdown has begun, and that is not taken back.
        return remaining.size() < majority || VoterPaths.canElect(remaining, majority)
                ? ""
                : "the quorum would have no leader, because the other voters cannot reach each other";
    }

    private static String partitionBlocker(ClusterImage image, PartitionImage partition, int brokerId) {
        if (partition.awaitsLogComparison() && partition.elr().contains(brokerId)) {
            return "needs this replica to elect a leader";
        }
        List<Integer> remaining = BrokerIds.without(partition.isr(), List.of(brokerId));
        SiteLayout sites = Sites.layout(image);
        if ((sites == null && partition.meetsMinimum(remaining))
                || !partition.isr().contains(brokerId)) {
            return "";
        }
        // A replica that is still being added may take hours, and an unregistered one never returns.
        List<Integer> attainable = partition.replicas().stream()
                .filter(id -> id != brokerId && image.brokers().containsKey(id))
                .filter(id ->
                        partition.isr().contains(id) || !partition.adding().contains(id))
                .toList();
        int needed = Math.min(partition.minIsr(), attainable.size());
        if (remaining.size() < needed) {
            return "would have " + remaining.size() + " in-sync replica(s) and needs " + needed;
        }
        Predicate<Integer> isNear = id -> sites != null && sites.isPrimary(id) == sites.isPrimary(brokerId);
        if (remaining.stream().noneMatch(isNear) && attainable.stream().anyMatch(isNear)) {
            return "would have no in-sync replica in this broker's site";
        }
        int racks = partition.racksCovered(remaining);
        int neededRacks = partition.racksCovered(attainable);
        return racks >= neededRacks ? "" : "would be in sync in " + racks + " rack(s) and needs " + neededRacks;
    }

    private static String quorumBlocker(ClusterImage image, RequestStop request, long timeMs) {
        int majority = request.voterCount() / 2 + 1;
        if (request.voterCount() <= majority) {
            return "";
        }
        long remaining = request.liveVoters().stream()
                .filter(id -> remains(image, request, id, timeMs))
                .count();
        return remaining >= majority
                ? ""
                : "the quorum would have " + remaining + " of " + request.voterCount() + " voters and needs "
                        + majority;
    }

    private static boolean remains(ClusterImage image, RequestStop request, int voter, long timeMs) {
        return voter != request.nodeId() && request.liveVoters().contains(voter) && !isLeaving(image, voter, timeMs);
    }

    /** A voter keeps replicating for a moment after its stop has begun. A later registration proves that it is back. */
    private static boolean isLeaving(ClusterImage image, int nodeId, long timeMs) {
        BrokerImage broker = image.brokers().get(nodeId);
        if (broker != null && broker.inControlledShutdown() && !broker.fenced()) {
            return true;
        }
        StopGrantRecord grant = image.rows(RequestStop.GRANTS).get(nodeId);
        return grant != null
                && timeMs < grant.getUntilMs()
                && (broker == null || broker.brokerEpoch() < grant.getIndex());
    }
}
