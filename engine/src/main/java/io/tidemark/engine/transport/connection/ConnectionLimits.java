// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.wire.ConnectionKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts a node's connections by kind, across all its listeners. Thread-safe. */
public final class ConnectionLimits {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimits.class);
    private static final int CLIENTS_PER_NODE_CONNECTION = 8;

    private final boolean encrypted;
    private final MemoryLimits memory;
    private final Map<ConnectionKind, Integer> open = new EnumMap<>(ConnectionKind.class);
    private final ClientBlackout blackout = new ClientBlackout();
    private BooleanSupplier evict = () -> false;
    private long refused;

    /** With the limits that follow from the node's memory. TLS buffers as much again per connection, which halves the clients. */
    public ConnectionLimits(MemoryLimits memory, boolean encrypted) {
        this.encrypted = encrypted;
        this.memory = memory;
    }

    /** At the limit, a new client takes the place of a connection that {@code evict} closes, if it returns true. */
    public synchronized void makeRoomWith(BooleanSupplier evict) {
        this.evict = evict;
    }

    /** Counts the connection until it closes. Returns false if its kind is at the limit. */
    public synchronized boolean admit(Channel connection, ConnectionKind kind) {
        int clientWeight = encrypted ? 2 : 1;
        int limit = memory.connections() / (kind == ConnectionKind.CLIENT ? clientWeight : CLIENTS_PER_NODE_CONNECTION);
        if (open.getOrDefault(kind, 0) >= limit && !(kind == ConnectionKind.CLIENT && evict.getAsBoolean())) {
            if (Long.bitCount(++refused) == 1) {
                LOG.warn(
                        "Refused a connection from {} ({} so far): this node's memory allows {} {} connections;"
                                + " raise -Xmx and -XX:MaxDirectMemorySize for more",
                        connection.remoteAddress(),
                        refused,
                        limit,
                        kind);
            }
            return false;
        }
        count(kind, 1);
        if (kind == ConnectionKind.CLIENT) {
            blackout.add(connection);
        }
        Future<?> unused = connection.closeFuture().addListener(closed -> count(kind, -1));
        return true;
    }

    /** Starts or stops dropping all traffic of clients. */
    public void silenceClients(boolean silent) {
        blackout.set(silent);
    }

    private synchronized void count(ConnectionKind kind, int change) {
        open.merge(kind, change, Integer::sum);
    }
}
