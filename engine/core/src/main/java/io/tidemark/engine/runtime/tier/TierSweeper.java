// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.Deletions;
import io.tidemark.engine.tier.Garbage;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.RootOrigins;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ForgetTiers;
import io.tidemark.v1.TierRecord;
import io.tidemark.wire.RetractionParts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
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
    private final TierBroker broker;
    private final HeartbeatWriter heartbeats;
    private final Map<PartitionKey, Sweep> sweeps = new HashMap<>();
    private final Map<UUID, Purge> purges = new HashMap<>();

    /** Of the partitions whose last attempt failed. */
    private final Map<PartitionKey, Deletions> unfinished = new HashMap<>();

    private long nextWarningMs = Long.MIN_VALUE;

    private record Sweep(TierRecord row, long dueMs, boolean isDone) {}

    /** The next attempt, and whether the last one ended without a failure. */
    private record Purge(long dueMs, boolean wasComplete) {}

    TierSweeper(
            AttachedTier tier, int brokerId, MetadataClient metadata, TierBroker broker, HeartbeatWriter heartbeats) {
        this.tier = tier;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.broker = broker;
        this.heartbeats = heartbeats;
    }

    @Override
    public void run() {
        ClusterImage image = metadata.image();
        Set<UUID> purged = new TreeSet<>();
        sweeps.keySet().removeIf(key -> !leads(image, key));
        tier.holds.keySet().retainAll(sweeps.keySet());
        for (TierRecord row : image.rows(Tiers.TABLE).values()) {
            PartitionKey key = Tiers.key(row);
            if (!image.topics().containsKey(key.topicId())) {
                purged.add(key.topicId());
            } else if (leads(image, key) && !row.getMounted()) {
                guarded(key, () -> sweep(image, key, row));
            }
        }
        purged.removeIf(topicId -> !isPurgedHere(image, topicId));
        purges.keySet().retainAll(purged);
        Predicate<PartitionKey> isSweptHere = key -> leads(image, key) || purged.contains(key.topicId());
        tier.failures.retain(isSweptHere);
        unfinished.keySet().removeIf(isSweptHere.negate());
        purged.forEach(topicId -> guarded(topicId, () -> purge(image, topicId)));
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

    /** The garbage of a root is decided from the store, never from a copy that may have outlived it. */
    private Garbage garbage(ClusterImage image, PartitionKey key) {
        return new Garbage(
                tier.store,
                new TierTree(tier.store),
                Tiers.id(image),
                unfinished.getOrDefault(key, new Deletions()),
                new RootOrigins(new ControllerTerms(image)));
    }

    private void sweep(ClusterImage image, PartitionKey key, TierRecord row) throws TierException {
        Sweep planned = sweeps.get(key);
        long nowMs = broker.monotonicMs();
        if (planned == null
                || (planned.isDone
                        && (planned.row.getVersion() != row.getVersion() || nowMs > planned.dueMs + IDLE_MS))) {
            if (planned == null) {
                tier.holds.put(key, garbage(image, key).hold(row));
            }
            sweeps.put(key, new Sweep(row, nowMs + tier.setup.deleteDelayMs(), false));
        } else if (!planned.isDone && nowMs >= planned.dueMs && mayDelete(image, List.of(row))) {
            // After a failure, the next sweep starts over with the row of that time.
            sweeps.remove(key);
            attempt(image, key, garbage -> {
                String spared = garbage.collect(
                        planned.row,
                        row,
                        RetractionParts.of(Retractions.of(metadata.image(), key.topicId()), key.partition()));
                String hold = garbage.hold(planned.row);
                tier.holds.put(key, hold);
                sweeps.put(
                        key,
                        hold.isEmpty() && spared.isEmpty()
                                ? new Sweep(planned.row, planned.dueMs, true)
                                : new Sweep(row, nowMs + tier.setup.deleteDelayMs(), false));
                // The leader of an open row reports held records itself.
                return row.getClosed() ? spared : "";
            });
        }
    }

    private void purge(ClusterImage image, UUID topicId) {
        Purge planned = purges.get(topicId);
        // A mount has no objects, and a cluster that has only mounts writes no heartbeats.
        List<TierRecord> rows = Tiers.rowsOf(image.rows(Tiers.TABLE), topicId).stream()
                .filter(row -> !row.getMounted())
                .toList();
        if ((planned != null && broker.monotonicMs() < planned.dueMs) || !(rows.isEmpty() || mayDelete(image, rows))) {
            return;
        }
        boolean[] found = {false};
        boolean isComplete = true;
        for (TierRecord row : rows) {
            isComplete &= attempt(image, Tiers.key(row), garbage -> {
                String spared = garbage.otherHistory(row);
                found[0] |= !spared.isEmpty() || garbage.purge(row);
                return spared.isEmpty() ? garbage.adoptedHold(row) : spared;
            });
        }
        if (planned != null && planned.wasComplete && isComplete && !found[0]) {
            ForgetTiers request =
                    ForgetTiers.newBuilder().addTopicIds(Uuids.toBytes(topicId)).build();
            var unused = metadata.submit(new TierCommands.Forget(request), TIMEOUT_MS);
        }
        long pauseMs = (isComplete ? EMPTY_DELAYS : 1) * tier.setup.deleteDelayMs();
        purges.put(topicId, new Purge(broker.monotonicMs() + pauseMs, isComplete));
    }

    /** A lasting obstacle counts as a failure. The replicas of a tiered topic report a copy of the cluster themselves. */
    private boolean mayDelete(ClusterImage image, List<TierRecord> rows) {
        if (heartbeats.isAlone()) {
            return true;
        }
        boolean isTiered = Tiers.of(image, Tiers.key(rows.get(0))) != null;
        String hold = isTiered ? "" : Heartbeat.hold(Tiers.identity(image));
        String reason = hold.isEmpty() ? heartbeats.failure() : hold;
        if (!reason.isEmpty()) {
            rows.forEach(row -> tier.failures.set(Tiers.key(row), reason));
        }
        return false;
    }

    @FunctionalInterface
    private interface Attempt {
        /** Returns why objects have to stay; empty if none do. */
        String run(Garbage garbage) throws TierException;
    }

    /** Returns whether it ended without a failure. */
    private boolean attempt(ClusterImage image, PartitionKey key, Attempt attempt) {
        Garbage garbage = garbage(image, key);
        try {
            tier.failures.set(key, attempt.run(garbage));
            unfinished.remove(key);
            return true;
        } catch (TierException | RuntimeException failed) {
            tier.failures.set(key, failed instanceof TierException known ? known.getMessage() : failed.toString());
            unfinished.put(key, garbage.deletions());
            log(key, failed);
            return false;
        }
    }

    @FunctionalInterface
    private interface Work {
        void run() throws TierException;
    }

    /** Without this the sweeper would never run again. */
    private void guarded(Object subject, Work work) {
        try {
            work.run();
        } catch (TierException | RuntimeException failed) {
            log(subject, failed);
        }
    }

    private void log(Object subject, Exception failure) {
        if (failure instanceof RuntimeException) {
            LOG.error("Failed to delete the unused objects of {}", subject, failure);
        } else if (broker.monotonicMs() >= nextWarningMs) {
            nextWarningMs = broker.monotonicMs() + WARNING_MS;
            LOG.warn("Failed to delete the unused objects of {}; retrying later: {}", subject, failure.getMessage());
        }
    }
}
