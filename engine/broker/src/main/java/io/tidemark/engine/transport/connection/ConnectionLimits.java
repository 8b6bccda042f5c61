// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.tidemark.disk.Descriptors;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.security.FairShare;
import io.tidemark.wire.ConnectionKind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts a node's connections by kind, across all its listeners. Thread-safe. */
public final class ConnectionLimits {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimits.class);
    private static final int CLIENTS_PER_NODE_CONNECTION = 8;

    private static final int CLIENTS_PER_PENDING_LOGIN = 8;

    /** What one client counts as in the budget for connections. */
    private final int weight;

    private final Account clients;
    private final MemoryLimits memory;
    private final Descriptors descriptors;
    private final Map<ConnectionKind, Integer> open = new EnumMap<>(ConnectionKind.class);
    private final ListenerCounts listeners = new ListenerCounts();
    private final ClientBlackout blackout = new ClientBlackout();
    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private ToIntFunction<InetAddress> addressLimits = address -> Integer.MAX_VALUE;
    private volatile int maxConnections = Integer.MAX_VALUE;
    private @Nullable ConnectionShares shares;
    private long refusedByAddress;
    private BooleanSupplier evict = () -> false;
    private long refused;

    /** With the limits that follow from the node's memory and file descriptors. TLS buffers as much again per connection, which
     * halves the clients that fit the memory. */
    public ConnectionLimits(MemoryLimits memory, boolean encrypted) {
        this(memory, Descriptors.ofProcess(), encrypted);
    }

    ConnectionLimits(MemoryLimits memory, Descriptors descriptors, boolean encrypted) {
        this(memory, descriptors, encrypted, Ledger.of(memory.heapBytes()));
    }

    ConnectionLimits(MemoryLimits memory, Descriptors descriptors, boolean encrypted, Ledger ledger) {
        this.descriptors = descriptors;
        this.weight = encrypted ? 2 : 1;
        this.memory = memory;
        this.clients =
                ledger.account(Budget.CONNECTIONS, (long) weight * withPendingLogins(memory.connections() / weight));
    }

    /** At the limit, a new client takes the place of a connection that {@code evict} closes, if it returns true. */
    public synchronized void makeRoomWith(BooleanSupplier evict) {
        this.evict = evict;
    }

    /** Limits the client connections of each address. */
    public synchronized void limitAddresses(ToIntFunction<InetAddress> limits) {
        addressLimits = limits;
    }

    /** Lowers the limit for clients below what memory and file descriptors allow. Open connections stay. */
    public void limitClients(int limit) {
        maxConnections = limit;
    }

    /**
     * Applies the limit for clients when they {@linkplain ConnectionShares#claim log in}. An eighth more may connect, since a user
     * has to be known to get its share.
     */
    public synchronized void shareAmongUsers(Authorizer authorizer) {
        shares = new ConnectionShares(this::loginLimit, authorizer);
    }

    private int clientLimit() {
        return Math.min(maxConnections, Math.min(memory.connections() / weight, descriptors.clients()));
    }

    private static int withPendingLogins(int limit) {
        return limit + 1 + limit / CLIENTS_PER_PENDING_LOGIN;
    }

    /** The clients for which the common pool has room now, those that have yet to log in included. */
    private int clientRoom() {
        return (int) (clients.capacity() / weight);
    }

    private int loginLimit() {
        int room = clientRoom();
        return Math.min(clientLimit(), room - room / (CLIENTS_PER_PENDING_LOGIN + 1));
    }

    /** How many connections each of so many ports may hold before it knows their kind. */
    int arrivalLimit(int ports) {
        return Math.min(memory.connections(), Math.max(2, descriptors.arrivals() / ports));
    }

    /** Counts the connection until it closes. Returns false if its kind or its address is at the limit. */
    public synchronized boolean admit(Channel connection, ConnectionKind kind) {
        int limit = Math.min(memory.connections() / CLIENTS_PER_NODE_CONNECTION, descriptors.nodes());
        InetAddress address = null;
        if (kind == ConnectionKind.CLIENT) {
            limit = Math.min(clientRoom(), shares == null ? clientLimit() : withPendingLogins(clientLimit()));
            address = connection.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress() : null;
        }
        if (address != null && !hasRoom(address)) {
            return false;
        }
        if (open.getOrDefault(kind, 0) >= limit && !(kind == ConnectionKind.CLIENT && evict.getAsBoolean())) {
            boolean isConfigured = kind == ConnectionKind.CLIENT && clientLimit() == maxConnections;
            boolean isReported = Long.bitCount(++refused) == 1;
            if (isReported && isConfigured) {
                LOG.warn(
                        "Refused a connection from {} ({} so far): max.connections allows {}",
                        connection.remoteAddress(),
                        refused,
                        maxConnections);
            } else if (isReported) {
                LOG.warn(
                        "Refused a connection from {} ({} so far): this node's memory and file descriptors allow {} {}"
                                + " connections; raise -Xmx, -XX:MaxDirectMemorySize and ulimit -n for more",
                        connection.remoteAddress(),
                        refused,
                        limit,
                        kind);
            }
            return false;
        }
        InetAddress counted = address;
        count(kind, counted, 1);
        listeners.add(connection);
        if (kind == ConnectionKind.CLIENT) {
            blackout.add(connection);
            if (shares != null) {
                shares.watch(connection);
            }
        }
        Future<?> unused = connection.closeFuture().addListener(closed -> count(kind, counted, -1));
        return true;
    }

    private boolean hasRoom(InetAddress address) {
        int limit = addressLimits.applyAsInt(address);
        boolean room = byAddress.getOrDefault(address, 0) < limit;
        if (!room && Long.bitCount(++refusedByAddress) == 1) {
            LOG.warn(
                    "Refused a connection from {} ({} so far): max.connections.per.ip allows {}",
                    address.getHostAddress(),
                    refusedByAddress,
                    limit);
        }
        return room;
    }

    /** The admitted connections of clients and nodes, by listener name and port, such as {@code EXTERNAL-9094}. */
    public Map<String, Integer> openByListener() {
        return listeners.snapshot();
    }

    /** Starts or stops dropping all traffic of clients. */
    public void silenceClients(boolean silent) {
        blackout.set(silent);
    }

    private synchronized void count(ConnectionKind kind, @Nullable InetAddress address, int change) {
        if (address != null) {
            byAddress.merge(address, change, Integer::sum);
            byAddress.remove(address, 0);
        }
        open.merge(kind, change, Integer::sum);
        if (kind == ConnectionKind.CLIENT) {
            clients.add(FairShare.EXEMPT, (long) weight * change);
        }
    }
}
