// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Members' session deadlines and partition revocation deadlines. They are not logged: a new coordinator restarts all
 * timeouts.
 */
final class Sessions {
    private final int timeoutMs;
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
        long revokingVersion = -1;
        long revokeByMs = Long.MAX_VALUE;
        long rejoinByMs = Long.MAX_VALUE;
    }

    Sessions(int timeoutMs) {
        this.timeoutMs = timeoutMs;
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
                + (member != null && member.isClassic() ? member.asClassic().sessionTimeoutMs() : timeoutMs);
        follow(group, memberId, nowMs);
    }

    /** A classic member has called, and the response requires it to rejoin. */
    void awaitRejoin(Group group, String memberId, long nowMs) {
        heard(group, memberId, nowMs);
        Session session = sessions.get(new MemberKey(group.groupId(), memberId));
        Member member = group.members().get(memberId);
        if (session != null && member != null) {
            session.rejoinByMs = Math.min(session.rejoinByMs, nowMs + member.rebalanceTimeoutMs());
        }
    }

    void rejoined(Group group, String memberId, long nowMs) {
        heard(group, memberId, nowMs);
        Session session = sessions.get(new MemberKey(group.groupId(), memberId));
        if (session != null) {
            session.rejoinByMs = Long.MAX_VALUE;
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
        if (current.revoking().isEmpty()) {
            session.revokingVersion = -1;
            session.revokeByMs = Long.MAX_VALUE;
        } else if (session.revokingVersion != current.version()) {
            session.revokingVersion = current.version();
            session.revokeByMs = nowMs + member.rebalanceTimeoutMs();
        }
    }

    /** Members that are out. */
    List<MemberKey> expired(long nowMs) {
        List<MemberKey> expired = new ArrayList<>();
        sessions.forEach((key, session) -> {
            if (nowMs >= session.endMs || nowMs >= session.revokeByMs || nowMs >= session.rejoinByMs) {
                expired.add(key);
            }
        });
        return expired;
    }
}
