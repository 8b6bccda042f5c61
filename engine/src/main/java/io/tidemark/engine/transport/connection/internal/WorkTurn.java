// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection.internal;

/**
 * A pipeline event that a protocol fires to itself, to do work outside a read at the expense of the connection's user. It arrives
 * when that user has its turn on the network thread. Several that wait for a turn arrive as one.
 */
public enum WorkTurn {
    /** The time that the handlers take for this event counts like that of a read. */
    INSTANCE
}
