// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Kafka's classic protocol for the groups of one coordinator: admits members and drives each {@link ClassicRebalance}. */
final class ClassicGroups {
    private final GroupSettings settings;
    private final GroupWrites writes;
    private final SortedMap<String, ClassicRound> rounds = new TreeMap<>();
    private final PendingMembers pending;

    ClassicGroups(GroupSettings settings, GroupWrites writes, GroupBudget budget) {
        this.settings = settings;
        this.writes = writes;
        this.pending = new PendingMembers(budget.recentKeyBytes());
    }

    void restart(Groups groups, long nowMs) {
        rounds.clear();
        groups.byId().forEach((groupId, group) -> {
            if (isActive(group)) {
                rounds.put(groupId, new ClassicRound(group.classic(), nowMs));
            }
        });
    }

    /** Drops all timers and returns the tokens of the waiting requests. */
    List<Long> stop() {
        List<Long> tokens = new ArrayList<>();
        for (ClassicRound round : rounds.values()) {
            tokens.addAll(round.joins.values());
            tokens.addAll(round.syncs.values());
        }
        rounds.clear();
        return tokens;
    }

    /** Starts the timers of a group that has returned to this protocol. */
    void adopt(Group group, long nowMs) {
        pending.removeAll(group.groupId());

        rounds.put(group.groupId(), new ClassicRound(group.classic(), nowMs));
    }

    /** An id must not outlive the deletion or conversion of its group. Call before a request can create the group again. */
    void dropStaleIds(String groupId) {
        if (!writes.decided().group(groupId).usesClassicProtocol()) {
            pending.removeAll(groupId);
        }
    }

    /** Makes the waiting members rejoin after their group has switched to KIP-848. */
    void handOver(String groupId, Consumer<GroupEffect> out) {
        ClassicRound round = rounds.remove(groupId);
        if (round != null) {
            Stream.concat(round.joins.values().stream(), round.syncs.values().stream())
                    .forEach(token -> writes.answer(
                            new GroupEffect.Answer(token, Membership.failed(GroupError.REBALANCE_IN_PROGRESS)), out));
        }
    }

    /** Both of Kafka's protocols commit offsets and remove members with the same requests. */
    boolean handles(GroupRequest request) {
        Group group = writes.decided().group(request.groupId());
        if (request instanceof KafkaGroupRequest.CommitOffsets) {
            return isActive(group);
        } else if (request instanceof KafkaGroupRequest.RemoveMembers) {
            return group.usesClassicProtocol();
        }
        return request instanceof KafkaGroupRequest.Join
                || request instanceof KafkaGroupRequest.Sync
                || request instanceof KafkaGroupRequest.ClassicHeartbeat;
    }

    void onRequest(long token, GroupRequest request, GroupTopics topics, GroupTime time, Consumer<GroupEffect> out) {
        ClassicRebalance rebalance = open(request.groupId(), time, out);
        if (request instanceof KafkaGroupRequest.Join join) {
            GroupReply refusal = join(token, join, rebalance, time.nowMs());
            if (refusal != null) {
                rebalance.answer(token, refusal);
            }
            rebalance.advance();
        } else if (request instanceof KafkaGroupRequest.Sync sync) {
            rebalance.sync(token, sync);
        } else if (request instanceof KafkaGroupRequest.ClassicHeartbeat heartbeat) {
            GroupReply reply = outcome(rebalance.heartbeat(heartbeat.caller()));
            writes.answerHeartbeat(request.groupId(), new GroupEffect.Answer(token, reply), out);
        } else if (request instanceof KafkaGroupRequest.CommitOffsets commit) {
            GroupError error = rebalance.checkCommit(commit.caller());
            rebalance.answer(token, error == GroupError.NONE ? commit(commit, topics) : outcome(error));
        } else if (request instanceof KafkaGroupRequest.RemoveMembers remove) {
            List<GroupError> errors = new ArrayList<>();
            remove.members().forEach(member -> errors.add(rebalance.leave(member)));
            rebalance.advance();
            rebalance.answer(token, new GroupReply.PerMember(errors));
        }
        closeIfEmpty(request.groupId());
    }

    void onTick(GroupTime time, Consumer<GroupEffect> out) {
        for (String groupId : List.copyOf(rounds.keySet())) {
            open(groupId, time, out).advance();
            closeIfEmpty(groupId);
        }
    }

    long nextDueMs() {
        long dueMs = Long.MAX_VALUE;
        for (var round : rounds.entrySet()) {
            ClassicGroup group = writes.decided().group(round.getKey()).classic();
            dueMs = Math.min(dueMs, round.getValue().nextDueMs(group));
        }
        return dueMs;
    }

    /** Removes all members of a group, as if each had left. */
    void endSessions(String groupId, GroupTime time, Consumer<GroupEffect> out) {
        ClassicGroup group = writes.decided().group(groupId).classic();
        if (!group.members().isEmpty()) {
            ClassicRebalance rebalance = open(groupId, time, out);
            group.members()
                    .forEach((id, member) ->
                            rebalance.leave(new KafkaGroupRequest.Identity(id, member.instanceId(), -1)));
            rebalance.advance();
            closeIfEmpty(groupId);
        }
    }

    /** Passes the request on to the rebalance, or returns the reply that refuses it. */
    private @Nullable GroupReply join(
            long token, KafkaGroupRequest.Join request, ClassicRebalance rebalance, long nowMs) {
        Group group = writes.decided().group(request.groupId());
        ClassicMember member = request.member();
        GroupError error = check(group, request, nowMs);
        if (error != GroupError.NONE) {
            return Membership.failed(error);
        }
        boolean isFirstAttempt = request.memberId().isEmpty();
        String holder = group.classic().memberOf(member.instanceId());
        if (isFirstAttempt && holder != null) {
            rebalance.takeOver(token, holder, request);
            return null;
        }
        String memberId = isFirstAttempt ? request.newMemberId() : request.memberId();
        if (!group.classic().members().containsKey(memberId) && group.memberCount() >= settings.maxMembers()) {
            rebalance.removePending(memberId);
            return Membership.failed(GroupError.GROUP_MAX_SIZE_REACHED);
        }
        if (isFirstAttempt && request.confirmsMemberId() && !member.isStatic()) {
            rebalance.offerId(token, memberId, member.sessionTimeoutMs());
        } else {
            // The members of a group that comes from another cluster were running, and would pause for the whole delay.
            boolean hasMoved =
                    !group.hasMembers() && group.offsets().values().stream().anyMatch(CommittedOffset::isMirrored);
            rebalance.join(
                    token, memberId, request, hasMoved ? 0 : settings.classic().initialRebalanceDelayMs());
        }
        return null;
    }

    private GroupError check(Group group, KafkaGroupRequest.Join request, long nowMs) {
        ClassicMember member = request.member();
        if (member.sessionTimeoutMs() < settings.classic().minSessionTimeoutMs()
                || member.sessionTimeoutMs() > settings.classic().maxSessionTimeoutMs()) {
            return GroupError.INVALID_SESSION_TIMEOUT;
        }
        boolean isOffered = !member.isStatic() && pending.contains(request.groupId(), request.memberId(), nowMs);
        boolean isNew = request.memberId().isEmpty() || isOffered;
        // Kafka creates a classic group only for a new member, and compares protocols only in one that exists.
        if (!isNew && group.memberCount() == 0 && (group.isNothing() || group.usesConsumerProtocol())) {
            return GroupError.UNKNOWN_MEMBER;
        }
        if (!group.members().isEmpty() || !group.classic().supports(request.protocolType(), member)) {
            return GroupError.INCONSISTENT_PROTOCOL;
        }
        return isNew ? GroupError.NONE : group.classic().identify(request.memberId(), member.instanceId());
    }

    private GroupReply commit(KafkaGroupRequest.CommitOffsets request, GroupTopics topics) {
        GroupDraft draft = writes.draft(request.groupId());
        GroupReply reply = OffsetChanges.store(draft, request, topics);
        GroupError error = writes.check(draft);
        if (error != GroupError.NONE) {
            return outcome(error);
        }
        writes.decide(draft);
        return reply;
    }

    private static GroupReply outcome(GroupError error) {
        return error == GroupError.NONE ? new GroupReply.Done() : Membership.failed(error);
    }

    private ClassicRebalance open(String groupId, GroupTime time, Consumer<GroupEffect> out) {
        ClassicRound round =
                rounds.computeIfAbsent(groupId, absent -> new ClassicRound(ClassicGroup.NONE, time.nowMs()));
        return new ClassicRebalance(groupId, round, pending, writes, time, out);
    }

    /** A rebalance can outlast its members. */
    private static boolean isActive(Group group) {
        return group.classic().phase() != ClassicState.Phase.EMPTY;
    }

    private void closeIfEmpty(String groupId) {
        if (!isActive(writes.decided().group(groupId))) {
            rounds.remove(groupId);
        }
    }
}
