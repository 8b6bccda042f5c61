// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the logins in progress, and orders their work. Hosts take turns, and so do the user names of one host, so a client
 * that repeats a wrong password delays others by one check. The small limits apply only to a connection that has a login
 * in progress already, because clients behind one proxy share a host. Thread-safe.
 */
final class LoginQueue {
    static final int USER_MAX = 64;

    /** The logins in progress beyond which a connection gets no second one. */
    static final int BUSY = 128;

    /** The least limit of a node. */
    static final int NODE_MAX = 512;

    private record Turn(Peer peer, CompletableFuture<Boolean> start) {}

    private final Executor worker;
    private final int nodeMax;
    private final Map<String, Map<String, Deque<Turn>>> waiting = new LinkedHashMap<>();
    private final Map<String, Integer> ofHost = new HashMap<>();
    private final Map<List<String>, Integer> ofUser = new HashMap<>();
    private final Map<Peer, Integer> ofConnection = new HashMap<>();
    private int total;
    private boolean scheduled;

    /** @param connections the node's limit on client connections */
    LoginQueue(Executor worker, int connections) {
        this.worker = worker;
        this.nodeMax = Math.max(NODE_MAX, connections);
    }

    /** Starts the login on the worker. It counts until its future completes. Throws {@link LoginException} at a limit. */
    synchronized <T> CompletableFuture<T> submit(Peer peer, String user, Supplier<CompletableFuture<T>> login) {
        if (!hasRoom(peer, user)) {
            throw LoginException.busy("too many logins are in progress, " + ofHost.getOrDefault(peer.host(), 0)
                    + " of them from " + peer.host());
        }
        count(peer, user, 1);
        CompletableFuture<Boolean> start = new CompletableFuture<>();
        CompletableFuture<T> outcome =
                start.thenCompose(started -> login.get()).whenComplete((result, failure) -> count(peer, user, -1));
        waiting.computeIfAbsent(peer.host(), absent -> new LinkedHashMap<>())
                .computeIfAbsent(user, absent -> new ArrayDeque<>())
                .add(new Turn(peer, start));
        schedule();
        return outcome;
    }

    private boolean hasRoom(Peer peer, String user) {
        if (!ofConnection.containsKey(peer)) {
            // The last quarter is reserved for hosts that have no login in progress.
            return total < (ofHost.containsKey(peer.host()) ? nodeMax * 3 / 4 : nodeMax);
        }
        return total < BUSY && ofUser.getOrDefault(List.of(peer.host(), user), 0) < USER_MAX;
    }

    /** Fails the logins of a closed connection that have not started. */
    void abandon(Peer peer) {
        List<Turn> dropped = new ArrayList<>();
        synchronized (this) {
            Map<String, Deque<Turn>> users = ofConnection.containsKey(peer) ? waiting.get(peer.host()) : null;
            if (users != null) {
                users.values()
                        .forEach(turns -> turns.removeIf(turn -> turn.peer().equals(peer) && dropped.add(turn)));
                users.values().removeIf(Deque::isEmpty);
                waiting.remove(peer.host(), Map.of());
            }
        }
        dropped.forEach(turn -> turn.start().completeExceptionally(LoginException.busy("the connection has closed")));
    }

    private synchronized void count(Peer peer, String user, int change) {
        total += change;
        count(ofHost, peer.host(), change);
        count(ofUser, List.of(peer.host(), user), change);
        count(ofConnection, peer, change);
    }

    private static <K> void count(Map<K, Integer> counts, K key, int change) {
        counts.merge(key, change, Integer::sum);
        counts.remove(key, 0);
    }

    /** One task at a time, so that abandoned logins leave nothing in the worker's queue. */
    private void schedule() {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            worker.execute(() -> {
                Turn turn = next();
                if (turn != null) {
                    turn.start().complete(true);
                }
            });
        }
    }

    private synchronized @Nullable Turn next() {
        scheduled = false;
        if (waiting.isEmpty()) {
            return null;
        }
        String host = waiting.keySet().iterator().next();
        Map<String, Deque<Turn>> users = Objects.requireNonNull(waiting.remove(host));
        String user = users.keySet().iterator().next();
        Deque<Turn> logins = Objects.requireNonNull(users.remove(user));
        Turn next = logins.remove();
        if (!logins.isEmpty()) {
            users.put(user, logins);
        }
        if (!users.isEmpty()) {
            waiting.put(host, users);
        }
        schedule();
        return next;
    }
}
