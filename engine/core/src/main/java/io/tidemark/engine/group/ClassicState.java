// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/**
 * The rebalance state of a classic group. Its {@link GroupEpoch} holds the generation and the selected protocol.
 *
 * @param phase progress of the latest rebalance
 * @param protocolType the kind of application, such as {@code consumer} or {@code connect}
 * @param leaderId the member that computes the assignment; empty for none
 */
public record ClassicState(Phase phase, String protocolType, String leaderId) {
    /** Progress of a rebalance. */
    public enum Phase {
        /** There are no members. */
        EMPTY,
        /** Waiting for the members to join. */
        PREPARING,
        /** Waiting for the leader's assignment. */
        COMPLETING,
        /** The assignment is stored. */
        STABLE
    }
}
