// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks local replicas whose open logs turned out to be corrupt. Such a replica may reopen its intact prefix and
 * refetch the rest only in a later leader epoch, and once it is not the leader, in the ISR or in the ELR. Nothing then
 * relies on its earlier acknowledgements. Thread-safe.
 */
public final class DamagedReplicas {
    /** One repair is enough unless the disk keeps corrupting data. */
    static final int ATTEMPTS_MAX = 5;

    private final int brokerId;
    private final Map<PartitionKey, Found> damaged = new ConcurrentHashMap<>();
    private final Map<PartitionKey, Integer> attempts = new ConcurrentHashMap<>();

    /** The corruption of each open log, also of one that stays in service because it is the only copy. */
    private final Map<PartitionKey, String> known = new ConcurrentHashMap<>();

    private final LogRepairs repairs = new LogRepairs();

    /** The leader epoch in which corruption was found, and whether another replica was in sync then. */
    private record Found(int leaderEpoch, boolean isHeldElsewhere) {}

    public DamagedReplicas(int brokerId) {
        this.brokerId = brokerId;
    }

    /** The repairs in place, which are tried before a replica is stopped. */
    public LogRepairs repairs() {
        return repairs;
    }

    /** The open log is intact again. */
    public void onRepaired(PartitionKey key) {
        known.remove(key);
    }

    /** Whether another broker is in the ISR. */
    public boolean isHeldElsewhere(List<Integer> isr) {
        return isr.stream().anyMatch(other -> other != brokerId);
    }

    /**
     * Records that a replica stopped, or failed to start, because of corruption. Repairs are limited until it is in
     * sync again, since each costs the partition a leader epoch.
     */
    public void found(PartitionKey key, int leaderEpoch, List<Integer> isr) {
        if (attempts.getOrDefault(key, 0) < ATTEMPTS_MAX) {
            damaged.put(key, new Found(leaderEpoch, isHeldElsewhere(isr)));
        }
    }

    /** Records that an open log is corrupt. */
    public void note(PartitionKey key, String detail) {
        known.putIfAbsent(key, detail);
    }

    /** What is corrupt in the partition's open log; null if nothing is known. */
    public @Nullable String knownOf(PartitionKey key) {
        return known.get(key);
    }

    /** The log was closed, so its next open drops the corrupt part. */
    public void onClosed(PartitionKey key) {
        known.remove(key);
        repairs.forget(key);
    }

    /** Forgets a partition that has left this broker. */
    public void forget(PartitionKey key) {
        onClosed(key);
        damaged.remove(key);
        attempts.remove(key);
    }

    /** Repeats the repairs in place that are due. Removes and returns the replicas that may be reopened now. */
    public List<PartitionKey> takeRepairable(ClusterImage image) {
        repairs.tick();
        attempts.keySet().removeIf(key -> isInSync(image.partition(key)));
        List<PartitionKey> repairable = new ArrayList<>();
        damaged.forEach((key, found) -> {
            PartitionImage partition = image.partition(key);
            if (partition != null && mayBeginAgain(partition, found) && damaged.remove(key, found)) {
                attempts.merge(key, 1, Integer::sum);
                repairable.add(key);
            }
        });
        return repairable;
    }

    private boolean isInSync(@Nullable PartitionImage partition) {
        return partition != null && partition.isr().contains(brokerId);
    }

    /** A log that may be the only copy is left untouched until another replica is in sync. */
    private boolean mayBeginAgain(PartitionImage partition, Found found) {
        return partition.leaderEpoch() > found.leaderEpoch
                && (found.isHeldElsewhere || isHeldElsewhere(partition.isr()))
                && partition.leader() != brokerId
                && !partition.isr().contains(brokerId)
                && !partition.elr().contains(brokerId);
    }
}
