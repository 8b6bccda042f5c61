// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * In one incarnation of a node the high watermark of a replica never falls. The exception is the repair of a segment that a
 * fault corrupted: once, outside the ISR and in a later leader epoch, while the replica still has that segment, and without the
 * loss of any record before it.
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
            Optional<FaultRecord> cause = unrepaired.stream()
                    .filter(fault -> repairs(run, fall, fault))
                    .findFirst();
            cause.ifPresentOrElse(unrepaired::remove, () -> found.add(fall.described("the high watermark fell")));
        }
        return found;
    }

    private static boolean repairs(RunRecord run, SamplePairs.Pair fall, FaultRecord fault) {
        PartitionSample after = fall.after();
        return fault.startNanos() < fall.timeNanos()
                && after.leaderEpoch() > fall.before().leaderEpoch()
                && !after.isr().contains(fall.nodeId())
                && fault.damages().stream()
                        .anyMatch(damage -> damage.nodeId() == fall.nodeId()
                                && damage.partition() == after.partition()
                                && after.offsets().logEnd() >= damage.baseOffset()
                                && !wasDropped(run, damage, fault.endNanos(), fall.timeNanos()));
    }

    /** Whether the replica was seen without the segment between two times, because a start or retention had removed it. */
    private static boolean wasDropped(RunRecord run, FaultRecord.Damage damage, long afterNanos, long beforeNanos) {
        return run.samples().stream()
                .filter(sample -> sample.nodeId() == damage.nodeId()
                        && sample.timeNanos() > afterNanos
                        && sample.timeNanos() < beforeNanos)
                .flatMap(sample -> sample.partitions().stream())
                .filter(replica -> replica.partition() == damage.partition() && !replica.isOffline())
                .anyMatch(replica -> replica.offsets().logEnd() <= damage.baseOffset()
                        || replica.offsets().logStart() >= damage.endOffset());
    }
}
