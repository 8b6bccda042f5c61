// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A partition's assignment and state. Lists are immutable and hold broker ids.
 *
 * @param replicas replicas in order of preference
 * @param adding replicas being added by a reassignment
 * @param removing replicas being removed by a reassignment
 * @param isr in-sync replicas
 * @param elr eligible leader replicas (KIP-966)
 * @param lastKnownElr last known eligible leader replicas
 * @param leader broker id of the leader; {@link #NO_LEADER} when there is none
 * @param leaderEpoch grows with every change of leadership
 * @param partitionEpoch grows by one with every change of this record
 * @param minIsr effective min.insync.replicas: the configured value, at most the number of replicas
 * @param recovery recovery state
 * @param lastUncleanLeaderEpoch leader epoch of the last unclean election; -1 when there was none
 * @param throttleBytesPerS most bytes per second that a broker takes in for the replicas that are being added; {@link
 *     #NO_THROTTLE} for no limit, and always when none is being added
 * @param unverifiedElr members of {@code elr} that restarted without a clean shutdown since they left the ISR; their
 *     volume may have rolled back unnoticed
 * @param minRacks effective min.insync.racks: the configured value, at most the number of replicas
 * @param racks the replicas' racks by broker id, without the brokers that have none; empty unless {@code minRacks} is above 1
 */
public record PartitionImage(
        List<Integer> replicas,
        List<Integer> adding,
        List<Integer> removing,
        List<Integer> isr,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        int minIsr,
        RecoveryState recovery,
        int lastUncleanLeaderEpoch,
        long throttleBytesPerS,
        List<Integer> unverifiedElr,
        int minRacks,
        SortedMap<Integer, String> racks) {

    /** The leader of a partition that has none. */
    public static final int NO_LEADER = -1;

    /** The limit of a move that has none. */
    public static final long NO_THROTTLE = 0;

    /** A limit is part of the move: it ends when nothing is being added any more, whatever ended that. */
    public PartitionImage {
        throttleBytesPerS = adding.isEmpty() ? NO_THROTTLE : throttleBytesPerS;
        minRacks = Math.max(1, minRacks);
        racks = minRacks == 1 ? Collections.emptySortedMap() : racksOf(replicas, racks);
    }

    private static SortedMap<Integer, String> racksOf(List<Integer> replicas, SortedMap<Integer, String> known) {
        SortedMap<Integer, String> racks = new TreeMap<>(known);
        racks.keySet().retainAll(replicas);
        racks.values().removeIf(String::isEmpty);
        return Collections.unmodifiableSortedMap(racks);
    }

    /** How many of the required racks these replicas cover: at most {@link #minRacks}, and at least 1. */
    public int racksCovered(Collection<Integer> brokerIds) {
        if (minRacks == 1) {
            return 1;
        }
        long count = brokerIds.stream()
                .map(id -> racks.get(id))
                .filter(Objects::nonNull)
                .distinct()
                .count();
        return (int) Math.max(1, Math.min(minRacks, count));
    }

    /** Whether records can be committed with these in-sync replicas: they are enough, and in enough racks. */
    public boolean meetsMinimum(Collection<Integer> inSync) {
        return inSync.size() >= minIsr && racksCovered(inSync) == minRacks;
    }

    /** Whether the controller compares the logs of the eligible leader replicas before it elects an unverified one. */
    public boolean awaitsLogComparison() {
        return !hasLeader() && isr.isEmpty() && elr.size() > 1 && !unverifiedElr.isEmpty();
    }

    /** Whether the limit holds for this replica: it is being added and not in sync yet. */
    public boolean isThrottled(int brokerId) {
        return throttleBytesPerS != NO_THROTTLE && adding.contains(brokerId) && !isr.contains(brokerId);
    }

    /** Whether no replica is left that is guaranteed to hold all committed records. */
    public boolean lacksEligible() {
        return !hasLeader() && isr.isEmpty() && elr.isEmpty();
    }

    /** Whether a reassignment is running. */
    public boolean isMoving() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** The replicas once the running reassignment has ended. */
    public List<Integer> target() {
        return removing.isEmpty()
                ? replicas
                : replicas.stream().filter(id -> !removing.contains(id)).toList();
    }

    /** Whether some broker leads the partition. */
    public boolean hasLeader() {
        return leader != NO_LEADER;
    }
}
