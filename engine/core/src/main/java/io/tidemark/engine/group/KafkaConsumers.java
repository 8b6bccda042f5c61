// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.KafkaGroupRequest.ConsumerHeartbeat;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.group.KafkaGroupRequest.MemberUpdate;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Maps Kafka's consumer protocol (KIP-848) onto {@link Membership}, so Kafka and native consumers can share a group. */
final class KafkaConsumers {
    private static final long NO_VERSION = -1;
    private static final KafkaMember UNSUBSCRIBED = new KafkaMember("", Collections.emptySortedSet(), "");
    private static final Member NEW = new Member("", "", "", Collections.emptySortedSet(), 0, "", "", ByteString.EMPTY);

    private final Membership membership;

    KafkaConsumers(Membership membership) {
        this.membership = membership;
    }

    /** {@code isMatched} states that the member's regex has been matched against these topics before. */
    GroupReply heartbeat(
            GroupDraft draft, ConsumerHeartbeat request, GroupTopics topics, boolean isMatched, long wallMs) {
        Identity caller = request.caller();
        String memberId = caller.memberId();
        Group group = draft.group();
        GroupError error = check(group, request, topics);
        if (error != GroupError.NONE) {
            return Membership.failed(error);
        }
        if (caller.epoch() < 0) {
            membership.leave(
                    draft,
                    new GroupRequest.Leave(group.groupId(), memberId, caller.epoch() == CurrentAssignment.AWAY),
                    topics,
                    wallMs);
            return new GroupReply.Reconciled(caller.epoch(), null);
        }
        Member member;
        try {
            member = updated(
                    caller.epoch() == 0
                            ? rejoining(group, caller)
                            : group.members().getOrDefault(memberId, NEW),
                    request,
                    topics,
                    isMatched);
        } catch (CostlyRegexException costly) {
            return new GroupReply.Failed(GroupError.INVALID_REQUEST, String.valueOf(costly.getMessage()));
        }
        createIfNew(draft);
        String holder = group.memberOf(caller.instanceId());
        if (holder != null
                && !holder.equals(memberId)
                && group.members().getOrDefault(holder, NEW).isClassic()) {
            // A classic member does not leave when it restarts.
            draft.current(holder, group.current(holder).leftForNow());
        }
        CurrentAssignment before = group.current(memberId);
        if (before.isAway()) {
            // Kafka clients keep their member id when they rejoin.
            draft.current(memberId, before.takenOver());
        }
        SortedSet<PartitionKey> owned = request.owned();
        long applied = owned != null && Collections.disjoint(owned, before.revoking()) ? before.version() : NO_VERSION;
        GroupReply reply = membership.heartbeat(
                draft,
                new GroupRequest.Heartbeat(group.groupId(), memberId, caller.epoch(), member, applied, applied, 0),
                topics,
                wallMs);
        if (reply instanceof GroupReply.Failed) {
            return reply;
        }
        if (caller.epoch() == 0) {
            // A joining member reads nothing, so it has nothing to revoke.
            draft.reconcile(memberId, draft.group().current(memberId).version());
        }
        CurrentAssignment after = draft.group().current(memberId);
        // After a lost response, a client sends every field again.
        boolean needsAssignment = caller.epoch() == 0
                || after.version() != before.version()
                || request.update().rebalanceTimeoutMs() >= 0
                || (owned != null && !owned.equals(after.assigned()));
        return new GroupReply.Reconciled(after.memberEpoch(), needsAssignment ? after.assigned() : null);
    }

    /** As in Kafka, a new group has epoch 1 before its first assignment. */
    private static void createIfNew(GroupDraft draft) {
        Group group = draft.group();
        if (group.groupEpoch() == 0 && !group.hasMembers()) {
            draft.emit(new GroupRecord.Epoch(group.groupId(), new GroupEpoch(1, GroupEpoch.NOT_EMPTY, "")));
        }
    }

    /** As in Kafka, a member that joins again keeps its rack and assignor unless it names others. */
    private static Member rejoining(Group group, Identity caller) {
        Member old = group.members()
                .getOrDefault(requireNonNullElse(group.memberOf(caller.instanceId()), caller.memberId()), NEW);
        return new Member("", old.rack(), "", NEW.topics(), 0, old.assignor(), "", ByteString.EMPTY);
    }

    private static GroupError check(Group group, ConsumerHeartbeat request, GroupTopics topics) {
        Identity caller = request.caller();
        if (caller.epoch() == 0 && !group.members().containsKey(caller.memberId())) {
            return GroupError.NONE;
        } else if (!group.usesConsumerProtocol()) {
            return missingGroup(topics);
        }
        GroupError error = identify(group, caller.memberId(), caller.instanceId());
        if (error != GroupError.NONE || caller.epoch() <= 0) {
            return error;
        }
        CurrentAssignment current = group.current(caller.memberId());
        SortedSet<PartitionKey> owned = request.owned();
        boolean missedResponse = current.accepts(caller.epoch())
                && owned != null
                && owned.stream().allMatch(current::owns);
        return caller.epoch() == current.memberEpoch() || missedResponse
                ? GroupError.NONE
                : GroupError.FENCED_MEMBER_EPOCH;
    }

    /** Clients give up on Kafka's error. After a promotion, the caller may be a member from the other cluster, which must join again. */
    private static GroupError missingGroup(GroupTopics topics) {
        return topics.forks().isEmpty() && topics.held().isEmpty()
                ? GroupError.GROUP_NOT_FOUND
                : GroupError.UNKNOWN_MEMBER;
    }

    static GroupError identify(Group group, String memberId, String instanceId) {
        Member member = group.members().get(memberId);
        if (member != null && (instanceId.isEmpty() || instanceId.equals(member.instanceId()))) {
            return GroupError.NONE;
        }
        return group.memberOf(instanceId) == null ? GroupError.UNKNOWN_MEMBER : GroupError.FENCED_INSTANCE;
    }

    private static Member updated(Member before, ConsumerHeartbeat request, GroupTopics topics, boolean isMatched) {
        MemberUpdate update = request.update();
        KafkaMember old = requireNonNullElse(before.kafka(), UNSUBSCRIBED);
        KafkaMember kafka = new KafkaMember(
                update.clientHost(),
                requireNonNullElse(update.topicNames(), old.topicNames()),
                requireNonNullElse(update.topicRegex(), old.topicRegex()));
        String instanceId = request.caller().instanceId();
        return new Member(
                instanceId.isEmpty() ? before.instanceId() : instanceId,
                requireNonNullElse(update.rack(), before.rack()),
                update.clientId(),
                isMatched && kafka.equals(old) ? before.topics() : subscribed(kafka, request, topics),
                update.rebalanceTimeoutMs() < 0 ? before.rebalanceTimeoutMs() : update.rebalanceTimeoutMs(),
                requireNonNullElse(update.assignor(), before.assignor()),
                "",
                ByteString.EMPTY,
                kafka);
    }

    private static SortedSet<String> subscribed(KafkaMember member, ConsumerHeartbeat request, GroupTopics topics) {
        TreeSet<String> names = new TreeSet<>(member.topicNames());
        if (!member.topicRegex().isEmpty()) {
            topics.byName().entrySet().stream()
                    .filter(topic -> !topic.getValue().discarded())
                    .map(Map.Entry::getKey)
                    .filter(request.matcher().apply(member.topicRegex()))
                    .forEach(names::add);
        }
        return names;
    }

    static GroupReply commit(
            GroupDraft draft, KafkaGroupRequest.CommitOffsets request, Sessions sessions, GroupTopics topics) {
        Group group = draft.group();
        Identity caller = request.caller();
        if (caller.epoch() >= 0 && group.isNothing()) {
            return Membership.failed(missingGroup(topics));
        } else if (caller.epoch() >= 0 || group.hasMembers()) {
            Member member = group.members().get(caller.memberId());
            if (member == null) {
                return Membership.failed(GroupError.UNKNOWN_MEMBER);

            } else if (!member.isClassic() && !request.knowsMemberEpochs()) {
                return Membership.failed(GroupError.INCONSISTENT_PROTOCOL);
            }
            if (!sessions.mayCommit(group, caller, request.offsets().keySet())) {
                return Membership.failed(
                        member.isClassic() ? GroupError.ILLEGAL_GENERATION : GroupError.STALE_MEMBER_EPOCH);
            }
        }
        return OffsetChanges.store(draft, request, topics);
    }

    static GroupReply remove(
            GroupDraft draft, KafkaGroupRequest.RemoveMembers request, GroupTopics topics, long wallMs) {
        List<GroupError> errors = new ArrayList<>();
        for (Identity member : request.members()) {
            String memberId = member.memberId().isEmpty()
                    ? requireNonNullElse(draft.group().memberOf(member.instanceId()), "")
                    : member.memberId();
            GroupError error = identify(draft.group(), memberId, member.instanceId());
            if (error == GroupError.NONE) {
                draft.remove(memberId);
            }
            errors.add(error);
        }
        if (errors.contains(GroupError.NONE)) {
            draft.assignAfterRemoval(topics, wallMs);
        }
        return new GroupReply.PerMember(errors);
    }
}
