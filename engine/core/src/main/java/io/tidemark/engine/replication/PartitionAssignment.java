// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The partition's metadata as the core sees it. Lists are immutable, and replicas are given by broker id.
 *
 * @param metadataIndex metadata index of the image it was taken from
 * @param replicas replicas in order of preference
 * @param isr committed in-sync replicas
 * @param leader broker id of the leader; -1 when there is none
 * @param leaderEpoch leader epoch
 * @param partitionEpoch partition epoch
 * @param minIsr effective min.insync.replicas
 * @param recovering whether the leader was elected uncleanly and must confirm its log
 * @param unflushed whether the topic has become flushed, and the leader must confirm that the earlier records are on disk
 * @param lastUncleanLeaderEpoch leader epoch of the last unclean election; -1 when there was none
 * @param eligible incarnations that may join the ISR (unfenced, not shutting down, not kept out by a demotion), ordered
 *     by broker id
 * @param predecessorServes whether another broker may still act as the leader: it led or was in sync before, has left
 *     the ISR, and is not fenced
 * @param registered incarnations of all registered replicas, ordered by broker id
 * @param acksNeedLease whether acks=all waits for the broker's lease, because the controller may elect a replica from
 *     outside the ISR on its own
 * @param access who may append
 * @param elr eligible leader replicas (KIP-966)
 * @param isCompacted whether the topic is compacted
 * @param minRacks effective min.insync.racks
 * @param racks the replicas' racks by broker id, without the brokers that have none; needed only if {@code minRacks} is above 1
 */
public record PartitionAssignment(
        long metadataIndex,
        List<Integer> replicas,
        List<Integer> isr,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        int minIsr,
        boolean recovering,
        boolean unflushed,
        int lastUncleanLeaderEpoch,
        boolean predecessorServes,
        List<ReplicaLife> eligible,
        List<ReplicaLife> registered,
        boolean acksNeedLease,
        WriteAccess access,
        List<Integer> elr,
        boolean isCompacted,
        int minRacks,
        Map<Integer, String> racks) {

    /** Whether records can be committed with these in-sync replicas: they are enough, and in enough racks. */
    boolean meetsMinimum(List<Integer> inSync) {
        return inSync.size() >= minIsr() && spansEnoughRacks(inSync);
    }

    /** Called for every write and fetch, so it allocates nothing (R63). */
    private boolean spansEnoughRacks(List<Integer> inSync) {
        if (minRacks <= 1) {
            return true;
        }
        int count = 0;
        for (int i = 0; i < inSync.size(); i++) {
            String rack = racks.get(inSync.get(i));
            boolean isNew = rack != null;
            for (int earlier = 0; isNew && earlier < i; earlier++) {
                isNew = !Objects.equals(rack, racks.get(inSync.get(earlier)));
            }
            count += isNew ? 1 : 0;
        }
        return count >= minRacks;
    }

    boolean isOlderThan(PartitionAssignment known) {
        if (leaderEpoch != known.leaderEpoch) {
            return leaderEpoch < known.leaderEpoch;
        }
        if (partitionEpoch != known.partitionEpoch) {
            return partitionEpoch < known.partitionEpoch;
        }
        return metadataIndex < known.metadataIndex;
    }
}
