// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs one seed with retractions and names the invariant that it breaks; null for none. */
public final class RetractionSeedCheck implements LongFunction<@Nullable String> {
    /** Stateless. */
    public RetractionSeedCheck() {}

    @Override
    public @Nullable String apply(long seed) {
        Violation violation = RetractionSimulation.run(seed, false).violation();
        return violation == null ? null : violation.invariant();
    }
}
