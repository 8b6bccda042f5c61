// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Bounds the logins in progress, and orders their work. Hosts take turns, and so do the user names of one host, so a client
 * that repeats a wrong password delays others by one check. Thread-safe.
 */
final class LoginQueue {
    static final int USER_MAX = 64;
    static final int HOST_MAX = 128;
    static final int NODE_MAX = 512;

    private final Executor worker;
    private final Map<String, Map<String, Deque<Runnable>>> waiting = new LinkedHashMap<>();
    private final Map<String, Integer> ofHost = new HashMap<>();
    private final Map<List<String>, Integer> ofUser = new HashMap<>();
    private int total;

    LoginQueue(Executor worker) {
        this.worker = worker;
    }

    /** Starts the login on the worker. It counts until its future completes. Throws {@link LoginException} at a limit. */
    synchronized <T> CompletableFuture<T> submit(String host, String user, Supplier<CompletableFuture<T>> login) {
        // The last quarter is reserved for hosts that have no login in progress.
        int fromHost = ofHost.getOrDefault(host, 0);
        if (total >= (fromHost == 0 ? NODE_MAX : NODE_MAX * 3 / 4)
                || fromHost >= HOST_MAX
                || ofUser.getOrDefault(List.of(host, user), 0) >= USER_MAX) {
            throw LoginException.busy("too many logins are in progress");
        }
        count(host, user, 1);
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> outcome =
                turn.thenCompose(started -> login.get()).whenComplete((result, failure) -> count(host, user, -1));
        waiting.computeIfAbsent(host, absent -> new LinkedHashMap<>())
                .computeIfAbsent(user, absent -> new ArrayDeque<>())
                .add(() -> turn.complete(true));
        worker.execute(() -> next().run());
        return outcome;
    }

    private synchronized void count(String host, String user, int change) {
        total += change;
        ofHost.merge(host, change, Integer::sum);
        ofHost.remove(host, 0);
        ofUser.merge(List.of(host, user), change, Integer::sum);
        ofUser.remove(List.of(host, user), 0);
    }

    private synchronized Runnable next() {
        String host = waiting.keySet().iterator().next();
        Map<String, Deque<Runnable>> users = Objects.requireNonNull(waiting.remove(host));
        String user = users.keySet().iterator().next();
        Deque<Runnable> logins = Objects.requireNonNull(users.remove(user));
        Runnable next = logins.remove();
        if (!logins.isEmpty()) {
            users.put(user, logins);
        }
        if (!users.isEmpty()) {
            waiting.put(host, users);
        }
        return next;
    }
}
