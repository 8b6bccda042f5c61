// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/** Counts the open connections of each port. Thread-safe. */
final class ListenerCounts {
    private final Map<String, Integer> open = new ConcurrentHashMap<>();

    /** Counts the connection until it closes. */
    void add(Channel connection) {
        if (connection.localAddress() instanceof InetSocketAddress local) {
            String name = ClientListener.nameOf(connection);
            String listener = (name.equals(ClientListener.NODE_PORT) ? "DEFAULT" : name) + "-" + local.getPort();
            open.merge(listener, 1, Integer::sum);
            Future<?> unused = connection.closeFuture().addListener(closed -> open.merge(listener, -1, Integer::sum));
        }
    }

    Map<String, Integer> snapshot() {
        return Map.copyOf(open);
    }
}
