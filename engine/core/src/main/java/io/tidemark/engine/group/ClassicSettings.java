// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/**
 * Settings of the classic protocol.
 *
 * @param minSessionTimeoutMs the shortest session timeout that a member may request
 * @param maxSessionTimeoutMs the longest
 * @param initialRebalanceDelayMs how long the first rebalance of an empty group waits for another member
 * @param allowsUpgrade whether a group with members may change to KIP-848
 * @param allowsDowngrade whether a group with members may change from KIP-848
 */
public record ClassicSettings(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        boolean allowsUpgrade,
        boolean allowsDowngrade) {
    /** The same values as in Kafka. */
    public static final ClassicSettings DEFAULTS = new ClassicSettings(6_000, 1_800_000, 3_000, true, true);
}
