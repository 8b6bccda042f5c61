// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.clients.SimTransactionalApp;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.simulator.simulation.faults.TransactionOperator;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.Isolation;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applications write transactions and plain records under faults, while an operator retracts and reinstates them and a client reads at
 * random offsets of all replicas. About half of the runs are tiered. The {@link RetractionLedger} judges each response.
 */
final class RetractionSimulation {
    private static final long STEP_MICROS = 40_000;
    private static final long QUIET_MS = 8_000;
    private static final long SWEEP_MS = 60_000;
    private static final int SKEW_MAX_S = 30;
    private static final int APPS = 3;

    /** Compaction excludes retractions, and an unnoticed loss voids every guarantee. */
    private static final Set<Fault.Kind> EXCLUDED =
            EnumSet.of(Fault.Kind.CONFIG, Fault.Kind.FORGET, Fault.Kind.ROLLBACK);

    private final Stage stage;
    private final World world;
    private final Prng prng;
    private final Operator operator;
    private final RetractionLedger ledger;
    private final ErasureCheck erasures;
    private final @Nullable SimTier tier;
    private final List<SimTransactionalApp> apps = new ArrayList<>();

    private RetractionSimulation(Stage stage, long seed) {
        this.stage = stage;
        this.world = stage.world();
        this.prng = world.prng().fork("retractions");
        this.operator = new Operator(stage);
        boolean plansWait = seed % 24 == 8;
        long submitsFromMs = plansWait ? stage.config().faultsMs() + QUIET_MS / 2 : 0;
        this.ledger = new RetractionLedger(stage, operator, prng.fork("ledger"), submitsFromMs, seed % 4 != 0);
        // Uploaded offsets are never reused, so some runs with an unclean election must lack a tier.
        this.tier = prng.chance(0.5) && !plansWait ? new SimTier(stage) : null;
        ledger.erases = seed % 3 == 1;
        this.erasures = new ErasureCheck(stage, ledger, tier);
        world.after(600_000, null, World.FAULT, () -> {
            for (int topic = 0; topic < stage.config().topics(); topic++) {
                operator.createTopic(topic);
            }
        });
        new TransactionOperator(stage, operator).start();
        TransactionJournal journal = new TransactionJournal(false);
        for (int i = 0; i < APPS; i++) {
            apps.add(new SimTransactionalApp(stage, SimNetwork.FIRST_CLIENT + i, journal));
        }
        step();
    }

    /** As in a run with a queue, every fourth seed elects a stale replica uncleanly, here with skewed clocks, and every fourth has late metadata. */
    static Simulation.Outcome run(long seed, boolean verbose) {
        SimulationConfig config = SimulationConfig.of(seed, false, true);
        List<Fault> faults = new ArrayList<>(QueueFaults.of(seed, config).faults());
        faults.removeIf(fault -> EXCLUDED.contains(fault.kind()));
        Prng skews = new Prng(seed).fork("clocks");
        for (int broker = 0; seed % 4 == 0 && broker < config.brokers(); broker++) {
            faults.add(broker, new Fault(0, Fault.Kind.CLOCK_JUMP, broker, skews.below(SKEW_MAX_S), 0));
        }
        FaultPlan plan = new FaultPlan(faults);
        Stage stage = Simulation.empty("simulated", seed, config, plan, verbose);
        new RetractionSimulation(stage, seed).finish();
        World world = stage.world();
        return new Simulation.Outcome(
                seed, world.steps(), world.nowMs(), world.hash(), Violation.in(world), world.coverage(), world.lines());
    }

    /** Runs seeds until their number or a time limit other than 0 is reached, and returns whether all passed. */
    static boolean campaign(long first, long seeds, long limitMs, Consumer<String> out) {
        return MirrorSimulation.campaign(first, seeds, limitMs, "retraction", seed -> run(seed, false), out);
    }

    private List<PartitionKey> partitions() {
        ClusterImage image = stage.quorum().image();
        return TransactionJournal.partitions(image).stream()
                .filter(key -> !topicOf(key).name().equals(TransactionJournal.LEDGER))
                .toList();
    }

    private TopicImage topicOf(PartitionKey key) {
        return Objects.requireNonNull(stage.quorum().image().topics().get(key.topicId()));
    }

    private void step() {
        world.after(STEP_MICROS, null, World.TICK, () -> {
            ledger.watch();
            erasures.watch();
            List<PartitionKey> keys = partitions();
            if (!keys.isEmpty()) {
                PartitionKey key = prng.pick(keys);
                if (world.nowMs() < stage.config().faultsMs()) {
                    operate(key);
                }
                readSomewhere(key);
            }
            step();
        });
    }

    private void operate(PartitionKey key) {
        SimBroker leader = leaderOf(key);
        if (tier != null && !Tiers.isEnabled(topicOf(key)) && prng.chance(0.2)) {
            tier.configure(topicOf(key), "remote.storage.enable=true", "local.retention.ms=500");
        } else if (leader != null && prng.chance(0.15)) {
            ledger.retract(leader, key);
        } else if (prng.chance(0.03)) {
            ledger.reinstateOne();
        }
    }

    private @Nullable SimBroker running(int brokerId) {
        SimBroker broker = brokerId < 0 ? null : stage.machines().get(brokerId).broker();
        return broker == null || broker.isPaused() ? null : broker;
    }

    private @Nullable SimBroker leaderOf(PartitionKey key) {
        PartitionImage partition = stage.quorum().image().partition(key);
        SimBroker leader = partition == null ? null : running(partition.leader());
        ReplicaState state = leader == null ? null : leader.stateOf(key);
        return partition != null
                        && state != null
                        && state.role() == ReplicaState.Role.LEADER
                        && state.leaderEpoch() == partition.leaderEpoch()
                ? leader
                : null;
    }

    /** Any broker may be asked, so former leaders and those with old metadata respond too. */
    private void readSomewhere(PartitionKey key) {
        SimBroker broker = running(prng.pick(stage.machines()).node());
        ReplicaState state = broker == null ? null : broker.stateOf(key);
        if (broker == null || state == null || state.highWatermark() < state.logStartOffset()) {
            return;
        }
        long offset = prng.between(state.logStartOffset(), state.highWatermark());
        FetchRequest.Builder request = SimTier.rawRead(key, offset, prng.below(3) * 150)
                .setMaxBytes(prng.pick(List.of(1, 400, 4_000, 64_000)))
                .setMinBytes(prng.pick(List.of(1, 1, 50_000)))
                .setRawBatches(prng.chance(0.7))
                .setIsolation(
                        prng.chance(0.5) ? Isolation.ISOLATION_READ_COMMITTED : Isolation.ISOLATION_READ_UNCOMMITTED);
        if (state.role() != ReplicaState.Role.LEADER) {
            request.setRack(SimBroker.rackOf(broker.node()));
        } else if (prng.chance(0.1)) {
            request.setTransfer(true)
                    .setKnowsRetractions(true)
                    .setRetractionFormat(RetractedSpans.FORMAT)
                    .clearRawBatches()
                    .clearIsolation();
        }
        var unused = read(broker, key, request.build());
    }

    /** Completes with the offset to read next. */
    private CompletableFuture<Long> read(SimBroker broker, PartitionKey key, FetchRequest request) {
        return SimTier.fetch(broker, request)
                .thenApply(response -> ledger.judge(broker, key, request, response.getPartitions(0)))
                .whenComplete((next, failure) -> {
                    if (failure != null) {
                        world.violated("R2 a response can be decoded", failure.toString());
                    }
                });
    }

    private void pass(long ms) {
        world.runUntil(world.nowMicros() + ms * 1000);
    }

    private void finish() {
        pass(stage.config().faultsMs() + QUIET_MS);
        apps.forEach(SimTransactionalApp::stop);
        partitions().forEach(this::sweep);
        for (long limitMs = world.nowMs() + SWEEP_MS;
                world.violation() == null && world.nowMs() < limitMs && ledger.reinstateAll(); ) {
            pass(500);
        }
        partitions().forEach(this::sweep);
        erasures.searchAgain();
    }

    /** A partition without a leader has lost all its eligible replicas, and waits for an operator. */
    private void sweep(PartitionKey key) {
        long limitMs = world.nowMs() + SWEEP_MS;
        long offset = 0;
        long endOffset = Long.MAX_VALUE;
        for (SimBroker leader = leaderOf(key); leader != null && world.violation() == null; leader = leaderOf(key)) {
            ReplicaState state = Objects.requireNonNull(leader.stateOf(key));
            offset = Math.max(offset, state.logStartOffset());
            endOffset = Math.min(endOffset, state.highWatermark());
            if (offset >= endOffset || stage.oracle().isBeyondBudget(key)) {
                world.reached("retraction: a partition read to its end");
                return;
            }
            CompletableFuture<Long> next =
                    read(leader, key, SimTier.rawRead(key, offset, 500).build());
            do {
                pass(5);
                if (world.nowMs() > limitMs) {
                    world.violated("R5 a reader reaches the end", key + " at " + offset + " of " + state);
                }
            } while (!next.isDone() && world.violation() == null);
            offset = world.violation() == null ? next.join() : offset;
        }
    }
}
