// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.invariant;

import io.tidemark.chaos.history.FaultRecord;
import io.tidemark.chaos.history.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * In one incarnation of a node the high watermark of a replica never falls. The exception is a replica whose log a fault
 * corrupted: it may drop the corrupt part once, outside the ISR and in a later leader epoch.
 */
public final class HighWatermarkNeverFalls implements RunInvariant {
    /** Stateless. */
    public HighWatermarkNeverFalls() {}

    @Override
    public List<String> violations(RunRecord run) {
        List<FaultRecord> unrepaired = new ArrayList<>(run.faults());
        List<String> found = new ArrayList<>();
        for (SamplePairs.Pair fall : SamplePairs.matching(
                run,
                (before, after) ->
                        after.offsets().highWatermark() < before.offsets().highWatermark())) {
            Optional<FaultRecord> cause =
                    unrepaired.stream().filter(fault -> repairs(fall, fault)).findFirst();
            cause.ifPresentOrElse(unrepaired::remove, () -> found.add(fall.described("the high watermark fell")));
        }
        return found;
    }

    private static boolean repairs(SamplePairs.Pair fall, FaultRecord fault) {
        return Objects.equals(
                        fault.damagedPartitions().get(fall.nodeId()),
                        fall.after().partition())
                && fault.startNanos() < fall.timeNanos()
                && fall.after().leaderEpoch() > fall.before().leaderEpoch()
                && !fall.after().isr().contains(fall.nodeId());
    }
}
