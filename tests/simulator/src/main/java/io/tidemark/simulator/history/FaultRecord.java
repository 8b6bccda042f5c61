// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import java.util.List;
import java.util.OptionalLong;

/**
 * A fault that was injected into the cluster.
 *
 * @param fault name of the nemesis
 * @param targets a description of its targets
 * @param startNanos when it began, on the history's clock
 * @param endNanos when it was healed
 * @param wholeNanos when all replicas were in sync again; -1 for never
 * @param isProven whether it was seen to take effect
 * @param evidence the evidence that it took effect
 * @param lostDisks number of disks that may have lost unflushed data
 * @param damages the segments of the topic under load that it corrupted
 */
public record FaultRecord(
        String fault,
        String targets,
        long startNanos,
        long endNanos,
        long wholeNanos,
        boolean isProven,
        String evidence,
        int lostDisks,
        List<Damage> damages) {

    /** A corrupt segment of a replica, which held the records from {@code baseOffset} up to {@code endOffset}. */
    public record Damage(int nodeId, int partition, long baseOffset, long endOffset) {}
    /** A fault that corrupted no log. */
    public FaultRecord(
            String fault,
            String targets,
            long startNanos,
            long endNanos,
            long wholeNanos,
            boolean isProven,
            String evidence,
            int lostDisks) {
        this(fault, targets, startNanos, endNanos, wholeNanos, isProven, evidence, lostDisks, List.of());
    }

    /** How long the replicas took to be in sync again after the fault was healed; empty if they never were. */
    public OptionalLong recoveryNanos() {
        return wholeNanos < 0 ? OptionalLong.empty() : OptionalLong.of(wholeNanos - endNanos);
    }
}
