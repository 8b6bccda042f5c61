// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The waiting requests and timers of one classic group. Not stored: a new coordinator restarts every timer. */
final class ClassicRound {
    /** How long a member may wait for its first generation. A client that gave up has left a member that nobody else removes. */
    static final long NEW_MEMBER_WAIT_MS = 300_000;

    private static final long NOT_STARTED = Long.MAX_VALUE;
    private static final long NO_DELAY = Long.MIN_VALUE;

    /** Tokens of waiting JoinGroup requests by member id, in order of arrival. */
    final Map<String, Long> joins = new LinkedHashMap<>();
    /** Tokens of waiting SyncGroup requests by member id. */
    final Map<String, Long> syncs = new TreeMap<>();
    /** Members that have sent no SyncGroup in this generation. */
    final Set<String> unsynced = new TreeSet<>();
    /** When each member's session was last renewed. */
    final Map<String, Long> renewedMs = new TreeMap<>();
    /** When each member arrived that has not been in a generation yet. */
    final Map<String, Long> arrivedMs = new TreeMap<>();

    /** When members that have not joined, or not synced, are removed; in the initial delay, when its current period ends. */
    private long deadlineMs;

    /** The latest end of the initial delay. */
    private long delayLimitMs = NO_DELAY;

    private int delayMs;
    private boolean hasArrivalInPeriod;

    /** Whether the initial delay has seen a pending member since the last one joined or left. */
    private boolean hadPending;

    ClassicRound(ClassicGroup group, long nowMs) {
        group.members().keySet().forEach(memberId -> renewedMs.put(memberId, nowMs));
        if (group.phase() == ClassicState.Phase.COMPLETING) {
            unsynced.addAll(group.members().keySet());
        }
        deadlineMs = nowMs + group.rebalanceTimeoutMs();
    }

    /** Starts a phase. Its timeout is taken from the members that remain at the next {@link #updateDeadline}. */
    void restartDeadline() {
        deadlineMs = NOT_STARTED;
        delayLimitMs = NO_DELAY;
    }

    /** The first rebalance of an empty group waits in periods, until one passes without an arrival or the timeout is reached. */
    void startDelay(int periodMs, int rebalanceTimeoutMs, long nowMs) {
        delayMs = periodMs;
        deadlineMs = nowMs + periodMs;
        delayLimitMs = nowMs + rebalanceTimeoutMs;
        hasArrivalInPeriod = false;
        hadPending = false;
    }

    /** Precedes the removal of a pending member that has not expired. */
    void onPendingAnswered() {
        hadPending = false;
    }

    /** As in Kafka, the initial delay ends when the last pending member expires. */
    void followPending(BooleanSupplier hasPendingMembers, long nowMs) {
        if (delayLimitMs != NO_DELAY) {
            boolean hasPending = hasPendingMembers.getAsBoolean();
            if (hadPending && !hasPending) {
                deadlineMs = nowMs;
                delayLimitMs = NO_DELAY;
            }
            hadPending = hasPending;
        }
    }

    void onArrival(String memberId, long nowMs) {
        arrivedMs.put(memberId, nowMs);
        hasArrivalInPeriod = true;
    }

    void updateDeadline(ClassicGroup group, long nowMs) {
        if (deadlineMs == NOT_STARTED) {
            deadlineMs = nowMs + group.rebalanceTimeoutMs();
        } else if (nowMs >= deadlineMs && deadlineMs < delayLimitMs && hasArrivalInPeriod) {
            deadlineMs = Math.min(deadlineMs + delayMs, delayLimitMs);
            hasArrivalInPeriod = false;
        }
    }

    /** The members that missed a deadline. A member cannot send heartbeats while its request waits, so its session pauses. */
    List<String> expired(ClassicGroup group, long nowMs) {
        List<String> expired = new ArrayList<>();
        group.members().forEach((memberId, member) -> {
            boolean isWaiting = joins.containsKey(memberId) || syncs.containsKey(memberId);
            boolean isSilent = nowMs - renewedMs.getOrDefault(memberId, nowMs) >= member.sessionTimeoutMs();
            boolean isAwaited =
                    group.phase() == ClassicState.Phase.PREPARING ? !member.isStatic() : unsynced.contains(memberId);
            boolean isAbandoned = nowMs - arrivedMs.getOrDefault(memberId, nowMs) >= NEW_MEMBER_WAIT_MS;
            if (isAbandoned || (!isWaiting && (isSilent || (isAwaited && nowMs >= deadlineMs)))) {
                expired.add(memberId);
            }
        });
        return expired;
    }

    /** When the first session ends. A rebalance is brief and has many timers, so it is always due. */
    long nextDueMs(ClassicGroup group) {
        if (group.phase() != ClassicState.Phase.STABLE || !unsynced.isEmpty() || !arrivedMs.isEmpty()) {
            return Long.MIN_VALUE;
        }
        long dueMs = Long.MAX_VALUE;
        for (var member : group.members().entrySet()) {
            Long sinceMs = renewedMs.get(member.getKey());
            if (sinceMs != null) {
                dueMs = Math.min(dueMs, sinceMs + member.getValue().sessionTimeoutMs());
            }
        }
        return dueMs;
    }

    /** Whether the wait for JoinGroup requests is over. Until the deadline it includes those who were only given an id. */
    boolean isJoined(ClassicGroup group, BooleanSupplier hasPendingMembers, long nowMs) {
        return nowMs >= deadlineMs
                || (delayLimitMs == NO_DELAY
                        && joins.size() == group.members().size()
                        && !hasPendingMembers.getAsBoolean());
    }
}
