// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandAnswer.PartitionOutcome;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.SiteAdoptionRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Reassigns partitions (KIP-455). During a reassignment, a partition has both its old and its new replicas. It
 * completes once all target replicas are in sync, without counting those that leave (guard G44). Unless it lowers the
 * replication factor, the added ones suffice if the remaining ISR can commit (as in KAFKA-19975). Removing a replica
 * raises the leader epoch, which fences that replica even if it is added again.
 *
 * <p>Min ISR does not change until the end, so that empty new replicas cannot stop writes.
 *
 * <p>The throttle is part of the reassignment and ends with it. Repeating the request changes it.
 */
final class Reassignment {
    private Reassignment() {}

    static Decision decide(ClusterDraft cluster, ReassignPartitions command) {
        List<PartitionOutcome> outcomes = command.changes().stream()
                .map(change -> outcome(cluster, change))
                .toList();
        return cluster.done(
                new CommandAnswer(ErrorCode.ERROR_CODE_UNSPECIFIED, "", cluster.index(), -1, null, outcomes, -1));
    }

    static PartitionOutcome outcome(ClusterDraft cluster, ReplicaChange change) {
        PartitionKey key = change.partition();
        PartitionImage partition = cluster.partition(key);
        if (partition == null || cluster.isDeleted(key.topicId())) {
            return new PartitionOutcome(key, ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, null);
        }
        PartitionDraft draft = new PartitionDraft(partition);
        ErrorCode error =
                change.replicas().isEmpty() ? cancel(cluster, key, draft) : start(cluster, key, draft, change);
        if (error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            cluster.put(key, draft);
            ReplicaGrowth.onReassignment(cluster, key.topicId(), partition, draft.result());
            // A reassignment changed by this command no longer belongs to the balancer.
            cluster.remove(BalancerCommands.MOVES, key);
            if (change.force()) {
                cluster.remove(Sites.ADOPTIONS, key);
            }
        }
        return new PartitionOutcome(key, error, cluster.partition(key));
    }

    /** The replicas without those that a move is bringing in. */
    static List<Integer> settled(PartitionDraft partition) {
        return BrokerIds.without(partition.replicas, partition.adding);
    }

    /**
     * Starts a reassignment, or changes the target of the one in progress. Replicas that only the old target added are
     * removed.
     */
    private static ErrorCode start(
            ClusterDraft cluster, PartitionKey key, PartitionDraft partition, ReplicaChange change) {
        List<Integer> target = List.copyOf(change.replicas());
        if (change.throttleBytesPerS() < 0) {
            return ErrorCode.ERROR_CODE_INVALID_REQUEST;
        }
        if (change.throttleBytesPerS() > 0 && cluster.before().featureLevel() < FeatureLevel.THROTTLED_MOVES) {
            return ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;
        }
        if (NewPartitions.problem(cluster, target) != null
                || NewPartitions.decommissioned(cluster, BrokerIds.without(target, partition.replicas)) != null) {
            return ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR;
        }
        if (RackMinimum.problem(cluster, key.topicId(), target) != null) {
            return ErrorCode.ERROR_CODE_INVALID_CONFIG;
        }
        SiteLayout sites = Sites.layout(cluster.before());
        if (sites != null
                && !change.force()
                && !sites.allowsMove(BrokerIds.without(partition.replicas, partition.removing), target)) {
            return ErrorCode.ERROR_CODE_INVALID_CONFIG;
        }
        List<Integer> settled = settled(partition);
        List<Integer> removing = BrokerIds.without(settled, target);
        List<Integer> replicas = new ArrayList<>(target);
        replicas.addAll(removing);
        if (!leaveAllBut(cluster, key, partition, replicas)) {
            return ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE;
        }
        partition.replicas = List.copyOf(replicas);
        RackMinimum.locate(cluster, partition);
        partition.adding = BrokerIds.without(target, settled);
        partition.removing = removing;
        partition.throttleBytesPerS = change.throttleBytesPerS();
        completeIfReady(cluster, key, partition);
        return ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    private static ErrorCode cancel(ClusterDraft cluster, PartitionKey key, PartitionDraft partition) {
        if (partition.adding.isEmpty() && partition.removing.isEmpty()) {
            return ErrorCode.ERROR_CODE_NO_REASSIGNMENT_IN_PROGRESS;
        }
        List<Integer> settled = settled(partition);
        List<Integer> staying = BrokerIds.within(partition.isr, settled);
        if (staying.isEmpty()
                || staying.size() < Math.min(partition.minIsr, settled.size())
                || losesRack(partition, staying)) {
            return ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE;
        }
        partition.removing = List.of();
        if (!leaveAllBut(cluster, key, partition, settled)) {
            return ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE;
        }
        SiteLayout sites = Sites.layout(cluster.before());
        partition.replicas = sites == null ? settled : sites.ordered(settled);
        partition.adding = List.of();
        return ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    /** Removes replicas immediately. False if no remaining replica would hold all committed records. */
    private static boolean leaveAllBut(
            ClusterDraft cluster, PartitionKey key, PartitionDraft partition, List<Integer> staying) {
        List<Integer> leaving = BrokerIds.without(partition.replicas, staying);
        if (leaving.isEmpty()) {
            return true;
        }
        List<Integer> isr = BrokerIds.within(partition.isr, staying);
        List<Integer> elr = BrokerIds.within(partition.elr, staying);
        // Unverified replicas are only known to hold what is committed together with the other eligible ones.
        boolean elrHolds =
                !partition.unverifiedElr.containsAll(elr) || (!elr.isEmpty() && elr.size() == partition.elr.size());
        boolean holdersStay = !isr.isEmpty() || (partition.isr.isEmpty() && elrHolds);
        // Fewer in sync than the minimum would let those that leave have been needed for what is committed.
        if (!holdersStay
                || isr.size() < Math.min(partition.isr.size(), partition.minIsr)
                || losesRack(partition, isr)) {
            return false;
        }
        partition.replicas = BrokerIds.within(partition.replicas, staying);
        partition.isr = isr;
        partition.elr = elr;
        partition.lastKnownElr = BrokerIds.within(partition.lastKnownElr, staying);
        partition.bumpLeaderEpoch();
        LeaderElection.elect(cluster, key, partition);
        return true;
    }

    private static boolean losesRack(PartitionDraft partition, List<Integer> staying) {
        return partition.racksCovered(staying) < partition.racksCovered(partition.isr);
    }

    /** Whether the ISR ends no smaller than it would be without the move, and meets the minimums that apply afterwards. */
    private static boolean keepsRedundancy(
            PartitionDraft partition, List<Integer> staying, TopicConfigs configs, int targetSize) {
        return staying.containsAll(partition.adding)
                && partition.adding.size() >= partition.removing.size()
                && staying.size() >= Math.min(configs.minInSyncReplicas(), targetSize)
                && partition.racksCovered(staying) >= RackMinimum.of(configs, targetSize);
    }

    /** A partition that has yet to be spread over two sites follows an operator's change of its replication factor. */
    private static void adoptChosenFactor(ClusterDraft cluster, PartitionKey key, int before, int after) {
        SiteAdoptionRecord adoption = cluster.rows(Sites.ADOPTIONS).get(key);
        TopicImage topic = cluster.liveTopic(key.topicId());
        if (adoption != null && topic != null && before != after) {
            cluster.put(
                    Sites.ADOPTIONS,
                    adoption.toBuilder()
                            .setReplicationFactor(SiteRules.adoptedFactor(topic.name(), after))
                            .build());
        }
    }

    /** Ends the reassignments that a higher feature level lets complete. */
    static void completeAllReady(ClusterDraft cluster) {
        cluster.forEachPartition((key, partition) -> {
            PartitionDraft draft = new PartitionDraft(partition);
            if (!cluster.isDeleted(key.topicId()) && completeIfReady(cluster, key, draft)) {
                cluster.put(key, draft);
            }
        });
    }

    /** Ends the partition's reassignment if it may; whether it did. */
    static boolean completeIfReady(ClusterDraft cluster, PartitionKey key, PartitionDraft partition) {
        if (partition.adding.isEmpty() && partition.removing.isEmpty()) {
            return false;
        }
        List<Integer> target = BrokerIds.without(partition.replicas, partition.removing);
        List<Integer> staying = BrokerIds.without(partition.isr, partition.removing);
        TopicConfigs configs = cluster.configs(key.topicId());
        // If all that stay are in sync, they make up any minimum.
        if (!staying.containsAll(target)
                && !(cluster.featureLevel() >= FeatureLevel.MOVES_PAST_ABSENT_REPLICAS
                        && keepsRedundancy(partition, staying, configs, target.size()))) {
            return false;
        }
        // A broker may have registered in another rack since the move began.
        if (RackMinimum.problem(cluster.before(), configs, false, target) != null) {
            return false;
        }
        adoptChosenFactor(cluster, key, settled(partition).size(), target.size());
        partition.replicas = target;
        partition.adding = List.of();
        partition.removing = List.of();
        // One record carries the replicas and the minimum that goes with them (guard G1).
        partition.minIsr = Math.min(configs.minInSyncReplicas(), target.size());
        partition.minRacks = RackMinimum.of(configs, target.size());
        RackMinimum.locate(cluster, partition);
        ElrRules.changeIsr(partition, staying, List.of());
        if (!target.contains(partition.leader)) {
            partition.leader = PartitionImage.NO_LEADER;
        }
        partition.bumpLeaderEpoch();
        LeaderElection.elect(cluster, key, partition);
        return true;
    }
}
