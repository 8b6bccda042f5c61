// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * Replicas that a reassignment took away from this broker: their files are deleted after a delay, and only if the image
 * says then, in the leader epoch of the removal or a later one, that the partition exists and is not assigned here
 * (guard G45). They stay until another replica is in sync. Thread-safe.
 */
public final class RemovedReplicas {
    public static final long DELAY_MS = 60_000;

    private final int brokerId;
    private final Map<PartitionKey, Removal> removals = new ConcurrentHashMap<>();

    /** When and in which leader epoch the replica was removed, and the last one in which it is known to have been here. */
    private record Removal(int leaderEpoch, int heldInEpoch, long sinceMs) {}

    public RemovedReplicas(int brokerId) {
        this.brokerId = brokerId;
    }

    /** The image does not assign the partition to this broker any more. */
    public void onRemoved(PartitionKey key, int leaderEpoch, int heldInEpoch, long nowMs) {
        removals.putIfAbsent(key, new Removal(leaderEpoch, heldInEpoch, nowMs));
    }

    /** The partition is assigned to this broker, or was deleted. */
    public void forget(PartitionKey key) {
        removals.remove(key);
    }

    /** Takes out the removals that are due, unless their logs are still needed. Those that the image does not confirm are only forgotten. */
    public List<PartitionKey> takeDue(ClusterImage image, long nowMs, Predicate<PartitionKey> isUnneeded) {
        return take(image, nowMs, false, isUnneeded);
    }

    public boolean has(PartitionKey key) {
        return removals.containsKey(key);
    }

    /** Visits each removal with the time since it was made. */
    public void forEach(long nowMs, ObjLongConsumer<PartitionKey> visitor) {
        removals.forEach((key, removal) -> visitor.accept(key, nowMs - removal.sinceMs));
    }

    /** As {@link #takeDue}, for the logs that must be kept, because an unclean election may have lost their records elsewhere. */
    public List<PartitionKey> takeDoubtful(ClusterImage image, long nowMs) {
        return take(image, nowMs, true, key -> true);
    }

    private List<PartitionKey> take(
            ClusterImage image, long nowMs, boolean doubtful, Predicate<PartitionKey> isUnneeded) {
        List<PartitionKey> due = new ArrayList<>();
        removals.entrySet().removeIf(entry -> {
            Removal removal = entry.getValue();
            PartitionImage partition = image.partition(entry.getKey());
            if (nowMs - removal.sinceMs < DELAY_MS) {
                return false;
            }
            if (partition == null || !mayDelete(image, entry.getKey(), removal.leaderEpoch)) {
                return true;
            }
            boolean isDoubtful = partition.lastUncleanLeaderEpoch() > removal.heldInEpoch;
            return !partition.isr().isEmpty()
                    && isDoubtful == doubtful
                    && isUnneeded.test(entry.getKey())
                    && due.add(entry.getKey());
        });
        return due;
    }

    /** Whether metadata says positively that this broker holds no replica of the partition (guard G45). */
    private boolean mayDelete(ClusterImage image, PartitionKey key, int removalLeaderEpoch) {
        PartitionImage partition = image.partition(key);
        return partition != null
                && partition.leaderEpoch() >= removalLeaderEpoch
                && !partition.replicas().contains(brokerId);
    }
}
