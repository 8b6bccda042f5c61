// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;

/** Receives the outcome of each connection that reaches the {@link ConnectionGate}, on the connection's thread. */
public interface ConnectionObserver {
    /** Ignores everything. */
    ConnectionObserver NONE = new ConnectionObserver() {};

    /** The connection counts against its limit, and gRPC is about to read from it. */
    default void onAdmitted(Channel connection) {}

    /** The TLS handshake has failed. */
    default void onHandshakeFailed(Channel connection, Throwable cause) {}
}
