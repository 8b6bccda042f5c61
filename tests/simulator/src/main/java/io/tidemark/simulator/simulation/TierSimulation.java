// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import io.tidemark.wire.ReservedNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A run of the common schedule whose topics become tiered at some time, over a store that fails and slows down. A further client
 * reads at random offsets. In the end every offset from the start to the high watermark is readable, and no garbage is left.
 */
final class TierSimulation {
    private static final long STEP_MICROS = 150_000;
    private static final long REST_MS = 60_000;
    private static final List<String> LOCAL_RETENTIONS =
            List.of("local.retention.ms=200", "local.retention.ms=2000", "local.retention.bytes=0");

    private final Stage stage;
    private final World world;
    private final SimTier tier;
    private final Prng prng;
    private final String localRetention;
    private final long enableMs;
    private final boolean disables;

    private TierSimulation(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
        this.tier = new SimTier(stage);
        this.prng = world.prng().fork("tier run");
        this.localRetention = prng.pick(LOCAL_RETENTIONS);
        this.enableMs = prng.chance(0.6) ? 0 : prng.between(0, stage.config().faultsMs() / 2);
        this.disables = prng.chance(0.15);
        step();
        changeStore();
    }

    static Simulation.Outcome run(long seed, boolean swarm, boolean transactions, boolean verbose) {
        SimulationConfig config = SimulationConfig.of(seed, swarm, transactions);
        // Most changes of configs are about compaction, which excludes tiering.
        FaultPlan plan = new FaultPlan(FaultPlan.of(seed, config).faults().stream()
                .filter(fault -> fault.kind() != Fault.Kind.CONFIG)
                .toList());
        List<TierSimulation> started = new ArrayList<>();
        Simulation.observe(seed, config, plan, verbose, stage -> started.add(new TierSimulation(stage)));
        World world = started.get(0).finish();
        return new Simulation.Outcome(
                seed, world.steps(), world.nowMs(), world.hash(), Violation.in(world), world.coverage(), world.lines());
    }

    private boolean isFaulty() {
        return world.nowMs() < stage.config().faultsMs();
    }

    private void changeStore() {
        tier.store.setFailureChance(isFaulty() && prng.chance(0.3) ? prng.pick(List.of(0.1, 1.0)) : 0);
        tier.store.setLatencyMs(isFaulty() && prng.chance(0.2) ? prng.between(100, 2_000) : 20);
        if (isFaulty()) {
            world.after(prng.between(300_000, 4_000_000), null, World.FAULT, this::changeStore);
        }
    }

    private void step() {
        world.after(STEP_MICROS, null, World.TICK, () -> {
            ClusterImage image = stage.quorum().image();
            for (TopicImage topic : image.topics().values()) {
                if (!isFaulty() || world.nowMs() < enableMs || ReservedNames.isInternalTopic(topic.name())) {
                    continue;
                }
                if (!Tiers.isEnabled(topic)) {
                    // A topic stays off for long enough to leave the tier under the faults.
                    if (Tiers.rowsOf(image.rows(Tiers.TABLE), topic.topicId()).isEmpty() || prng.chance(0.04)) {
                        tier.configure(topic, "remote.storage.enable=true", localRetention);
                    }
                } else if (disables && prng.chance(0.02)) {
                    tier.configure(topic, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
                }
            }
            if (!image.rows(Tiers.TABLE).isEmpty()) {
                readSomewhere(prng.pick(List.copyOf(image.rows(Tiers.TABLE).values())));
            }
            step();
        });
    }

    private @Nullable SimBroker leaderOf(PartitionKey key) {
        PartitionImage partition = stage.quorum().image().partition(key);
        SimBroker leader = partition == null || !partition.hasLeader()
                ? null
                : stage.machines().get(partition.leader()).broker();
        return leader == null || leader.isPaused() ? null : leader;
    }

    private void readSomewhere(TierRecord row) {
        PartitionKey key = Tiers.key(row);
        TierContent content = row.getContent();
        SimBroker leader = leaderOf(key);
        if (leader != null && content.getStartOffset() < content.getEndOffset()) {
            long offset = prng.between(content.getStartOffset(), content.getEndOffset() - 1);
            FetchRequest.Builder request = SimTier.rawRead(key, offset, prng.below(3) * 100);
            request.getPartitionsBuilder(0)
                    .setCurrentLeaderEpoch(
                            Objects.requireNonNull(stage.quorum().image().partition(key))
                                    .leaderEpoch());
            var unused = SimTier.fetch(leader, request.build())
                    .thenAccept(response -> judge(row, offset, response.getPartitions(0)));
        }
    }

    /** Returns the offset after the batches. */
    private long judge(TierRecord row, long offset, FetchedPartition read) {
        PartitionKey key = Tiers.key(row);
        TierRecord now = Tiers.row(stage.quorum().image().rows(Tiers.TABLE), key);
        // Disabling the tier may have deleted the offset.
        boolean isKept = offset >= Math.max(now.getContent().getStartOffset(), now.getLooseEndOffset())
                && !now.getClosed()
                && stage.quorum().image().partition(key) != null;
        world.reached("tiered offset answered " + SimRequests.nameOf(read.getError()));
        if (isKept
                && (read.getError() == ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE
                        || read.getError() == ErrorCode.ERROR_CODE_CORRUPT_BATCH)) {
            world.violated("every tiered offset is readable", key + " at " + offset + ": " + read.getErrorMessage());
        }
        long next = offset;
        for (ByteBuffer batch : SimTier.batchesOf(read)) {
            if (RecordBatch.baseOffset(batch) > next
                    || RecordBatch.endOffset(batch) <= next
                    || (isKept
                            && RecordBatch.endOffset(batch) <= row.getContent().getEndOffset()
                            && !tier.model.agrees(key, batch))) {
                world.violated("a reader gets the uploaded records", key + " at " + next);
            }
            next = RecordBatch.endOffset(batch);
        }
        return next;
    }

    private World finish() {
        long limitMs = world.nowMs() + REST_MS;
        if (stage.oracle().isBeyondBudget()) {
            return world;
        }
        while (world.violation() == null && !tier.model.garbage().isEmpty()) {
            if (world.nowMs() > limitMs) {
                world.violated("garbage is deleted", tier.model.garbage().toString());
            }
            releaseHeldRoots();
            world.runUntil(world.nowMicros() + 1_000_000);
        }
        stage.quorum().image().rows(Tiers.TABLE).values().forEach(this::readAll);
        return world;
    }

    /** As an operator would. Only a partition that has lost committed records may hold any. */
    private void releaseHeldRoots() {
        ClusterImage image = stage.quorum().image();
        for (PartitionKey key : image.rows(Tiers.TABLE).keySet()) {
            String held = HeldRoot.key(TierKey.prefix(Tiers.id(image), key));
            PartitionImage partition = image.partition(key);
            if (tier.store.keys().contains(held)) {
                if (partition != null && partition.lastUncleanLeaderEpoch() < 0) {
                    world.violated("only lost records are held", held);
                }
                world.reached("held tier root released");
                tier.store.delete(held);
            }
        }
    }

    /** Leadership may still return to a preferred replica meanwhile. */
    private void readAll(TierRecord row) {
        PartitionKey key = Tiers.key(row);
        long limitMs = world.nowMs() + REST_MS;
        long offset = 0;
        for (SimBroker leader = leaderOf(key); leader != null && world.violation() == null; leader = leaderOf(key)) {
            ReplicaState state = Objects.requireNonNull(leader.stateOf(key));
            offset = Math.max(offset, state.logStartOffset());
            if (offset >= state.highWatermark()) {
                world.reached("tiered partition read to its end");
                return;
            }
            CompletableFuture<FetchResponse> response =
                    SimTier.fetch(leader, SimTier.rawRead(key, offset, 500).build());
            while (!response.isDone() && world.violation() == null) {
                world.runUntil(world.nowMicros() + 5_000);
                if (world.nowMs() > limitMs) {
                    world.violated("every tiered offset is readable", key + " at " + offset + " of " + state);
                }
            }
            offset = response.isDone() ? judge(row, offset, response.join().getPartitions(0)) : offset;
        }
    }

    /** Runs seeds until their number or a time limit other than 0 is reached, and returns whether all passed. */
    static boolean campaign(
            long first, long seeds, long limitMs, boolean swarm, boolean transactions, Consumer<String> out) {
        return MirrorSimulation.campaign(
                first, seeds, limitMs, "tier", seed -> run(seed, swarm, transactions, false), out);
    }
}
