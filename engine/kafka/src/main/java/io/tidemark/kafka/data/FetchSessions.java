// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.kafka.api.KafkaCall;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of one connection. Clients start a new session after a disconnect, so no session needs to outlive its
 * connection, and nobody can use or evict another client's. For the connection's thread.
 */
final class FetchSessions implements KafkaCall.ConnectionState {
    /** A client needs one, but a proxy may share its connection. */
    private static final int SESSIONS_MAX = 8;

    /** Iterates from the least recently used. */
    private final Map<Integer, FetchSession> sessions = new LinkedHashMap<>(2, 0.75f, true);

    @Nullable
    FetchSession get(int id) {
        return sessions.get(id);
    }

    /** Returns the session's id. */
    int add(FetchSession session) {
        if (sessions.size() == SESSIONS_MAX) {
            remove(sessions.keySet().iterator().next());
        }
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        } while (sessions.putIfAbsent(id, session) != null);
        return id;
    }

    void remove(int id) {
        FetchSession session = sessions.remove(id);
        if (session != null) {
            session.close();
        }
    }

    @Override
    public void close() {
        sessions.values().forEach(FetchSession::close);
        sessions.clear();
    }
}
