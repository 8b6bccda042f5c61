// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.Sessions.MemberKey;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks each member's latest commit sequence, so that a commit overtaken on another connection cannot overwrite a newer
 * offset. The same applies to non-members that supply a committer id. This state is not logged: a commit names the
 * coordinator it was sent to, and no other coordinator applies it.
 */
final class CommitOrder {

    private final SortedMap<MemberKey, Long> latest = new TreeMap<>();
    /** Non-members never leave, so only the most recent ones are remembered. */
    private final RecentKeys latestOfOthers;

    CommitOrder(GroupBudget budget) {
        latestOfOthers = new RecentKeys(budget.recentKeyBytes());
    }

    /** Applies a commit that is in order, and was sent to a coordinator with one of these leader epochs. */
    GroupReply commit(
            GroupDraft draft, GroupRequest.Commit request, GroupTopics topics, int firstLeaderEpoch, int leaderEpoch) {
        int addressed = request.coordinatorEpoch().orElse(leaderEpoch);
        if (addressed < firstLeaderEpoch || addressed > leaderEpoch) {
            return Membership.failed(GroupError.NOT_COORDINATOR);
        }
        return isInOrder(request, draft.group())
                ? OffsetChanges.commit(draft, request, topics)
                : Membership.failed(GroupError.OVERTAKEN);
    }

    /** Records a commit; false if a later one arrived first. A commit without a sequence or a sender id is unordered. */
    boolean isInOrder(GroupRequest.Commit commit, Group group) {
        boolean isMember = !commit.memberId().isEmpty();
        String id = isMember ? commit.memberId() : commit.committerId();
        if (commit.sequence() == 0
                || id.isEmpty()
                || (isMember && !group.members().containsKey(id))) {
            return true;
        }
        MemberKey key = new MemberKey(commit.groupId(), id);
        if (commit.sequence() <= (isMember ? latest.getOrDefault(key, 0L) : latestOfOthers.get(key, 0))) {
            return false;
        }
        if (isMember) {
            latest.put(key, commit.sequence());
        } else {
            latestOfOthers.put(key, commit.sequence());
        }
        return true;
    }

    void forget(MemberKey member) {
        latest.remove(member);
    }

    /** Forgets members that are gone. */
    void keepOnly(Groups groups) {
        latest.keySet().removeIf(key -> !groups.group(key.groupId()).members().containsKey(key.memberId()));
    }
}
