// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierPolicy;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.control.TierConfigs;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.TierDeletionFailure;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the tiered partitions of a broker share. Trims work without a store. Thread-safe. */
public final class TierService implements TierPort {
    private static final long SWEEP_MAX_MS = 5_000;

    private final MetadataClient metadata;
    private final TierBroker broker;
    private final CommitQueue commits;
    private volatile @Nullable AttachedTier attached;
    private volatile @Nullable HeartbeatWriter heartbeatWriter;
    private volatile String reason = "this broker has no remote.log.storage.url";
    private volatile TierPolicy.Space space = TierPolicy.Space.PLENTY;
    private volatile Supplier<List<RemovedTierReplica>> removed = List::of;

    public TierService(TierBroker broker, MetadataClient metadata) {
        this.metadata = metadata;
        this.broker = broker;
        this.commits = new CommitQueue(broker, metadata);
    }

    @Override
    public void attach(TierStore store, long deleteDelayMs, long paceMs) {
        attach(store, TierSetup.of(TierSetup.Sizes.of(MemoryLimits.ofJvm()), deleteDelayMs, paceMs, broker::threads));
    }

    /** As the other method, with explicit threads and sizes. */
    public synchronized void attach(TierStore store, TierSetup setup) {
        if (attached != null) {
            throw new IllegalStateException("the broker has a tier store already");
        }
        AttachedTier tier = new AttachedTier(store, setup, broker);
        HeartbeatWriter heartbeats = new HeartbeatWriter(tier, metadata, broker);
        TierSweeper sweeper = new TierSweeper(tier, broker.brokerId(), metadata, broker, heartbeats);
        long everyMs = Math.max(100, Math.min(SWEEP_MAX_MS, setup.deleteDelayMs()));
        // The tasks end with their threads.
        Future<?> unused = setup.sweeps().scheduleWithFixedDelay(sweeper, everyMs, everyMs, TimeUnit.MILLISECONDS);
        unused = setup.sweeps().scheduleWithFixedDelay(heartbeats, 0, heartbeats.tickMs(), TimeUnit.MILLISECONDS);
        heartbeatWriter = heartbeats;
        attached = tier;
    }

    /** Why the unused objects of a partition that this broker leads are not deleted; empty if they are. */
    public String deletionHold(PartitionKey key) {
        AttachedTier tier = attached;
        String shared = Heartbeat.hold(Tiers.identity(metadata.image()));
        return shared.isEmpty() && tier != null ? tier.holds.getOrDefault(key, "") : shared;
    }

    /** Why the store has refused this broker's last heartbeat; empty if it has not. */
    public String heartbeatFailure() {
        HeartbeatWriter heartbeats = heartbeatWriter;
        return heartbeats == null ? "" : heartbeats.failure();
    }

    @Override
    public List<TierDeletionFailure> deletionFailures() {
        AttachedTier tier = attached;
        return tier == null ? List.of() : tier.failures.byTopic(metadata.image());
    }

    public void useRemovedReplicas(Supplier<List<RemovedTierReplica>> source) {
        removed = source;
    }

    @Override
    public List<RemovedTierReplica> removedReplicas() {
        return removed.get();
    }

    @Override
    public void explain(String why) {
        reason = why;
    }

    @Override
    public synchronized void detach() {
        AttachedTier tier = attached;
        reason = "the broker is stopping";
        attached = null;
        if (tier != null) {
            tier.close();
        }
    }

    @Override
    public long readBytes() {
        AttachedTier tier = attached;
        return tier == null ? 0 : tier.indexes.usedBytes() + tier.blocks().usedBytes();
    }

    @Override
    public long uploadBytes() {
        AttachedTier tier = attached;
        return tier == null ? 0 : tier.uploadBytes();
    }

    /** Throws while there is no store. */
    public AttachedTier attached() throws TierException {
        AttachedTier tier = attached;
        if (tier == null) {
            throw TierException.unavailable(reason, null);
        }
        return tier;
    }

    /** The least time between a partition's small writes of one kind. */
    public long paceMs() {
        AttachedTier tier = attached;
        return tier == null ? 0 : tier.setup.paceMs();
    }

    /**
     * The least time between the heads that announce a partition's uploads. Azure advises against more than 1,000 versions of an object.
     * A mount still gets the next root long before the old one is deleted.
     */
    public long headPauseMs() {
        AttachedTier tier = attached;
        return tier != null && tier.store.keepsVersions() ? tier.setup.deleteDelayMs() / 4 : 0;
    }

    public CommitQueue commits() {
        return commits;
    }

    public TierPolicy.Space space() {
        return space;
    }

    public void setSpace(TierPolicy.Space now) {
        space = now;
    }

    /** Called by every tiered partition several times a second, so a broker without one does nothing. */
    public void tick() {
        commits.sendIfDue();
        AttachedTier tier = attached;
        if (tier != null) {
            tier.blocks().tick();
        }
    }

    /** How long unused objects stay; 0 without a store. */
    public long deleteDelayMs() {
        AttachedTier tier = attached;
        return tier == null ? 0 : tier.setup.deleteDelayMs();
    }

    /** The topic's current policy. */
    public TierPolicy policy(TopicImage topic, boolean mayExpire) {
        AttachedTier tier = attached;
        TierSetup.Sizes sizes = tier == null ? TierSetup.Sizes.of(MemoryLimits.ofJvm()) : tier.setup.sizes();
        return TierPolicy.of(
                new TierConfigs(topic.configs(), metadata.image().clusterConfigs()),
                broker.retention(topic),
                mayExpire,
                broker.logConfig(topic),
                sizes.objectBytes(),
                sizes.mergeBytes());
    }
}
