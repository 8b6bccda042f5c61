// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.RequestContext;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The clients that this broker has recently refused because their topics have moved. That tells a producer or consumer from an admin
 * tool of the same library, even if it asks for metadata on another connection. Thread-safe.
 */
final class RefusedClients {
    private static final int CLIENTS_MAX = 1_024;
    private static final long RELEVANT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time of each client's last refusal, oldest first. A client whose entry is displaced is refused again. */
    private final Map<Client, Long> refusedNanos = new LinkedHashMap<>();

    /** Hashes, so that an entry's size does not depend on the request. */
    private record Client(String host, int principal, int clientId) {
        static Client of(RequestContext caller) {
            return new Client(
                    caller.host(),
                    caller.principal().toString().hashCode(),
                    caller.clientId().hashCode());
        }
    }

    synchronized void add(RequestContext caller, long nowNanos) {
        Client client = Client.of(caller);
        refusedNanos.remove(client);
        refusedNanos.put(client, nowNanos);
        if (refusedNanos.size() > CLIENTS_MAX) {
            Iterator<Client> oldestFirst = refusedNanos.keySet().iterator();
            oldestFirst.next();
            oldestFirst.remove();
        }
    }

    /** Whether the caller, or another client with its host, user and client id, was refused recently. */
    boolean contains(RequestContext caller, long nowNanos) {
        return contains(caller, nowNanos - RELEVANT_NANOS, nowNanos);
    }

    /** Whether the caller was refused after a connection was opened. A later connection may be that of a tool with the same client id. */
    synchronized boolean contains(RequestContext caller, long openedNanos, long nowNanos) {
        Long atNanos = refusedNanos.get(Client.of(caller));
        return atNanos != null && atNanos - openedNanos >= 0 && nowNanos - atNanos < RELEVANT_NANOS;
    }
}
