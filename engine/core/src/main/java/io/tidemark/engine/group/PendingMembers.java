// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.Sessions.MemberKey;

/** The member ids that classic groups have handed out, until they are used or expire. A client whose id is gone requests another. */
final class PendingMembers {
    private final RecentKeys expiryMs;

    PendingMembers(long limitBytes) {
        expiryMs = new RecentKeys(limitBytes);
    }

    void add(String groupId, String memberId, long untilMs) {
        expiryMs.put(new MemberKey(groupId, memberId), untilMs);
    }

    boolean contains(String groupId, String memberId, long nowMs) {
        return nowMs < expiryMs.get(new MemberKey(groupId, memberId), Long.MIN_VALUE);
    }

    /** Drops the expired ids that it meets, so that repeated calls stay cheap. */
    boolean hasAny(String groupId, long nowMs) {
        for (MemberKey key = expiryMs.firstOf(groupId); key != null; key = expiryMs.firstOf(groupId)) {
            if (nowMs < expiryMs.get(key, Long.MIN_VALUE)) {
                return true;
            }
            expiryMs.remove(key);
        }
        return false;
    }

    void remove(String groupId, String memberId) {
        expiryMs.remove(new MemberKey(groupId, memberId));
    }

    void removeAll(String groupId) {
        for (MemberKey key = expiryMs.firstOf(groupId); key != null; key = expiryMs.firstOf(groupId)) {
            expiryMs.remove(key);
        }
    }
}
