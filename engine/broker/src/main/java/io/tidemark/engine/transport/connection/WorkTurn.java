// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

/**
 * A pipeline event that a protocol fires to itself, to do work outside a read. The time that the handlers take counts toward the turn
 * of the connection's user on the network thread, like that of a read.
 */
public enum WorkTurn {
    /** Arrives when the user has its turn. Several that wait for a turn arrive as one. */
    AWAITED,
    /** Arrives at once, for work that holds memory outside every budget until it is done. */
    IMMEDIATE
}
