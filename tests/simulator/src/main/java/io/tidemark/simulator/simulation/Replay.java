// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * A run stored as a file. It holds comments on the failure, the seed, whether the configuration is randomized, the line
 * {@code transactions} if the run has them, and the plan with one fault per line.
 *
 * <pre>
 * # why it is kept
 * seed 25
 * swarm false
 * 6400 POWER 2 0 300
 * </pre>
 */
record Replay(long seed, boolean swarm, boolean transactions, FaultPlan plan) {
    private static final String TRANSACTIONS = "transactions";

    Replay(long seed, boolean swarm, FaultPlan plan) {
        this(seed, swarm, false, plan);
    }

    /** Creates a replay with the plan generated from the seed. */
    static Replay of(long seed, boolean swarm, boolean transactions) {
        return new Replay(
                seed, swarm, transactions, FaultPlan.of(seed, SimulationConfig.of(seed, swarm, transactions)));
    }

    SimulationConfig config() {
        return SimulationConfig.of(seed, swarm, transactions);
    }

    static Replay parse(List<String> lines) {
        long seed = 0;
        boolean swarm = false;
        List<Fault> faults = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith("seed ")) {
                seed = Long.parseLong(line.substring("seed ".length()).trim());
            } else if (line.startsWith("swarm ")) {
                swarm = Boolean.parseBoolean(line.substring("swarm ".length()).trim());
            } else if (!line.isBlank() && !line.startsWith("#") && !line.equals(TRANSACTIONS)) {
                faults.add(Fault.parse(line));
            }
        }
        return new Replay(seed, swarm, lines.contains(TRANSACTIONS), new FaultPlan(List.copyOf(faults)));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(List.of("seed " + seed, "swarm " + swarm));
        if (transactions) {
            lines.add(TRANSACTIONS);
        }
        lines.addAll(plan.lines());
        return lines;
    }

    Simulation.Outcome run(boolean verbose) {
        return Simulation.run(seed, config(), plan, verbose);
    }
}
