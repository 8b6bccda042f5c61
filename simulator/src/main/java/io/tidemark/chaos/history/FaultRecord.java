// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.history;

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
 */
public record FaultRecord(
        String fault,
        String targets,
        long startNanos,
        long endNanos,
        long wholeNanos,
        boolean isProven,
        String evidence,
        int lostDisks) {}
