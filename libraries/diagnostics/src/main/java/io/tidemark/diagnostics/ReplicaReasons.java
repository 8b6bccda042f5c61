// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.FollowerDescription;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReplicaDescription;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Explains why replicas are out of sync, from the metadata and two rounds of broker reports. The difference between the
 * rounds gives the catch-up rate. Pure.
 *
 * @param cluster the brokers
 * @param first the earlier reports
 * @param second the later reports; the same as {@code first} if no rate was measured
 */
public record ReplicaReasons(DescribeClusterResponse cluster, ReplicaReports first, ReplicaReports second) {
    /** The reason for each out-of-sync replica, in order of preference. */
    public Map<Integer, String> of(String topic, PartitionRecord partition) {
        Map<Integer, String> reasons = new LinkedHashMap<>();
        for (int brokerId : partition.getReplicasList()) {
            if (!partition.getIsrList().contains(brokerId)) {
                String reason = reason(topic, partition, brokerId);
                reasons.put(brokerId, partition.getAddingList().contains(brokerId) ? "being added, " + reason : reason);
            }
        }
        return reasons;
    }

    private String reason(String topic, PartitionRecord partition, int brokerId) {
        BrokerDescription broker = cluster.getBrokersList().stream()
                .filter(each -> each.getBrokerId() == brokerId)
                .findFirst()
                .orElse(null);
        if (broker == null) {
            return "not registered";
        }
        if (broker.getInControlledShutdown() && (!broker.getFenced() || second.answered(brokerId))) {
            return "stopping";
        }
        if (broker.getFenced()) {
            return second.answered(brokerId)
                    ? "fenced: it answers, but is starting, hung or unable to reach the quorum"
                    : "down: it does not answer";
        }
        Optional<String> demotion = ClusterHealth.demotionCause(broker);
        if (demotion.isPresent()) {
            return "demoted: " + demotion.get();
        }
        ReplicaDescription own = second.of(brokerId, topic, partition.getPartition());
        if (own != null && !own.getOffline().isEmpty()) {
            return "disk failed: " + own.getOffline();
        }
        if (partition.getLeader() < 0) {
            return "up, but may lack acknowledged records";
        }
        if (own == null && second.answered(brokerId)) {
            return "up, but its log is not open: see that broker's log";
        }
        return progress(topic, partition, brokerId);
    }

    private String progress(String topic, PartitionRecord partition, int brokerId) {
        ReplicaDescription leader = second.of(partition.getLeader(), topic, partition.getPartition());
        if (leader == null || !leader.getLeads()) {
            return "catching up; its leader did not report its position";
        }
        long end = endOf(leader, brokerId);
        if (end < 0) {
            return "up, but has not fetched from its leader yet";
        }
        long behind = leader.getLogEndOffset() - end;
        if (behind <= 0) {
            return "has caught up and is about to be in sync";
        }
        return behind + " record(s) behind" + pace(topic, partition, brokerId, leader, end);
    }

    /** The catch-up rate, from both reports. */
    private String pace(String topic, PartitionRecord partition, int brokerId, ReplicaDescription leader, long end) {
        ReplicaDescription before = first.of(partition.getLeader(), topic, partition.getPartition());
        double seconds = (second.atNanos() - first.atNanos()) / 1e9;
        if (before == null || seconds <= 0 || endOf(before, brokerId) < 0) {
            return ", catching up";
        }
        double rate = (end - endOf(before, brokerId)) / seconds;
        double nearer = rate - (leader.getLogEndOffset() - before.getLogEndOffset()) / seconds;
        if (nearer <= 0) {
            return rate <= 0
                    ? ", slow: it fetches nothing"
                    : ", slow: fetches " + Math.round(rate) + " record(s)/s and is not catching up";
        }
        return ", catching up at " + Math.round(rate) + " record(s)/s, about "
                + timeLeft((leader.getLogEndOffset() - end) / nearer) + " left";
    }

    private static long endOf(ReplicaDescription leader, int brokerId) {
        return leader.getFollowersList().stream()
                .filter(follower -> follower.getBrokerId() == brokerId)
                .mapToLong(FollowerDescription::getLogEndOffset)
                .findFirst()
                .orElse(-1);
    }

    private static String timeLeft(double seconds) {
        long whole = Math.max(1, Math.round(seconds));
        if (whole < 120) {
            return whole + " s";
        }
        return whole < 7_200 ? whole / 60 + " min" : whole / 3_600 + " h";
    }
}
