// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.GroupRequest.Heartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Heartbeats that are answered when there is news for their member, at most one per member. */
final class WaitingHeartbeats {
    private final SortedMap<String, SortedMap<String, Waiting>> byGroup = new TreeMap<>();

    /** One that waits. */
    record Waiting(long token, Heartbeat request, long untilMs) {
        GroupReply replyIn(Group group) {
            String memberId = request.memberId();
            if (!group.members().containsKey(memberId)) {
                return Membership.failed(GroupError.UNKNOWN_MEMBER);
            }
            return group.current(memberId).isAway()
                    ? Membership.failed(GroupError.FENCED_MEMBER_EPOCH)
                    : Membership.assigned(group, memberId);
        }
    }

    void add(Waiting waiting) {
        byGroup.computeIfAbsent(waiting.request.groupId(), none -> new TreeMap<>())
                .put(waiting.request.memberId(), waiting);
    }

    @Nullable
    Waiting remove(String groupId, String memberId) {
        SortedMap<String, Waiting> members = byGroup.get(groupId);
        if (members == null) {
            return null;
        }
        Waiting removed = members.remove(memberId);
        if (members.isEmpty()) {
            byGroup.remove(groupId);
        }
        return removed;
    }

    private List<Waiting> of(String groupId) {
        return new ArrayList<>(byGroup.getOrDefault(groupId, new TreeMap<>()).values());
    }

    /** Reconciles waiting members until none makes progress, since a partition that one revokes may go to another. */
    List<Waiting> reconcile(GroupDraft draft) {
        List<Waiting> members = of(draft.group().groupId());
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = false;
            for (Waiting each : members) {
                if (draft.group().members().containsKey(each.request().memberId())) {
                    hasMoved |= draft.reconcile(
                            each.request().memberId(), each.request().appliedVersion());
                }
            }
        }
        return members.stream()
                .filter(each -> !(each.replyIn(draft.group()) instanceof GroupReply.Assigned assigned)
                        || isNews(each.request(), assigned))
                .toList();
    }

    static boolean isNews(Heartbeat request, GroupReply.Assigned assigned) {
        return request.memberEpoch() != assigned.memberEpoch() || request.seenVersion() != assigned.version();
    }

    List<Waiting> due(long nowMs) {
        return all().stream().filter(waiting -> waiting.untilMs <= nowMs).toList();
    }

    long nextDueMs() {
        return all().stream().mapToLong(Waiting::untilMs).min().orElse(Long.MAX_VALUE);
    }

    /** Takes all out. */
    List<Waiting> takeAll() {
        List<Waiting> all = all();
        byGroup.clear();
        return all;
    }

    private List<Waiting> all() {
        List<Waiting> all = new ArrayList<>();
        byGroup.values().forEach(members -> all.addAll(members.values()));
        return all;
    }
}
