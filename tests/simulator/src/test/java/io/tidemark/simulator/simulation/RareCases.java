// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;

/** Finds a run with a rare case. Any change of the schedule can take that case from a fixed seed. */
final class RareCases {
    private static final int SEEDS_MAX = 500;

    private RareCases() {}

    /** Runs seeds from the last known one on, until one reaches the case. No run may break an invariant. */
    static Simulation.Outcome assertHandled(String rareCase, long knownSeed, LongFunction<Simulation.Outcome> run) {
        for (long seed = knownSeed; seed < knownSeed + SEEDS_MAX; seed++) {
            Simulation.Outcome outcome = run.apply(seed);
            assertThat(outcome.violation()).as("seed %d", seed).isNull();
            if (outcome.coverage().containsKey(rareCase)) {
                return outcome;
            }
        }
        throw new AssertionError("none of " + SEEDS_MAX + " seeds from " + knownSeed + " reaches: " + rareCase);
    }
}
