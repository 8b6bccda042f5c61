// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.TransactionRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a coordinator knows of its open transactions in memory only: their deadlines and their connections. */
final class OpenTransactions {
    private final Map<String, Open> byId = new LinkedHashMap<>();

    private static final class Open {
        final long number;
        final long deadlineMs;
        /** Of the last version 1 request that added participants. */
        @Nullable
        String addedOn;
        /** Of the last end that had to be repeated. */
        @Nullable
        String challengedOn;

        Open(long number, long deadlineMs) {
            this.number = number;
            this.deadlineMs = deadlineMs;
        }
    }

    /** Follows the newest state of an id. The wall clock is used once, so that a step of it cannot extend a timeout. */
    void follow(String id, TransactionRecord record, long nowMs, long wallMs) {
        Open known = byId.get(id);
        if (!TransactionRules.isOpen(record)) {
            byId.remove(id);
        } else if (known == null || known.number != record.getNumber()) {
            long elapsedMs = Math.max(0, wallMs - record.getStartTimeMs());
            byId.put(id, new Open(record.getNumber(), nowMs + record.getTimeoutMs() - elapsedMs));
        }
    }

    /** Follows a state that was read from the log. */
    void restart(Transactions read, long nowMs, long wallMs) {
        byId.keySet().retainAll(read.byId().keySet());
        read.byId().forEach((id, record) -> follow(id, record, nowMs, wallMs));
    }

    void onAdded(String id, String connection) {
        Open open = byId.get(id);
        if (open != null) {
            open.addedOn = connection;
            open.challengedOn = null;
        }
    }

    /**
     * Whether a version 1 end is known to be meant for the open transaction (KAFKA-17754). A connection keeps its order,
     * so an end that follows the last add is. So is a repeated one, because an abandoned connection never repeats.
     */
    boolean isMeant(String id, String connection) {
        Open open = byId.get(id);
        if (open == null || connection.equals(open.addedOn) || connection.equals(open.challengedOn)) {
            return true;
        }
        open.challengedOn = connection;
        return false;
    }

    List<String> timedOut(long nowMs) {
        return byId.entrySet().stream()
                .filter(entry -> entry.getValue().deadlineMs <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    long nextDueMs() {
        return byId.values().stream().mapToLong(open -> open.deadlineMs).min().orElse(Long.MAX_VALUE);
    }
}
