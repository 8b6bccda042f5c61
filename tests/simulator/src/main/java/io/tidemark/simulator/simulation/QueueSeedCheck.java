// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs one seed with share groups and names the invariant that it breaks; null for none. */
public final class QueueSeedCheck implements LongFunction<@Nullable String> {
    /** Stateless. */
    public QueueSeedCheck() {}

    @Override
    public @Nullable String apply(long seed) {
        Violation violation = QueueSimulation.run(seed, false, false).violation();
        return violation == null ? null : violation.invariant();
    }
}
