// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Clients that the workload stopped using without closing them, as if they had crashed. Thread-safe. */
final class CrashedClients {
    private final Deque<Crashed> clients = new ArrayDeque<>();

    private record Crashed(AutoCloseable client, long sinceNanos) {}

    synchronized void add(AutoCloseable client) {
        clients.add(new Crashed(client, System.nanoTime()));
    }

    /** Frees the threads and connections of the clients that crashed at least this long ago. */
    void closeOlderThan(Duration age) {
        for (Crashed crashed = next(age); crashed != null; crashed = next(age)) {
            try {
                crashed.client().close();
            } catch (Exception e) {
                throw new IllegalStateException("a crashed client cannot be closed", e);
            }
        }
    }

    private synchronized @Nullable Crashed next(Duration age) {
        Crashed oldest = clients.peek();
        return oldest != null && System.nanoTime() - oldest.sinceNanos() >= age.toNanos() ? clients.remove() : null;
    }
}
