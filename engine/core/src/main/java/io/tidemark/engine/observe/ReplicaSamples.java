// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.v1.TierStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Computes the gauges of a broker's replicas. */
public final class ReplicaSamples {
    /** Replicas with a problem come first. The rest keep their order, so that series do not come and go. */
    private static final Comparator<PartitionSnapshot> DETAIL_ORDER = Comparator.comparing(ReplicaSamples::isHealthy)
            .thenComparing(PartitionSnapshot::topic)
            .thenComparingInt(PartitionSnapshot::partition);

    private ReplicaSamples() {}

    /**
     * A local replica.
     *
     * @param followerLagsMs time since each of the snapshot's followers was caught up; -1 if unknown
     */
    public record Replica(PartitionSnapshot snapshot, List<Long> followerLagsMs) {
        double lagRecords(int follower) {
            long end = snapshot.state().followerEndOffsets().get(follower);
            return end < 0 ? Double.NaN : (double) (snapshot.state().logEndOffset() - end);
        }

        double lagSeconds(int follower) {
            long lagMs = followerLagsMs.get(follower);
            return lagMs < 0 ? Double.NaN : lagMs / 1e3;
        }
    }

    /**
     * Totals of all replicas, and the series of at most {@code detailLimit} of them.
     *
     * @param unopened number of further replicas, whose log could not be opened
     */
    public static Samples of(List<Replica> replicas, int unopened, int detailLimit) {
        Samples out = new Samples();
        out.add(Metric.PARTITIONS, (long) replicas.size() + unopened);
        out.add(
                Metric.PARTITIONS_OFFLINE,
                unopened + count(replicas, state -> state.role() == ReplicaState.Role.OFFLINE));
        out.add(Metric.PARTITIONS_LEADERLESS, count(replicas, state -> state.role() == ReplicaState.Role.LEADERLESS));
        out.add(Metric.PARTITIONS_LED, count(replicas, ReplicaSamples::isLed));
        out.add(Metric.PARTITIONS_UNDER_REPLICATED, count(replicas, state -> isLed(state) && !hasFullIsr(state)));
        out.add(
                Metric.PARTITIONS_UNDER_MIN_ISR,
                count(replicas, state -> isLed(state) && state.committedIsr().size() < state.minIsr()));
        out.add(
                Metric.PARTITIONS_SIZE_BYTES,
                replicas.stream()
                        .mapToLong(replica -> replica.snapshot().sizeBytes())
                        .sum());
        addLargestLags(replicas, out);
        addTiers(replicas, out);
        replicas.stream()
                .sorted(Comparator.comparing(Replica::snapshot, DETAIL_ORDER))
                .limit(detailLimit)
                .forEach(replica -> addDetail(replica, out));
        out.add(Metric.SCRAPE_OMITTED, Math.max(0, replicas.size() - detailLimit), "replicas");
        return out;
    }

    /** Absent on a broker without tiered replicas. */
    private static void addTiers(List<Replica> replicas, Samples out) {
        if (replicas.stream().allMatch(replica -> replica.snapshot().tier() == null)) {
            return;
        }
        long remoteBytes = 0;
        long backlogBytes = 0;
        long overdueMs = 0;
        for (Replica replica : replicas) {
            TierStatus tier = replica.snapshot().tier();
            if (tier != null && isLed(replica.snapshot().state())) {
                remoteBytes += tier.getRow().getContent().getSizeBytes();
                backlogBytes += tier.getBacklogBytes();
                overdueMs = Math.max(overdueMs, tier.getOverdueMs());
            }
        }
        out.add(Metric.TIER_REMOTE_BYTES, remoteBytes);
        out.add(Metric.TIER_BACKLOG_BYTES, backlogBytes);
        out.add(Metric.TIER_UPLOAD_OVERDUE_SECONDS, overdueMs / 1e3);
    }

    /** One unknown lag makes the maximum unknown, as {@link Math#max} returns NaN then. */
    private static void addLargestLags(List<Replica> replicas, Samples out) {
        Map<Integer, Double> records = new TreeMap<>();
        Map<Integer, Double> seconds = new TreeMap<>();
        for (Replica replica : replicas) {
            List<Integer> followers = replica.snapshot().state().followers();
            for (int i = 0; i < followers.size(); i++) {
                records.merge(followers.get(i), replica.lagRecords(i), Math::max);
                seconds.merge(followers.get(i), replica.lagSeconds(i), Math::max);
            }
        }
        records.forEach((follower, lag) -> out.add(Metric.REPLICA_MAX_LAG_RECORDS, lag, follower.toString()));
        seconds.forEach((follower, lag) -> out.add(Metric.REPLICA_MAX_LAG_SECONDS, lag, follower.toString()));
    }

    private static void addDetail(Replica replica, Samples out) {
        ReplicaState state = replica.snapshot().state();
        if (state.role() == ReplicaState.Role.OFFLINE) {
            return;
        }
        String topic = replica.snapshot().topic();
        String partition = String.valueOf(replica.snapshot().partition());
        out.add(Metric.LOG_START_OFFSET, state.logStartOffset(), partition, topic);
        out.add(Metric.LOG_END_OFFSET, state.logEndOffset(), partition, topic);
        out.add(Metric.HIGH_WATERMARK, state.highWatermark(), partition, topic);
        out.add(Metric.LOG_SIZE_BYTES, replica.snapshot().sizeBytes(), partition, topic);
        for (int i = 0; i < state.followers().size(); i++) {
            String follower = state.followers().get(i).toString();
            out.add(Metric.REPLICA_LAG_RECORDS, replica.lagRecords(i), partition, follower, topic);
            out.add(Metric.REPLICA_LAG_SECONDS, replica.lagSeconds(i), partition, follower, topic);
        }
    }

    private static long count(List<Replica> replicas, Predicate<ReplicaState> condition) {
        return replicas.stream()
                .filter(replica -> condition.test(replica.snapshot().state()))
                .count();
    }

    private static boolean isHealthy(PartitionSnapshot snapshot) {
        return snapshot.state().role() == ReplicaState.Role.FOLLOWER
                || (isLed(snapshot.state()) && hasFullIsr(snapshot.state()));
    }

    private static boolean isLed(ReplicaState state) {
        return state.role() == ReplicaState.Role.LEADER;
    }

    private static boolean hasFullIsr(ReplicaState state) {
        return state.committedIsr().size() >= state.replicas().size();
    }
}
