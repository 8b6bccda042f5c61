// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs one seed with transactions and names the invariant that it breaks; null for none. */
public final class TransactionSeedCheck implements LongFunction<@Nullable String> {
    /** Stateless. */
    public TransactionSeedCheck() {}

    @Override
    public @Nullable String apply(long seed) {
        Violation violation = Replay.of(seed, false, true).run(false).violation();
        return violation == null ? null : violation.invariant();
    }
}
