// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.security.FairShare;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Divides the client connections among the users that have logged in. One user may have them all. At the limit, the user with the
 * most loses its newest to a node, a super user or a user that has fewer. Thread-safe.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ConnectionShares {
    private static final String LIMIT = "connections";
    private static final AttributeKey<ConnectionShares> SHARES = AttributeKey.valueOf(ConnectionShares.class, "shares");

    private static final AttributeKey<String> USER = AttributeKey.valueOf(ConnectionShares.class, "user");

    private final IntSupplier room;
    private final Authorizer authorizer;
    private final Map<String, Deque<Channel>> byUser = new HashMap<>();
    private final Map<Channel, String> users = new HashMap<>();

    ConnectionShares(IntSupplier room, Authorizer authorizer) {
        this.room = room;
        this.authorizer = authorizer;
    }

    void watch(Channel connection) {
        connection.attr(SHARES).set(this);
        connection.closeFuture().addListener(closed -> remove(connection));
    }

    /**
     * Counts a connection for the user that has logged in on it. It stays with its first user, unless that is anonymous.
     *
     * @return null on success, otherwise the reason for the caller; the connection must not be served until a claim succeeds
     */
    public static @Nullable String claim(Channel connection, Principal principal) {
        ConnectionShares shares = connection.attr(SHARES).get();
        return shares == null ? null : shares.add(connection, principal);
    }

    /** The user whose {@link FairShare} of the memory the connection's buffers count towards. */
    public static String userOf(Channel connection) {
        return Objects.requireNonNullElse(connection.attr(USER).get(), FairShare.EXEMPT);
    }

    /** Records a refusal of the connection's user at this limit, if its share made the lease fail. */
    public static void onRefused(Channel connection, MemoryPool.Lease lease, String limit) {
        ConnectionShares shares = connection.attr(SHARES).get();
        String user = lease.refusedUser();
        if (shares != null && user != null) {
            shares.authorizer.refusals().add(limit, user);
        }
    }

    private @Nullable String add(Channel connection, Principal principal) {
        RequestContext caller = new RequestContext(principal, "", "", "");
        boolean privileged = principal.isNode() || authorizer.isSuperUser(caller);
        String user = privileged ? FairShare.EXEMPT : principal.name();
        String loser;
        Channel displaced = null;
        synchronized (this) {
            String before = users.get(connection);
            if (before != null && (before.equals(user) || !before.equals(Principal.ANONYMOUS.name()))) {
                return null;
            }
            remove(connection);
            // The room can have shrunk. Connections that have their place keep it.
            int limit = Math.max(room.getAsInt(), users.size());
            loser = users.size() < limit ? null : loserTo(user);
            if (loser != null && !loser.equals(user)) {
                displaced = connectionsOf(loser).getLast();
                remove(displaced);
            }
            if (users.size() < limit && connection.isOpen()) {
                users.put(connection, user);
                connection.attr(USER).set(authorizer.shareOf(caller));
                ReadMeter.install(connection);
                byUser.computeIfAbsent(user, first -> new ArrayDeque<>()).add(connection);
            }
        }
        if (loser == null) {
            return null;
        }
        if (displaced == null) {
            authorizer.refusals().add(LIMIT, principal.name());
            return ShareRefusals.message(principal.name(), LIMIT);
        }
        authorizer.refusals().add(LIMIT, loser);
        // Closing from the first handler skips the graceful shutdown of HTTP/2 and TLS, which waits for the peer.
        ChannelHandlerContext first = displaced.pipeline().firstContext();
        (first == null ? displaced : first).close();
        return null;
    }

    /** The user that has to do without a connection, which may be the one that asks. */
    private String loserTo(String user) {
        int threshold = user.equals(FairShare.EXEMPT) ? 0 : connectionsOf(user).size() + 1;
        return byUser.keySet().stream()
                .filter(other ->
                        !other.equals(FairShare.EXEMPT) && connectionsOf(other).size() > threshold)
                .max(Comparator.comparingInt(other -> connectionsOf(other).size()))
                .orElse(user);
    }

    private Deque<Channel> connectionsOf(String user) {
        Deque<Channel> connections = byUser.get(user);
        return connections == null ? new ArrayDeque<>(0) : connections;
    }

    private synchronized void remove(Channel connection) {
        String user = users.remove(connection);
        if (user != null) {
            byUser.computeIfPresent(
                    user, (same, own) -> own.removeLastOccurrence(connection) && own.isEmpty() ? null : own);
        }
    }
}
