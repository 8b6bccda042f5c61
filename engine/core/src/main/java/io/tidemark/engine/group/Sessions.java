// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Members' session deadlines and partition revocation deadlines. They are not logged: a new coordinator restarts all
 * timeouts.
 */
final class Sessions {
    private ToIntFunction<Group> timeoutMs;
    private final SortedMap<MemberKey, Session> sessions = new TreeMap<>();

    /** A member of a group. */
    record MemberKey(String groupId, String memberId) implements Comparable<MemberKey> {
        private static final Comparator<MemberKey> ORDER =
                Comparator.comparing(MemberKey::groupId).thenComparing(MemberKey::memberId);

        @Override
        public int compareTo(MemberKey other) {
            return ORDER.compare(this, other);
        }
    }

    /** The timers of a member. */
    private static final class Session {
        long endMs;

        /** Null for a native member. */
        @Nullable
        Ownership ownership;

        long revokingVersion = -1;
        long revokeByMs = Long.MAX_VALUE;
        long rejoinByMs = Long.MAX_VALUE;
        long syncByMs = Long.MAX_VALUE;

        long dueMs() {
            return Math.min(Math.min(endMs, revokeByMs), Math.min(rejoinByMs, syncByMs));
        }
    }

    Sessions(int timeoutMs) {
        this.timeoutMs = group -> timeoutMs;
    }

    void useTimeouts(ToIntFunction<Group> byGroup) {
        timeoutMs = byGroup;
    }

    /** Restarts the sessions of all members of these groups. */
    void restart(Groups groups, long nowMs) {
        sessions.clear();
        groups.byId()
                .forEach((groupId, group) ->
                        group.members().keySet().forEach(memberId -> heard(group, memberId, nowMs)));
    }

    void clear() {
        sessions.clear();
    }

    /** Renews the member's session. A classic member chooses its own timeout. */
    void heard(Group group, String memberId, long nowMs) {
        Member member = group.members().get(memberId);
        sessions.computeIfAbsent(new MemberKey(group.groupId(), memberId), absent -> new Session()).endMs = nowMs
                + (member != null && member.isClassic()
                        ? member.asClassic().sessionTimeoutMs()
                        : timeoutMs.applyAsInt(group));
        follow(group, memberId, nowMs);
    }

    /** Lets the sessions of all the group's members expire. */
    void end(Group group) {
        for (String memberId : group.members().keySet()) {
            sessions.computeIfAbsent(new MemberKey(group.groupId(), memberId), absent -> new Session()).endMs =
                    Long.MIN_VALUE;
        }
    }

    /** A response requires a classic member to rejoin. */
    void awaitRejoin(Group group, String memberId, long nowMs) {
        Session session = sessions.get(new MemberKey(group.groupId(), memberId));
        Member member = group.members().get(memberId);
        if (session != null && member != null) {
            session.rejoinByMs = Math.min(session.rejoinByMs, nowMs + member.rebalanceTimeoutMs());
        }
    }

    /** A classic member has its rebalance timeout to fetch its assignment. */
    void rejoined(Group group, String memberId, long nowMs) {
        heard(group, memberId, nowMs);
        Session session = sessions.get(new MemberKey(group.groupId(), memberId));
        Member member = group.members().get(memberId);
        if (session != null && member != null) {
            session.rejoinByMs = Long.MAX_VALUE;
            session.syncByMs = nowMs + member.rebalanceTimeoutMs();
        }
    }

    void synced(Group group, String memberId, long nowMs) {
        heard(group, memberId, nowMs);
        Session session = sessions.get(new MemberKey(group.groupId(), memberId));
        if (session != null) {
            session.syncByMs = Long.MAX_VALUE;
        }
    }

    /** Keeps the time that a member may take to give partitions up; call when its assignment may have changed. */
    void follow(Group group, String memberId, long nowMs) {
        MemberKey key = new MemberKey(group.groupId(), memberId);
        Session session = sessions.get(key);
        Member member = group.members().get(memberId);
        if (session == null || member == null) {
            sessions.remove(key);
            return;
        }
        CurrentAssignment current = group.current(memberId);
        if (member.kafka() != null) {
            session.ownership =
                    session.ownership == null ? Ownership.assumed(current) : session.ownership.then(current);
        }
        if (!member.isClassic()) {
            // It may have kept its id while it changed the protocol.
            session.rejoinByMs = Long.MAX_VALUE;
            session.syncByMs = Long.MAX_VALUE;
        }
        if (current.revoking().isEmpty()) {
            session.revokingVersion = -1;
            session.revokeByMs = Long.MAX_VALUE;
        } else if (session.revokingVersion != current.version()) {
            session.revokingVersion = current.version();
            session.revokeByMs = nowMs + member.rebalanceTimeoutMs();
        }
    }

    /** A Kafka member may commit any partition in its epoch, and in an earlier one those that it has owned ever since. */
    boolean mayCommit(Group group, KafkaGroupRequest.Identity caller, Collection<PartitionKey> keys) {
        CurrentAssignment current = group.current(caller.memberId());
        if (caller.epoch() <= 0 || caller.epoch() >= current.memberEpoch()) {
            return current.accepts(caller.epoch());
        }
        Session session = sessions.get(new MemberKey(group.groupId(), caller.memberId()));
        Ownership ownership =
                session == null || session.ownership == null ? Ownership.assumed(current) : session.ownership;
        return ownership.coversSince(caller.epoch(), keys);
    }

    /** Members that are out. */
    List<MemberKey> expired(long nowMs) {
        List<MemberKey> expired = new ArrayList<>();
        sessions.forEach((key, session) -> {
            if (nowMs >= session.dueMs()) {
                expired.add(key);
            }
        });
        return expired;
    }

    long nextDueMs() {
        return sessions.values().stream().mapToLong(Session::dueMs).min().orElse(Long.MAX_VALUE);
    }
}
