// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimCopier;
import io.tidemark.simulator.simulation.cluster.SimLink;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.simulator.simulation.invariants.MirroredPartition;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Two simulated clusters in lockstep, each with its own faults, and a faulty link over which the second mirrors the first. */
final class MirrorSimulation {
    private static final long LOCKSTEP_MS = 2;
    private static final long SYNC_MS = 50;
    private static final long PREFIX_CHECK_MS = 1_000;
    private static final long CATCH_UP_MS = 60_000;

    /** Unnoticed loss voids every guarantee, and the recovery point assumes synchronized clocks. */
    private static final Set<Fault.Kind> EXCLUDED =
            EnumSet.of(Fault.Kind.FORGET, Fault.Kind.ROLLBACK, Fault.Kind.CLOCK_JUMP);

    /** These would delete or reshape the mirror topics. */
    private static final Set<Fault.Kind> SOURCE_ONLY = EnumSet.of(Fault.Kind.RECREATE, Fault.Kind.MAINTENANCE);

    private final Stage source;
    private final Stage target;
    private final Prng prng;
    private final SimLinkSync sync;
    private final SimLink.Conditions link = new SimLink.Conditions();
    private final Map<Integer, SimCopier> copiers = new TreeMap<>();
    private boolean paused;
    private long throttleBytesPerS;

    private MirrorSimulation(long seed, Stage source, SimulationConfig config) {
        this.source = source;
        this.prng = new Prng(seed).fork("mirror");
        this.target =
                Simulation.empty(~seed, config, without(without(FaultPlan.of(~seed, config), EXCLUDED), SOURCE_ONLY));
        this.sync = new SimLinkSync(source, target, prng.fork("sync"));
        // The oracle's log invariants assume local producers. The comparison with the source replaces them.
        target.oracle().suspendLogInvariants();
        source.world().after(0, null, World.TICK, this::step);
        changeLink();
    }

    static Simulation.Outcome run(long seed, boolean swarm, boolean transactions) {
        return run(seed, swarm, transactions, false);
    }

    /** A {@code verbose} outcome has the trace of the source. */
    static Simulation.Outcome run(long seed, boolean swarm, boolean transactions, boolean verbose) {
        SimulationConfig config = SimulationConfig.of(seed, swarm, transactions);
        List<MirrorSimulation> started = new ArrayList<>();
        Simulation.Outcome ofSource = Simulation.observe(
                seed,
                config,
                without(FaultPlan.of(seed, config), EXCLUDED),
                verbose,
                source -> started.add(new MirrorSimulation(seed, source, config.withoutTransactions())));
        return started.get(0).finish(seed, ofSource.lines());
    }

    /** Runs seeds until their number or a time limit other than 0 is reached, and returns whether all passed. */
    static boolean campaign(
            long first, long seeds, long limitMs, boolean swarm, boolean transactions, Consumer<String> out) {
        return campaign(first, seeds, limitMs, "mirror", seed -> run(seed, swarm, transactions), out);
    }

    /** The same for any kind of run. It reports the coverage counters that begin with the subject. */
    static boolean campaign(
            long first,
            long seeds,
            long limitMs,
            String subject,
            LongFunction<Simulation.Outcome> runs,
            Consumer<String> out) {
        long startNs = System.nanoTime();
        SortedMap<String, Long> reached = new TreeMap<>();
        long failures = 0;
        long done = 0;
        for (; done < seeds && (limitMs == 0 || (System.nanoTime() - startNs) / 1_000_000 < limitMs); done++) {
            Simulation.Outcome outcome = runs.apply(first + done);
            outcome.coverage().keySet().stream()
                    .filter(what -> what.startsWith(subject))
                    .forEach(what -> reached.merge(what, 1L, Long::sum));
            if (outcome.violation() != null) {
                failures++;
                out.accept("seed " + outcome.seed() + ": " + outcome.violation());
            }
        }
        reached.forEach((what, count) -> out.accept(what + ": " + count + " runs"));
        out.accept(done + " seeds, " + failures + " failed");
        // A campaign that never reached its subject has shown nothing.
        return failures == 0 && !reached.isEmpty();
    }

    private static FaultPlan without(FaultPlan plan, Set<Fault.Kind> kinds) {
        return new FaultPlan(plan.faults().stream()
                .filter(fault -> !kinds.contains(fault.kind()))
                .toList());
    }

    private void changeLink() {
        boolean faulty = target.world().nowMs() < source.config().faultsMs();
        link.loss = faulty && prng.chance(0.25) ? prng.pick(List.of(0.05, 1.0)) : 0;
        link.delayMicros = faulty && prng.chance(0.3) ? prng.between(10_000, 300_000) : 1_000;
        paused = faulty && prng.chance(0.1);
        throttleBytesPerS = faulty && prng.chance(0.1) ? prng.between(500, 20_000) : 0;
        if (faulty) {
            target.world().after(prng.between(200_000, 3_000_000), null, World.FAULT, this::changeLink);
        }
    }

    private void step() {
        target.world().runUntil(source.world().nowMicros());
        sync.partitions().values().forEach(MirroredPartition::observe);
        if (source.world().nowMs() % SYNC_MS == 0) {
            target.machines().forEach(this::startCopier);
            check();
            sync.run(paused, throttleBytesPerS, statuses());
        }
        source.world().after(LOCKSTEP_MS * 1000, null, World.TICK, this::step);
    }

    private void startCopier(Machine machine) {
        SimBroker broker = machine.broker();
        SimCopier copier = copiers.get(machine.node());
        if (broker != null && (copier == null || !copier.broker().equals(broker))) {
            copiers.put(machine.node(), new SimCopier(broker, () -> new SimLink(source, broker, link, prng)));
        }
    }

    private List<CopyStatus> statuses() {
        return copiers.values().stream()
                .flatMap(copier -> copier.statuses().stream())
                .toList();
    }

    private void check() {
        Violation inTarget = Violation.in(target.world());
        report("the target's own invariants", inTarget == null ? null : inTarget.toString());
        for (CopyStatus status : statuses()) {
            target.world().reached("mirror " + status.state());
            if (status.skippedOffsets() > 0) {
                target.world().reached("mirror overtaken by retention");
            }
            MirroredPartition partition = sync.partitions().get(status.partition());
            report("a mirror's status is truthful", partition == null ? null : partition.checkStatus(status));
        }
        boolean isDue = source.world().nowMs() % PREFIX_CHECK_MS == 0;
        long shownMs = isDue && source.config().transactions()
                ? sync.partitions().values().stream()
                        .mapToLong(MirroredPartition::shownMs)
                        .max()
                        .orElse(0)
                : 0;
        sync.partitions().forEach((key, partition) -> {
            report("no group is ahead of its data", partition.checkGroup(sync.groupOffset(key)));
            if (isDue) {
                report("a mirror is a prefix of its source", partition.checkPrefix());
                if (source.config().transactions() && sync.isCut(key)) {
                    report("a cut holds whole transactions", partition.checkCut(sync.cutMs()));
                    report("readers see whole transactions", partition.checkCut(shownMs));
                }
            }
        });
    }

    private void report(String invariant, @Nullable String fault) {
        if (fault != null) {
            source.world().violated(invariant, fault);
        }
    }

    private Simulation.Outcome finish(long seed, List<String> lines) {
        World world = source.world();
        Operator operator = new Operator(target);
        long limitMs = world.nowMs() + CATCH_UP_MS;
        String missing;
        do {
            world.runUntil(world.nowMicros() + PREFIX_CHECK_MS * 1000);
            missing = missing();
            if (limitMs - world.nowMs() == CATCH_UP_MS / 2) {
                // A target partition that lost all its eligible replicas waits for an operator.
                target.quorum()
                        .image()
                        .topics()
                        .values()
                        .forEach(topic -> operator.elect(ClusterCommand.ElectionKind.UNCLEAN, topic));
            }
        } while (missing != null && world.violation() == null && world.nowMs() < limitMs);
        report("a mirror catches up", missing);
        return new Simulation.Outcome(
                seed,
                world.steps() + target.world().steps(),
                world.nowMs(),
                world.hash() ^ target.world().hash(),
                Violation.in(world),
                target.world().coverage(),
                lines);
    }

    private @Nullable String missing() {
        Map<PartitionKey, CopyStatus> statuses = new TreeMap<>();
        statuses().forEach(status -> statuses.put(status.partition(), status));
        return sync.partitions().entrySet().stream()
                .map(entry -> entry.getValue().checkCaughtUp(statuses.get(entry.getKey())))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
