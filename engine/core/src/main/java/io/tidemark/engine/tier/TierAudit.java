// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import java.util.List;

/**
 * Decides when a replica compares the store with the uploaded records on its disk: when it starts or takes over, when the replicas change because
 * a new one relies on the store, after a loss has shown, and periodically. It has no clock or I/O.
 */
public final class TierAudit {
    /** Six hours by default. */
    private static final int PERIOD_DELAYS = 36;

    private List<Integer> auditedReplicas = List.of();
    private long dueMs = Long.MIN_VALUE;
    private String suspectKey = "";

    /** An object has turned out to be missing or corrupt. */
    public void onLoss(String key) {
        suspectKey = key;
        dueMs = Long.MIN_VALUE;
    }

    /** The last lost object since the previous audit; empty for none. */
    public String suspectKey() {
        return suspectKey;
    }

    public boolean isDue(List<Integer> replicas, long nowMs) {
        return nowMs >= dueMs || !auditedReplicas.containsAll(replicas);
    }

    public void onEnded(List<Integer> replicas, long deleteDelayMs, long nowMs) {
        auditedReplicas = replicas;
        suspectKey = "";
        dueMs = nowMs + PERIOD_DELAYS * deleteDelayMs;
    }
}
