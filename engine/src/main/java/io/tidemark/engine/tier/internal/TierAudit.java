// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

import io.tidemark.v1.TierContent;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Decides when a leader compares the store with the uploaded records on its disk: when it takes over, when the replicas change because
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

    /**
     * What to do about records that the leader has neither on its disk nor in the store. A trim is offered only for offsets that no
     * replica has.
     *
     * @param followerStarts the first offset on each follower's disk; -1 if it is unknown
     */
    public static String advice(TierContent content, long localStartOffset, SortedMap<Integer, Long> followerStarts) {
        if (localStartOffset <= content.getStartOffset()) {
            return "the leader's disk has all offsets, and uploads them again";
        }
        Map.Entry<Integer, Long> lowest = followerStarts.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .orElse(null);
        if (lowest != null && lowest.getValue() < 0) {
            return "broker " + lowest.getKey() + " is not in sync, and may have the offsets below " + localStartOffset
                    + " on its disk; put the objects back, or copy its log directory before it starts, because it deletes"
                    + " a log that ends below that offset";
        }
        if (lowest != null && lowest.getValue() < localStartOffset) {
            return "broker " + lowest.getKey() + " has the offsets from " + lowest.getValue() + " on its disk; put the"
                    + " objects back, or let that broker lead the partition";
        }
        return "offsets " + content.getStartOffset() + " to " + (localStartOffset - 1)
                + " are on no disk; put the objects"
                + " back, or give all of those offsets up with 'tidemark topic trim --partition N --before "
                + localStartOffset + "'";
    }
}
