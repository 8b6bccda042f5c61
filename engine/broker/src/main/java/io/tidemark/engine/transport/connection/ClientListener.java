// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.tidemark.tls.NodeTls;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A named listener: a port that serves gRPC and Kafka's protocol to clients, and nothing to nodes.
 *
 * @param name in upper case, as the cluster's metadata has it
 * @param tls null on a node without a certificate
 */
public record ClientListener(
        String name, InetSocketAddress bind, @Nullable NodeTls tls) {
    /** What {@link #nameOf} returns for the port that nodes and clients share. */
    public static final String NODE_PORT = "";

    private static final AttributeKey<String> NAME = AttributeKey.valueOf(ClientListener.class, "name");

    /** The named listener that accepted a connection; empty for any other port. */
    public static String nameOf(Channel connection) {
        return Objects.requireNonNullElse(connection.attr(NAME).get(), NODE_PORT);
    }

    void mark(Channel connection) {
        connection.attr(NAME).set(name);
    }
}
