// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.RunRecord;
import java.util.List;

/**
 * A leader's high watermark does not advance while the ISR is below the minimum (I11). The replicas that left therefore
 * hold all committed records. Only pairs of samples with the same partition epoch are compared: every change raises that
 * epoch, and the states between samples of different epochs were not observed.
 */
public final class NothingIsCommittedBelowMinimum implements RunInvariant {
    /** Stateless. */
    public NothingIsCommittedBelowMinimum() {}

    @Override
    public List<String> violations(RunRecord run) {
        return SamplePairs.where(
                run,
                "the high watermark moved with too few replicas in sync",
                (before, after) -> isShort(before)
                        && isShort(after)
                        && before.leaderEpoch() == after.leaderEpoch()
                        && before.partitionEpoch() == after.partitionEpoch()
                        && after.offsets().highWatermark() > before.offsets().highWatermark());
    }

    private static boolean isShort(PartitionSample sample) {
        return sample.isLeader() && sample.isr().size() < sample.minIsr();
    }
}
