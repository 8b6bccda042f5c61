// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.faults;

import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adds the balancer, decommissions and granted stops to a plan. It is optional, so that saved seeds keep their histories. */
public final class SelfRepair {
    private static final long FIRST_MS = 1_300;

    private SelfRepair() {}

    /** The seed's plan with these tasks between its faults. */
    public static FaultPlan plan(long seed, SimulationConfig config) {
        Prng prng = new Prng(seed).fork("self-repair");
        List<Fault> faults = new ArrayList<>(FaultPlan.of(seed, config).faults());
        faults.add(task(prng, FIRST_MS, prng.chance(0.7) ? Maintenance.Task.BALANCE : Maintenance.Task.REPAIR));
        for (long left = prng.between(1, 5); left > 0; left--) {
            faults.add(task(
                    prng,
                    prng.between(FIRST_MS, config.faultsMs() - 1_000),
                    prng.chance(0.5) ? Maintenance.Task.SAFE_STOPS : Maintenance.Task.DECOMMISSION));
        }
        faults.sort(Comparator.comparingLong(Fault::atMs));
        return new FaultPlan(List.copyOf(faults));
    }

    private static Fault task(Prng prng, long atMs, Maintenance.Task task) {
        return new Fault(atMs, Fault.Kind.MAINTENANCE, 0, task.position(), prng.between(200, 2_000));
    }
}
