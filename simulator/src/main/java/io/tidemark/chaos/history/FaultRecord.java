// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.history;

import java.util.Map;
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
 * @param damagedPartitions by node id, the partition of the topic under load in whose log it corrupted a file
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
        Map<Integer, Integer> damagedPartitions) {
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
        this(fault, targets, startNanos, endNanos, wholeNanos, isProven, evidence, lostDisks, Map.of());
    }

    /** How long the replicas took to be in sync again after the fault was healed; empty if they never were. */
    public OptionalLong recoveryNanos() {
        return wholeNanos < 0 ? OptionalLong.empty() : OptionalLong.of(wholeNanos - endNanos);
    }
}
