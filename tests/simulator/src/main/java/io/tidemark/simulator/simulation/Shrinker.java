// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.ArrayList;
import java.util.List;

/** Minimizes the plan of a failing run by removing ever smaller groups of faults while the same invariant still fails. */
final class Shrinker {
    private final long seed;
    private final SimulationConfig config;
    private final String invariant;
    private int runs;

    Shrinker(long seed, SimulationConfig config, String invariant) {
        this.seed = seed;
        this.config = config;
        this.invariant = invariant;
    }

    int runs() {
        return runs;
    }

    /** Returns a plan from which no single fault can be removed, unless the limit on runs is reached first. */
    FaultPlan shrink(FaultPlan failing, int runsMax) {
        List<Fault> faults = new ArrayList<>(failing.faults());
        int piece = Math.max(1, faults.size() / 2);
        while (runs < runsMax) {
            boolean cut = false;
            for (int from = 0; from < faults.size() && runs < runsMax; ) {
                List<Fault> fewer = new ArrayList<>(faults);
                fewer.subList(from, Math.min(from + piece, faults.size())).clear();
                if (stillFails(fewer)) {
                    faults = fewer;
                    cut = true;
                } else {
                    from += piece;
                }
            }
            if (piece == 1 && !cut) {
                break;
            }
            piece = Math.max(1, piece / 2);
        }
        return new FaultPlan(List.copyOf(faults));
    }

    private boolean stillFails(List<Fault> faults) {
        runs++;
        Violation violation =
                Simulation.run(seed, config, new FaultPlan(faults), false).violation();
        return violation != null && violation.invariant().equals(invariant);
    }
}
