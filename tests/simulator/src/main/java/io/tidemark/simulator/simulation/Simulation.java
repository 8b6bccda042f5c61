// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.ElectionKind;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.ProbeResult;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.clients.SimArchiver;
import io.tidemark.simulator.simulation.clients.SimConsumer;
import io.tidemark.simulator.simulation.clients.SimImporter;
import io.tidemark.simulator.simulation.clients.SimProducer;
import io.tidemark.simulator.simulation.clients.SimReader;
import io.tidemark.simulator.simulation.clients.Writes;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimDisk;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimProcess;
import io.tidemark.simulator.simulation.cluster.SimQuorum;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultActions;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.simulator.simulation.invariants.Histories;
import io.tidemark.simulator.simulation.invariants.Oracle;
import io.tidemark.simulator.simulation.invariants.Rest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run. A first phase injects faults and checks safety. Then all faults are healed, and the cluster must
 * converge with nothing missing.
 */
public final class Simulation implements Stage, SimQuorum.Cluster {
    private static final String CLUSTER_ID = "simulated";
    private static final long FULL_CHECK_STEPS = 1_000;
    private static final long SLICE_MICROS = 50_000;
    private static final long QUIET_MS = 4_000;
    private static final long REST_LIMIT_MS = 60_000;
    private static final long OPERATOR_MS = 20_000;
    /** Longer than the files of a removed replica are kept. */
    private static final long WATCH_MS = 75_000;

    private static final int READERS = 3;
    /** Seeds that are multiples of this also import, and read as a backup does. */
    static final int TRANSFER_EVERY = 5;

    private final long seed;
    private final SimulationConfig config;
    private final FaultPlan plan;
    private final World world;
    private final SimNetwork network;
    private final Oracle oracle;
    private final List<Machine> machines = new ArrayList<>();
    private final SimQuorum quorum;
    private final Operator operator;
    private final FaultActions actions;
    private final Writes writes;
    private final List<SimProducer> producers = new ArrayList<>();
    private final List<SimConsumer> consumers = new ArrayList<>();
    private @Nullable SimImporter importer;
    private @Nullable TransactionRun transactions;
    private long nextFullCheck = FULL_CHECK_STEPS;

    /**
     * The result of a run.
     *
     * @param hash a hash of all events; equal for equal seeds
     * @param lines the last lines of the trace, if the run was verbose
     */
    public record Outcome(
            long seed,
            long steps,
            long virtualMs,
            long hash,
            @Nullable Violation violation,
            SortedMap<String, Long> coverage,
            List<String> lines) {}

    private Simulation(String clusterId, long seed, SimulationConfig config, FaultPlan plan, boolean verbose) {
        this.seed = seed;
        this.config = config;
        this.plan = plan;
        this.writes = new Writes(plan.changesConfigs());
        this.world = new World(new Prng(seed), verbose);
        this.network = new SimNetwork(world);
        this.oracle = new Oracle(this);
        for (int node = 0; node < config.brokers(); node++) {
            machines.add(new Machine(this, node));
        }
        this.quorum = new SimQuorum(clusterId, world, network, this, config.leaseMs());
        this.operator = new Operator(this);
        this.actions = new FaultActions(this, operator);
    }

    /** Runs a seed with the plan that belongs to it. */
    static Outcome run(long seed, boolean swarm, boolean verbose) {
        return Replay.of(seed, swarm, false).run(verbose);
    }

    /** Runs a seed with another plan. */
    static Outcome run(long seed, SimulationConfig config, FaultPlan plan, boolean verbose) {
        return new Simulation(CLUSTER_ID, seed, config, plan, verbose).run();
    }

    /** Runs a plan after the observer has scheduled its own events. */
    public static Outcome observe(long seed, SimulationConfig config, FaultPlan plan, Consumer<Stage> observer) {
        return observe(seed, config, plan, false, observer);
    }

    static Outcome observe(
            long seed, SimulationConfig config, FaultPlan plan, boolean verbose, Consumer<Stage> observer) {
        Simulation simulation = new Simulation(CLUSTER_ID, seed, config, plan, verbose);
        observer.accept(simulation);
        return simulation.run();
    }

    /** A cluster without topics or clients that suffers the plan and then heals. The caller advances its world. */
    static Stage empty(long seed, SimulationConfig config, FaultPlan plan) {
        return empty(CLUSTER_ID, seed, config, plan, false);
    }

    static Stage empty(String clusterId, long seed, SimulationConfig config, FaultPlan plan, boolean verbose) {
        Simulation simulation = new Simulation(clusterId, seed, config, plan, verbose);
        simulation.machines.forEach(machine -> machine.startAfter(0));
        plan.faults().forEach(simulation.actions::plan);
        simulation.world.after((config.faultsMs() + 500) * 1000, null, World.FAULT, simulation::heal);
        return simulation;
    }

    private Outcome run() {
        machines.forEach(machine -> machine.startAfter(world.prng().below(20)));
        world.after(600_000, null, World.FAULT, () -> {
            for (int topic = 0; topic < config.topics(); topic++) {
                operator.createTopic(topic);
            }
        });
        if (config.transactions()) {
            transactions = new TransactionRun(this, oracle.transactions(), operator);
        } else {
            startClients();
        }
        plan.faults().forEach(actions::plan);
        runFor(config.faultsMs() + 500);
        heal();
        if (transactions != null) {
            transactions.stop();
        } else {
            runFor(QUIET_MS);
            producers.forEach(SimProducer::stopWriting);
        }
        if (mustRest()) {
            comeToRest();
            watch();
        }
        oracle.checkAll();
        return new Outcome(
                seed, world.steps(), world.nowMs(), world.hash(), Violation.in(world), world.coverage(), world.lines());
    }

    private void startClients() {
        for (int i = 0; i < 2; i++) {
            producers.add(new SimProducer(this, SimNetwork.FIRST_CLIENT + i, writes));
        }
        for (int i = 0; i < config.topics() * READERS; i++) {
            int partition = i / config.topics() % config.partitions();
            var unused = new SimReader(
                    this, SimNetwork.FIRST_CLIENT + 10 + i, "topic" + i % config.topics(), partition, writes);
        }
        for (int topic = 0; topic < config.topics(); topic++) {
            int node = SimNetwork.FIRST_CLIENT + 50 + topic;
            int partition = topic % config.partitions();
            consumers.add(new SimConsumer(this, node, "topic" + topic, partition, writes));
        }
        if (seed % TRANSFER_EVERY == 0) {
            startTransfers();
        }
    }

    private void runFor(long ms) {
        long until = world.nowMicros() + ms * 1000;
        while (world.nowMicros() < until && world.violation() == null) {
            world.runUntil(Math.min(until, world.nowMicros() + SLICE_MICROS));
            if (world.steps() >= nextFullCheck) {
                nextFullCheck = world.steps() + FULL_CHECK_STEPS;
                oracle.checkAll();
            }
        }
    }

    private void heal() {
        world.say("everything heals");
        network.heal();
        for (Machine machine : machines) {
            SimDisk disk = machine.disk();
            disk.setFull(false);
            disk.setFailsToClose(false);
            disk.setSlow(false);
            disk.hangFor(0);
            disk.setFailing(false);
            SimBroker broker = machine.broker();
            if (broker != null && broker.isPaused()) {
                broker.resume();
            }
            if (broker == null) {
                machine.startAfter(100);
            }
        }
        quorum.voters().stream().filter(SimProcess::isPaused).forEach(SimProcess::resume);
        oracle.checkAll();
    }

    private void startTransfers() {
        boolean clocksAgree = plan.faults().stream().noneMatch(fault -> fault.kind() == Fault.Kind.CLOCK_JUMP);
        importer = new SimImporter(this, SimNetwork.FIRST_CLIENT + 60);
        var unused = List.of(
                new SimArchiver(this, SimNetwork.FIRST_CLIENT + 61, SimImporter.TOPIC, true),
                new SimArchiver(this, SimNetwork.FIRST_CLIENT + 62, "topic0", clocksAgree));
    }

    private @Nullable String unrest() {
        String unrest = Rest.missing(this, producers, consumers);
        if (unrest == null && transactions != null) {
            transactions.advanceClocksIfStateWasLost();
            return transactions.missing();
        }
        return unrest == null && importer != null ? importer.missing() : unrest;
    }

    /** A partition that is beyond the guarantee may stay offline, and with it every transaction that needs a marker there. */
    private boolean mustRest() {
        return transactions == null || !oracle.isBeyondBudget();
    }

    private void comeToRest() {
        long limit = world.nowMs() + REST_LIMIT_MS;
        long operatorAt = world.nowMs() + OPERATOR_MS;
        String unrest = unrest();
        while (unrest != null && world.violation() == null) {
            if (world.nowMs() >= limit) {
                world.violated("L1-L10 the cluster comes to rest", unrest);
                return;
            }
            if (world.nowMs() >= operatorAt) {
                operatorAt = Long.MAX_VALUE;
                acceptLosses();
            }
            runFor(200);
            if (!mustRest()) {
                // The last replica has returned, and none was intact.
                return;
            }
            unrest = unrest();
        }
        if (transactions != null) {
            transactions.finish(this::runFor);
        } else if (world.violation() == null) {
            Histories.check(this, writes);
        }
    }

    /** Runs the idle cluster for a while longer and checks that it stays converged and loses nothing. */
    private void watch() {
        if (config.waits() && world.violation() == null && mustRest()) {
            runFor(WATCH_MS);
            String unrest = Rest.missing(this, producers, consumers);
            if (unrest != null && world.violation() == null) {
                world.violated("L1-L10 the cluster stays at rest", unrest);
            }
        }
    }

    /** Accepts data loss, as an operator would, for partitions that have no candidate for a clean election. */
    private void acceptLosses() {
        for (TopicImage topic : quorum.image().topics().values()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.hasLeader()
                        && partition.isr().isEmpty()
                        && partition.elr().isEmpty()) {
                    world.reached("operator accepts a loss");
                    operator.elect(ElectionKind.UNCLEAN, topic);
                    break;
                }
            }
        }
    }

    @Override
    public void onApplied(ClusterImage before, ClusterImage after, ClusterCommand command, CommandAnswer answer) {
        if (!after.clusterId().isEmpty() && before.index() >= 0) {
            oracle.onMetadata(before, after, command, answer);
        }
    }

    @Override
    public ProbeResult dial(int brokerId) {
        Machine machine = machines.get(brokerId);
        return machine.broker() == null && machine.isPowered() ? ProbeResult.REFUSED : ProbeResult.OTHER;
    }

    @Override
    public World world() {
        return world;
    }

    @Override
    public SimulationConfig config() {
        return config;
    }

    @Override
    public SimNetwork network() {
        return network;
    }

    @Override
    public SimQuorum quorum() {
        return quorum;
    }

    @Override
    public Oracle oracle() {
        return oracle;
    }

    @Override
    public List<Machine> machines() {
        return machines;
    }
}
