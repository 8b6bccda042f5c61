// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.switches.SwitchRun;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Switchovers, failovers and failbacks between two simulated clusters. As a function, it runs one seed and names the invariant
 * that it breaks; null for none.
 */
public final class SwitchSimulation implements LongFunction<@Nullable String> {
    /** None of these loses an acknowledged record within a cluster. */
    private static final Set<Fault.Kind> FAULTS = EnumSet.of(
            Fault.Kind.CUT,
            Fault.Kind.ISOLATE,
            Fault.Kind.CUT_VOTER,
            Fault.Kind.CUT_CONTROL,
            Fault.Kind.LOSS,
            Fault.Kind.LOSS_CONTROL,
            Fault.Kind.LATE_COMMANDS,
            Fault.Kind.STALE_IMAGE,
            Fault.Kind.SLOW_NETWORK,
            Fault.Kind.DUPLICATE,
            Fault.Kind.REORDER,
            Fault.Kind.KILL,
            Fault.Kind.KILL_ALL,
            Fault.Kind.PAUSE,
            Fault.Kind.SHUTDOWN,
            Fault.Kind.CONTROLLER,
            Fault.Kind.PAUSE_VOTER,
            Fault.Kind.LEAD);

    private static final List<Double> CRASH_CHANCES = List.of(0.0, 0.1, 1.0);

    /** Stateless. */
    public SwitchSimulation() {}

    @Override
    public @Nullable String apply(long seed) {
        Violation violation = run(seed, false).violation();
        return violation == null ? null : violation.invariant();
    }

    /** Consecutive seeds go through the scripts, then through the chances of a crash, and then add other faults. */
    static Simulation.Outcome run(long seed, boolean verbose) {
        long round = Math.floorDiv(seed, SwitchRun.SCRIPTS);
        boolean hasFaults = Math.floorDiv(round, CRASH_CHANCES.size()) % 4 != 0;
        SimulationConfig config = config(seed, hasFaults);
        Stage first = site("first", seed, config, verbose);
        Stage second = site("second", ~seed, config, verbose);
        new SwitchRun(seed, first, second, CRASH_CHANCES.get(Math.floorMod(round, CRASH_CHANCES.size()))).run();
        World one = first.world();
        World other = second.world();
        SortedMap<String, Long> coverage = one.coverage();
        other.coverage().forEach((what, count) -> coverage.merge(what, count, Long::sum));
        List<String> lines = Stream.concat(
                        one.lines().stream().map(line -> line.replaceFirst(" ", " first: ")),
                        other.lines().stream().map(line -> line.replaceFirst(" ", " second: ")))
                .sorted(Comparator.comparingDouble(line -> Double.parseDouble(line.substring(0, line.indexOf(' ')))))
                .toList();
        return new Simulation.Outcome(
                seed,
                one.steps() + other.steps(),
                one.nowMs(),
                one.hash() ^ other.hash(),
                Violation.in(one.violation() == null ? other : one),
                coverage,
                lines);
    }

    /** Runs seeds until their number or a time limit other than 0 is reached, and returns whether all passed. */
    static boolean campaign(long first, long seeds, long limitMs, Consumer<String> out) {
        return MirrorSimulation.campaign(first, seeds, limitMs, "switch", seed -> run(seed, false), out);
    }

    /** With coordinators, one topic and no retention. */
    private static SimulationConfig config(long seed, boolean hasFaults) {
        SimulationConfig drawn = SimulationConfig.of(seed, false);
        return new SimulationConfig(
                3,
                1,
                drawn.partitions(),
                2,
                false,
                false,
                drawn.lagMaxMs(),
                drawn.leaseMs(),
                drawn.segmentBytes(),
                -1,
                -1,
                hasFaults ? drawn.faultsMs() : 2_000,
                hasFaults ? drawn.faults() / 2 : 0,
                64,
                false,
                false,
                false,
                true);
    }

    private static Stage site(String clusterId, long seed, SimulationConfig config, boolean verbose) {
        List<Fault> faults = config.faults() == 0
                ? List.of()
                : FaultPlan.of(seed, config).faults().stream()
                        .filter(fault -> FAULTS.contains(fault.kind()))
                        .toList();
        Stage stage = Simulation.empty(clusterId, seed, config, new FaultPlan(faults), verbose);
        // The oracle's log invariants assume local producers. Those of the switch replace them.
        stage.oracle().suspendLogInvariants();
        stage.quorum().useWallClock();
        return stage;
    }
}
