// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Operation.Function;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.invariant.CalmPeriods.Period;
import java.util.ArrayList;
import java.util.List;

/**
 * No send or poll is slow while the cluster is healthy (L4, L10). Only the part of an operation that overlaps healthy
 * periods counts, however early the operation began. A send that succeeds is not timed while the harness still starts
 * secured clients, which saturates a small machine.
 */
public final class WholeClusterAnswersInTime implements RunInvariant {
    private static final long LIMIT_NANOS = 8_000_000_000L;

    /** Stateless. */
    public WholeClusterAnswersInTime() {}

    @Override
    public List<String> violations(RunRecord run) {
        List<Period> calm = CalmPeriods.of(run);
        List<String> found = new ArrayList<>();
        for (Operation operation : run.history().operations()) {
            if (operation.function() == Function.SEND || operation.function() == Function.POLL) {
                long fromNanos = timedFromNanos(operation, run);
                long tookNanos = calm.stream()
                        .mapToLong(period -> period.shareNanos(fromNanos, operation.completedNanos()))
                        .sum();
                if (tookNanos > LIMIT_NANOS) {
                    found.add(operation.place() + " took " + tookNanos / 1_000_000
                            + " ms while nothing was wrong, and ended with " + operation.outcome() + ": "
                            + operation.function() + " of process " + operation.process());
                }
            }
        }
        return found;
    }

    private static long timedFromNanos(Operation operation, RunRecord run) {
        return operation.function() == Function.SEND && operation.outcome() == Outcome.OK
                ? Math.max(operation.invokedNanos(), run.conditions().clientsStartedNanos())
                : operation.invokedNanos();
    }

    @Override
    public boolean isAboutTime() {
        return true;
    }
}
