// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The waiting requests and timers of one classic group. Not stored: a new coordinator restarts every timer. */
final class ClassicRound {
    /** Tokens of waiting JoinGroup requests by member id, in order of arrival. */
    final Map<String, Long> joins = new LinkedHashMap<>();
    /** Tokens of waiting SyncGroup requests by member id. */
    final Map<String, Long> syncs = new TreeMap<>();
    /** Members that have sent no SyncGroup in this generation. */
    final Set<String> unsynced = new TreeSet<>();
    /** When each member's session was last renewed. */
    final Map<String, Long> renewedMs = new TreeMap<>();
    /** When members that have not joined, or not synced, are removed. */
    long deadlineMs;
    /** Until when the first rebalance waits for more members. */
    long delayedUntilMs = Long.MIN_VALUE;

    ClassicRound(ClassicGroup group, long nowMs) {
        group.members().keySet().forEach(memberId -> renewedMs.put(memberId, nowMs));
        if (group.phase() == ClassicState.Phase.COMPLETING) {
            unsynced.addAll(group.members().keySet());
        }
        deadlineMs = nowMs + group.rebalanceTimeoutMs();
    }

    /** The members that missed a deadline. A member cannot send heartbeats while its request waits, so its session pauses. */
    List<String> expired(ClassicGroup group, long nowMs) {
        List<String> expired = new ArrayList<>();
        group.members().forEach((memberId, member) -> {
            boolean isWaiting = joins.containsKey(memberId) || syncs.containsKey(memberId);
            boolean isSilent = nowMs - renewedMs.getOrDefault(memberId, nowMs) >= member.sessionTimeoutMs();
            boolean isAwaited =
                    group.phase() == ClassicState.Phase.PREPARING ? !member.isStatic() : unsynced.contains(memberId);
            if (!isWaiting && (isSilent || (isAwaited && nowMs >= deadlineMs))) {
                expired.add(memberId);
            }
        });
        return expired;
    }

    /** Whether the next generation can start. After the deadline it starts without the static members that are absent. */
    boolean isJoined(ClassicGroup group, long nowMs) {
        return !joins.isEmpty()
                && (nowMs >= deadlineMs || (joins.size() == group.members().size() && nowMs >= delayedUntilMs));
    }
}
