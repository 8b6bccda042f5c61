// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.tier;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.tier.internal.Garbage;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierTree;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.internal.tier.TierCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.ForgetTiers;
import io.tidemark.v1.TierRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the garbage of the partitions that this broker leads, and the objects of its share of the purged topics. It judges by a
 * row that has aged for the deletion delay, so readers of an earlier root can finish. Runs on one thread.
 */
final class TierSweeper implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(TierSweeper.class);

    /** An upload of a deposed leader can arrive late, so even an unchanged row is swept again. */
    private static final long IDLE_MS = 86_400_000;

    /** A purged topic is forgotten once its prefixes have stayed empty for this many deletion delays. */
    private static final int EMPTY_DELAYS = 6;

    private static final long TIMEOUT_MS = 5_000;
    private static final long WARNING_MS = 60_000;

    private final AttachedTier tier;
    private final int brokerId;
    private final MetadataClient metadata;
    private final Clock clock;
    private final BooleanSupplier isAlone;
    private final Map<PartitionKey, Sweep> sweeps = new HashMap<>();
    private final Map<UUID, Long> purgesDueMs = new HashMap<>();
    private long nextWarningMs = Long.MIN_VALUE;

    private record Sweep(TierRecord row, long dueMs, boolean isDone) {}

    TierSweeper(AttachedTier tier, int brokerId, MetadataClient metadata, Clock clock, BooleanSupplier isAlone) {
        this.tier = tier;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.clock = clock;
        this.isAlone = isAlone;
    }

    @Override
    public void run() {
        ClusterImage image = metadata.image();
        // The garbage of a root is decided from the store, never from a copy that may have outlived it.
        Garbage garbage = new Garbage(tier.store, new TierTree(tier.store), Tiers.id(image));
        Set<UUID> purged = new TreeSet<>();
        sweeps.keySet().removeIf(key -> !leads(image, key));
        tier.holds.keySet().retainAll(sweeps.keySet());
        for (TierRecord row : image.rows(Tiers.TABLE).values()) {
            PartitionKey key = Tiers.key(row);
            if (!image.topics().containsKey(key.topicId())) {
                purged.add(key.topicId());
            } else if (leads(image, key) && !row.getMounted()) {
                guarded(key, () -> sweep(garbage, key, row));
            }
        }
        purged.removeIf(topicId -> !isPurgedHere(image, topicId));
        purgesDueMs.keySet().retainAll(purged);
        purged.forEach(topicId -> guarded(topicId, () -> purge(garbage, image, topicId)));
    }

    private boolean leads(ClusterImage image, PartitionKey key) {
        PartitionImage partition = image.partition(key);
        return partition != null && partition.leader() == brokerId;
    }

    private boolean isPurgedHere(ClusterImage image, UUID topicId) {
        List<Integer> live = image.brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::brokerId)
                .toList();
        return !live.isEmpty() && live.get(Math.floorMod(topicId.hashCode(), live.size())) == brokerId;
    }

    private void sweep(Garbage garbage, PartitionKey key, TierRecord row) throws TierException {
        Sweep planned = sweeps.get(key);
        long nowMs = clock.monotonicMs();
        if (planned == null
                || (planned.isDone
                        && (planned.row.getVersion() != row.getVersion() || nowMs > planned.dueMs + IDLE_MS))) {
            if (planned == null) {
                tier.holds.put(key, garbage.hold(row));
            }
            sweeps.put(key, new Sweep(row, nowMs + tier.setup.deleteDelayMs(), false));
        } else if (!planned.isDone && nowMs >= planned.dueMs && isAlone.getAsBoolean()) {
            // After a failure, the next sweep starts over with the row of that time.
            sweeps.remove(key);
            garbage.collect(planned.row, row);
            String hold = garbage.hold(planned.row);
            tier.holds.put(key, hold);
            sweeps.put(
                    key,
                    hold.isEmpty()
                            ? new Sweep(planned.row, planned.dueMs, true)
                            : new Sweep(row, nowMs + tier.setup.deleteDelayMs(), false));
        }
    }

    private void purge(Garbage garbage, ClusterImage image, UUID topicId) throws TierException {
        Long dueMs = purgesDueMs.get(topicId);
        // A mount has no objects, and a cluster that has only mounts writes no heartbeats.
        List<TierRecord> rows = Tiers.rowsOf(image.rows(Tiers.TABLE), topicId).stream()
                .filter(row -> !row.getMounted())
                .toList();
        if (!(rows.isEmpty() || isAlone.getAsBoolean()) || (dueMs != null && clock.monotonicMs() < dueMs)) {
            return;
        }
        boolean found = false;
        for (TierRecord row : rows) {
            found |= garbage.purge(row);
        }
        if (dueMs != null && !found) {
            ForgetTiers request =
                    ForgetTiers.newBuilder().addTopicIds(Uuids.toBytes(topicId)).build();
            var unused = metadata.submit(new TierCommands.Forget(request), TIMEOUT_MS);
        }
        purgesDueMs.put(topicId, clock.monotonicMs() + EMPTY_DELAYS * tier.setup.deleteDelayMs());
    }

    @FunctionalInterface
    private interface Work {
        void run() throws TierException;
    }

    private void guarded(Object subject, Work work) {
        try {
            work.run();
        } catch (TierException failed) {
            if (clock.monotonicMs() >= nextWarningMs) {
                nextWarningMs = clock.monotonicMs() + WARNING_MS;
                LOG.warn("Failed to delete the unused objects of {}; retrying later: {}", subject, failed.getMessage());
            }
        } catch (RuntimeException fault) {
            // Without this the sweeper would never run again.
            LOG.error("Failed to delete the unused objects of {}", subject, fault);
        }
    }
}
