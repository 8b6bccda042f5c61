// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ClassicState.Phase;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The transitions of one classic group, for the duration of one input. Every transition is written to the log before a
 * member learns of it, so a new coordinator continues a rebalance and never reuses a generation.
 */
final class ClassicRebalance {
    private final String groupId;
    private final ClassicRound round;
    private final PendingMembers pending;
    private final GroupWrites writes;
    private final GroupTime time;
    private final Consumer<GroupEffect> out;

    ClassicRebalance(
            String groupId,
            ClassicRound round,
            PendingMembers pending,
            GroupWrites writes,
            GroupTime time,
            Consumer<GroupEffect> out) {
        this.groupId = groupId;
        this.round = round;
        this.pending = pending;
        this.writes = writes;
        this.time = time;
        this.out = out;
    }

    /** Gives a new member its id (KIP-394). From then on the group exists, and a rebalance waits for the member. */
    void offerId(long token, String memberId, int sessionTimeoutMs) {
        if (!group().usesClassicProtocol()) {
            GroupDraft draft = writes.draft(groupId);
            draft.emit(new GroupRecord.Epoch(groupId, new GroupEpoch(group().groupEpoch(), time.wallMs(), "")));
            setState(draft, new ClassicState(Phase.EMPTY, "", ""));
            if (!tryWrite(token, draft)) {
                return;
            }
        }
        pending.add(groupId, memberId, time.nowMs() + sessionTimeoutMs);
        answer(token, new GroupReply.MemberIdRequired(memberId));
    }

    /** Adds or updates a member, and holds its request until the next generation starts. */
    void join(long token, String memberId, KafkaGroupRequest.Join request, int initialDelayMs) {
        ClassicGroup before = group().classic();
        ClassicMember known = before.members().get(memberId);
        boolean isUnchanged =
                known != null && known.protocols().equals(request.member().protocols());
        // A leader rejoins a stable group to request a new assignment. Anybody else has only missed a response.
        if (isUnchanged
                && (before.phase() == Phase.COMPLETING
                        || (before.phase() == Phase.STABLE && !memberId.equals(before.leaderId())))) {
            answer(token, joined(memberId, before.leaderId(), false));
            return;
        }
        GroupDraft draft = writes.draft(groupId);
        if (before.members().isEmpty()) {
            draft.emit(new GroupRecord.Epoch(groupId, new GroupEpoch(group().groupEpoch(), GroupEpoch.NOT_EMPTY, "")));
        }
        setState(
                draft,
                new ClassicState(
                        Phase.PREPARING,
                        request.protocolType(),
                        before.members().isEmpty() ? memberId : before.leaderId()));
        if (!request.member().equals(known)) {
            draft.emit(new ClassicRecord.Joined(groupId, memberId, request.member()));
        }
        if (tryWrite(token, draft)) {
            if (known == null) {
                removePending(memberId);
                round.onArrival(memberId, time.nowMs());
            }
            if (before.phase() == Phase.EMPTY) {
                round.startDelay(initialDelayMs, request.member().rebalanceTimeoutMs(), time.nowMs());
            }
            hold(round.joins, memberId, token);
        }
    }

    /** Gives a static member's place to its new incarnation and fences the old one (KIP-345). */
    void takeOver(long token, String holder, KafkaGroupRequest.Join request) {
        ClassicGroup before = group().classic();
        String memberId = request.newMemberId();
        String leaderId = before.leaderId().equals(holder) ? memberId : before.leaderId();
        GroupDraft draft = writes.draft(groupId);
        erase(draft, holder);
        draft.emit(new ClassicRecord.Joined(groupId, memberId, request.member()));
        draft.emit(new ClassicRecord.Assignment(groupId, memberId, before.lastAssignment(holder)));
        boolean staysStable = before.phase() == Phase.STABLE
                && draft.group().classic().selectProtocol().equals(group().assignor())
                && !changesTopics(before, holder, request.member());
        setState(
                draft, new ClassicState(staysStable ? Phase.STABLE : Phase.PREPARING, before.protocolType(), leaderId));
        if (!tryWrite(token, draft)) {
            return;
        }
        forget(holder, GroupError.FENCED_INSTANCE);
        if (staysStable) {
            renew(memberId);
            // An older client that saw itself as leader would compute an assignment that nobody receives.
            answer(token, joined(memberId, request.canSkipAssignment() ? leaderId : before.leaderId(), true));
        } else {
            hold(round.joins, memberId, token);
        }
    }

    /** Only the topics count: the rest of a consumer's metadata, such as its owned partitions, changes with every restart. */
    private static boolean changesTopics(ClassicGroup group, String holder, ClassicMember successor) {
        ClassicMember before = Objects.requireNonNull(group.members().get(holder));
        return group.protocolType().equals(ConsumerProtocol.TYPE)
                && !ConsumerProtocol.topics(before, any -> true)
                        .equals(ConsumerProtocol.topics(successor, any -> true));
    }

    void sync(long token, KafkaGroupRequest.Sync request) {
        GroupError error = check(request);
        if (error != GroupError.NONE) {
            answer(token, Membership.failed(error));
            return;
        }
        String memberId = request.caller().memberId();
        ClassicGroup classic = group().classic();
        if (classic.phase() == Phase.COMPLETING
                && memberId.equals(classic.leaderId())
                && !tryWrite(token, assign(request.assignments()))) {
            write(preparing());
            return;
        }
        round.unsynced.remove(memberId);
        if (classic.phase() == Phase.STABLE) {
            answer(token, synced(memberId));
            return;
        }
        hold(round.syncs, memberId, token);
        if (group().classic().phase() == Phase.STABLE) {
            release(round.syncs, this::synced);
        }
    }

    private GroupReply synced(String memberId) {
        ClassicGroup classic = group().classic();
        return new GroupReply.Synced(classic.protocolType(), group().assignor(), classic.assignment(memberId));
    }

    private GroupError check(KafkaGroupRequest.Sync request) {
        GroupError error = identify(request.caller());
        boolean isConsistent = (request.protocolType() == null
                        || request.protocolType().equals(group().classic().protocolType()))
                && (request.protocolName() == null || request.protocolName().equals(group().assignor()));
        return !isMember(error) || isConsistent ? error : GroupError.INCONSISTENT_PROTOCOL;
    }

    /** The assignments count only once the final record makes the group stable, so they may span batches. */
    private GroupDraft assign(Map<String, ByteString> assignments) {
        ClassicGroup classic = group().classic();
        GroupDraft draft = writes.draft(groupId);
        draft.allowSplit();
        for (String memberId : classic.members().keySet()) {
            ByteString assignment = assignments.getOrDefault(memberId, ByteString.EMPTY);
            if (!assignment.equals(classic.assignments().get(memberId))) {
                draft.emit(new ClassicRecord.Assignment(groupId, memberId, assignment));
            }
        }
        setState(draft, new ClassicState(Phase.STABLE, classic.protocolType(), classic.leaderId()));
        return draft;
    }

    /** Renews the session of a member of the current generation. */
    GroupError heartbeat(Identity caller) {
        GroupError error = identify(caller);
        if (isMember(error)) {
            renew(caller.memberId());
        }
        return error;
    }

    private static boolean isMember(GroupError identified) {
        return identified == GroupError.NONE || identified == GroupError.REBALANCE_IN_PROGRESS;
    }

    private GroupError identify(Identity caller) {
        Group group = group();
        GroupError error = group.classic().identify(caller.memberId(), caller.instanceId());
        if (error != GroupError.NONE) {
            return error;
        }
        if (caller.epoch() != group.groupEpoch()) {
            return GroupError.ILLEGAL_GENERATION;
        }
        return group.classic().phase() == Phase.PREPARING ? GroupError.REBALANCE_IN_PROGRESS : GroupError.NONE;
    }

    /** Members commit before they rejoin, but not between the start of a generation and its assignment. */
    GroupError checkCommit(Identity caller) {
        GroupError error = identify(caller);
        if (!isMember(error)) {
            return error;
        } else if (group().classic().phase() == Phase.COMPLETING) {
            return GroupError.REBALANCE_IN_PROGRESS;
        }
        renew(caller.memberId());
        return GroupError.NONE;
    }

    /** An administrator names a static member by its instance id alone. */
    GroupError leave(Identity member) {
        ClassicGroup classic = group().classic();
        if (removePending(member.memberId())) {
            if (classic.phase() != Phase.EMPTY) {
                write(preparing());
            }
            return GroupError.NONE;
        }
        String memberId = member.memberId().isEmpty()
                ? Objects.requireNonNullElse(classic.memberOf(member.instanceId()), "")
                : member.memberId();
        GroupError error = classic.identify(memberId, member.instanceId());
        if (error == GroupError.NONE) {
            remove(memberId);
        }
        return error;
    }

    /** Returns whether the member was pending. */
    boolean removePending(String memberId) {
        boolean wasPending = pending.contains(groupId, memberId, time.nowMs());
        if (wasPending) {
            round.onPendingAnswered();
        }
        pending.remove(groupId, memberId);
        return wasPending;
    }

    /** Removes expired members, and starts the next generation if it is due. */
    void advance() {
        for (String memberId : round.expired(group().classic(), time.nowMs())) {
            out.accept(new GroupEffect.Announce("member " + memberId + " of group " + groupId
                    + " was removed: its session expired or it did not complete a rebalance in time"));
            remove(memberId);
        }
        ClassicGroup classic = group().classic();
        BooleanSupplier hasPending = () -> pending.hasAny(groupId, time.nowMs());
        round.followPending(hasPending, time.nowMs());
        round.updateDeadline(classic, time.nowMs());
        if (classic.phase() != Phase.PREPARING || !round.isJoined(classic, hasPending, time.nowMs())) {
            return;
        }
        if (classic.members().isEmpty()) {
            GroupDraft draft = writes.draft(groupId);
            draft.emit(new GroupRecord.Epoch(groupId, new GroupEpoch(group().groupEpoch() + 1, time.wallMs(), "")));
            setState(draft, new ClassicState(Phase.EMPTY, classic.protocolType(), ""));
            write(draft);
        } else if (round.joins.isEmpty()) {
            // Only absent static members remain. The first to return must not start a generation without the others.
            startDeadline();
        } else {
            startGeneration();
        }
    }

    private void startDeadline() {
        round.restartDeadline();
        round.updateDeadline(group().classic(), time.nowMs());
    }

    private void startGeneration() {
        ClassicGroup classic = group().classic();
        String leaderId = round.joins.containsKey(classic.leaderId())
                ? classic.leaderId()
                : round.joins.keySet().iterator().next();
        GroupDraft draft = writes.draft(groupId);
        draft.emit(new GroupRecord.Epoch(
                groupId, new GroupEpoch(group().groupEpoch() + 1, GroupEpoch.NOT_EMPTY, classic.selectProtocol())));
        setState(draft, new ClassicState(Phase.COMPLETING, classic.protocolType(), leaderId));
        write(draft);
        round.unsynced.addAll(classic.members().keySet());
        round.arrivedMs.clear();
        startDeadline();
        classic.members().keySet().forEach(this::renew);
        release(round.joins, memberId -> joined(memberId, leaderId, false));
    }

    private GroupReply joined(String memberId, String leaderId, boolean isAssigned) {
        Group group = group();
        boolean isLeader = memberId.equals(leaderId);
        return new GroupReply.Joined(
                memberId,
                group.groupEpoch(),
                group.classic().protocolType(),
                group.assignor(),
                leaderId,
                isLeader && isAssigned,
                isLeader ? group.classic().members() : Collections.emptySortedMap());
    }

    private void remove(String memberId) {
        GroupDraft draft = preparing();
        erase(draft, memberId);
        ClassicGroup rest = draft.group().classic();
        if (memberId.equals(rest.leaderId()) && !rest.members().isEmpty()) {
            setState(
                    draft,
                    new ClassicState(
                            Phase.PREPARING, rest.protocolType(), rest.members().firstKey()));
        } else if (rest.members().isEmpty()) {
            // The rebalance may still wait for others. An older coordinator takes such a group for empty, and lets it
            // expire.
            draft.emit(new GroupRecord.Epoch(groupId, new GroupEpoch(group().groupEpoch(), time.wallMs(), "")));
        }
        write(draft);
        forget(memberId, GroupError.UNKNOWN_MEMBER);
    }

    private GroupDraft preparing() {
        GroupDraft draft = writes.draft(groupId);
        ClassicGroup classic = draft.group().classic();
        setState(draft, new ClassicState(Phase.PREPARING, classic.protocolType(), classic.leaderId()));
        return draft;
    }

    private void erase(GroupDraft draft, String memberId) {
        draft.emit(new ClassicRecord.Joined(groupId, memberId, null));
        draft.emit(new ClassicRecord.Assignment(groupId, memberId, null));
    }

    private void setState(GroupDraft draft, ClassicState state) {
        if (!state.equals(draft.group().classic().state())) {
            draft.emit(new ClassicRecord.State(groupId, state));
        }
    }

    /** Writes the draft, or fails the request if the draft exceeds a limit. */
    private boolean tryWrite(long token, GroupDraft draft) {
        GroupError error = writes.check(draft);
        if (error == GroupError.NONE) {
            write(draft);
        } else {
            answer(token, Membership.failed(error));
        }
        return error == GroupError.NONE;
    }

    private void write(GroupDraft draft) {
        ClassicGroup before = group().classic();
        writes.decide(draft);
        ClassicGroup after = draft.group().classic();
        if (before.phase() != Phase.PREPARING && after.phase() == Phase.PREPARING) {
            round.restartDeadline();
            round.unsynced.clear();
            release(round.syncs, memberId -> {
                // The change may have removed or replaced the member.
                GroupError gone = after.identify(
                        memberId,
                        Objects.requireNonNull(before.members().get(memberId)).instanceId());
                return Membership.failed(gone == GroupError.NONE ? GroupError.REBALANCE_IN_PROGRESS : gone);
            });
        }
    }

    private void hold(Map<String, Long> waiting, String memberId, long token) {
        renew(memberId);
        fail(waiting.put(memberId, token), GroupError.REBALANCE_IN_PROGRESS);
    }

    private void release(Map<String, Long> waiting, Function<String, GroupReply> reply) {
        waiting.forEach((memberId, token) -> {
            renew(memberId);
            answer(token, reply.apply(memberId));
        });
        waiting.clear();
    }

    private void forget(String memberId, GroupError error) {
        fail(round.joins.remove(memberId), error);
        fail(round.syncs.remove(memberId), error);
        round.unsynced.remove(memberId);
        round.renewedMs.remove(memberId);
        round.arrivedMs.remove(memberId);
    }

    private void renew(String memberId) {
        round.renewedMs.put(memberId, time.nowMs());
    }

    private void fail(@Nullable Long token, GroupError error) {
        if (token != null) {
            answer(token, Membership.failed(error));
        }
    }

    void answer(long token, GroupReply reply) {
        writes.answer(new GroupEffect.Answer(token, reply), out);
    }

    private Group group() {
        return writes.decided().group(groupId);
    }
}
