// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

/**
 * A pipeline event that asks a connection's protocol to stop or resume reading, so that users take turns on its network thread. Only
 * the protocol may switch reading on and off, since it also pauses for memory.
 */
public enum ReadTurn {
    /** Stop reading. The peer is not at fault for the delay, so only the long stall timeout applies. */
    SUSPENDED,
    /** Reading may continue. */
    RESUMED
}
