// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** After a fault was undone all replicas are in sync again before long: a cluster that is safe but stuck is no good (L5, L7). */
public final class ClusterHealsInTime implements RunInvariant {
    private static final long LIMIT_NANOS = 120_000_000_000L;

    /** Stateless. */
    public ClusterHealsInTime() {}

    @Override
    public List<String> violations(RunRecord run) {
        List<String> found = new ArrayList<>();
        for (FaultRecord fault : run.faults()) {
            OptionalLong recoveryNanos = fault.recoveryNanos();
            if (recoveryNanos.isEmpty()) {
                found.add("never fully replicated after " + fault.fault() + " of " + fault.targets());
            } else if (recoveryNanos.getAsLong() > LIMIT_NANOS) {
                found.add("whole only " + recoveryNanos.getAsLong() / 1_000_000 + " ms after " + fault.fault() + " of "
                        + fault.targets());
            }
        }
        return found;
    }

    @Override
    public boolean isAboutTime() {
        return true;
    }
}
