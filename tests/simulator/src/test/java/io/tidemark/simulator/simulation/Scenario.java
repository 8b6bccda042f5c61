// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A hand-written fault plan, run under the first few configurations that suit it, so that no single seed matters. */
final class Scenario {
    private static final int RUNS = 3;

    private Scenario() {}

    /** Runs the plan on three brokers, requires every invariant, and returns the summed coverage counters. */
    static Map<String, Long> run(Predicate<SimulationConfig> suits, String... faults) {
        FaultPlan plan = new FaultPlan(Stream.of(faults).map(Fault::parse).toList());
        Map<String, Long> coverage = new TreeMap<>();
        int runs = 0;
        for (long seed = 1; runs < RUNS; seed++) {
            SimulationConfig config = SimulationConfig.of(seed, false);
            if (config.brokers() == 3 && config.faultsMs() < 13_000 && !config.waits() && suits.test(config)) {
                Simulation.Outcome outcome = Simulation.run(seed, config, plan, false);
                assertThat(outcome.violation()).as("seed " + seed).isNull();
                outcome.coverage().forEach((what, times) -> coverage.merge(what, times, Long::sum));
                runs++;
            }
        }
        return coverage;
    }
}
