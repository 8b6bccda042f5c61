// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The members of share groups (KIP-932). They use the records and sessions of consumer groups, but move to their target at once,
 * because several members may read one partition.
 */
final class ShareGroups {
    private static final Member NEW = new Member("", "", "", Collections.emptySortedSet(), 0, "", "", ByteString.EMPTY);

    private final GroupWrites writes;
    private final Sessions sessions;
    private final ShareOffsets offsets;

    ShareGroups(GroupWrites writes, Sessions sessions, int leaderEpoch) {
        this.writes = writes;
        this.sessions = sessions;
        this.offsets = new ShareOffsets(leaderEpoch);
    }

    /** The requests of share groups, and those of other protocols that a share group must refuse. */
    boolean handles(GroupRequest request) {
        if (request instanceof KafkaGroupRequest.ShareHeartbeat || request instanceof GroupRequest.ShareStateChange) {
            return true;
        }
        return (request instanceof KafkaGroupRequest
                        || request instanceof GroupRequest.Heartbeat
                        || request instanceof GroupRequest.CommitInTransaction
                        || (request instanceof GroupRequest.Commit commit
                                && !commit.memberId().isEmpty())
                        || (request instanceof GroupRequest.DeleteOffsets delete && delete.refusesShareGroup()))
                && writes.decided().group(request.groupId()).isShare();
    }

    /** {@code carryOut} writes a draft, or returns the error for the limit that it exceeds. */
    void onRequest(
            long token,
            GroupRequest request,
            GroupTopics topics,
            GroupTime time,
            Function<GroupDraft, GroupError> carryOut,
            Consumer<GroupEffect> out) {
        GroupDraft draft = writes.draft(request.groupId());
        GroupReply reply;
        if (request instanceof KafkaGroupRequest.ShareHeartbeat heartbeat) {
            reply = heartbeat(draft, heartbeat, topics, time.wallMs());
        } else if (request instanceof GroupRequest.ShareStateChange change) {
            reply = offsets.change(draft, change.call(), topics, time.wallMs());
        } else {
            reply = refusal(request);
        }
        GroupError error = reply instanceof GroupReply.Failed ? GroupError.NONE : carryOut.apply(draft);
        GroupEffect.Answer answer =
                new GroupEffect.Answer(token, error == GroupError.NONE ? reply : Membership.failed(error));
        if (request instanceof KafkaGroupRequest.ShareHeartbeat heartbeat) {
            if (answer.reply() instanceof GroupReply.Reconciled && heartbeat.memberEpoch() >= 0) {
                sessions.heard(draft.group(), heartbeat.memberId(), time.nowMs());
            }
            writes.answerHeartbeat(request.groupId(), answer, out);
        } else {
            writes.answer(answer, out);
        }
    }

    private static GroupReply refusal(GroupRequest request) {
        GroupError error = GroupError.GROUP_NOT_FOUND;
        if (request instanceof KafkaGroupRequest.Join || request instanceof GroupRequest.Heartbeat) {
            error = GroupError.INCONSISTENT_PROTOCOL;
        } else if (request instanceof KafkaGroupRequest.Sync
                || request instanceof KafkaGroupRequest.ClassicHeartbeat
                || request instanceof KafkaGroupRequest.RemoveMembers) {
            error = GroupError.UNKNOWN_MEMBER;
        }
        return new GroupReply.Failed(
                error, "group " + request.groupId() + " is a share group; use a share consumer or another group id");
    }

    static GroupReply.Failed notShare(Group group) {
        return new GroupReply.Failed(
                GroupError.GROUP_NOT_FOUND,
                "group " + group.groupId() + " is not a share group; delete it or use another group id");
    }

    private static GroupReply heartbeat(
            GroupDraft draft, KafkaGroupRequest.ShareHeartbeat request, GroupTopics topics, long wallMs) {
        GroupReply.Failed refusal = check(draft.group(), request);
        String memberId = request.memberId();
        if (refusal != null) {
            return refusal;
        } else if (request.memberEpoch() < 0) {
            Membership.remove(draft, memberId, topics, wallMs);
            return new GroupReply.Reconciled(request.memberEpoch(), null);
        }
        Member before = draft.group().members().get(memberId);
        Member member = updated(before == null ? NEW : before, request.update());
        if (draft.group().isNothing()) {
            draft.emit(new GroupRecord.Epoch(request.groupId(), new GroupEpoch(0, wallMs, ShareAssignor.NAME, true)));
        }
        if (!member.equals(before)) {
            draft.subscribe(memberId, member);
        }
        if (before == null || !member.topics().equals(before.topics())) {
            draft.assign(topics, wallMs);
        }
        CurrentAssignment current = draft.group().current(memberId);
        SortedSet<PartitionKey> target = draft.group().target(memberId);
        int epoch = draft.group().groupEpoch();
        boolean hasChanged = !target.equals(current.assigned());
        if (hasChanged || current.memberEpoch() != epoch) {
            draft.current(
                    memberId,
                    new CurrentAssignment(
                            epoch, current.memberEpoch(), current.version() + 1, target, new TreeSet<>()));
        }
        // After a lost response, a client sends its subscription again or still has its previous epoch.
        boolean needsAssignment =
                hasChanged || request.update().topicNames() != null || request.memberEpoch() != current.memberEpoch();
        return new GroupReply.Reconciled(epoch, needsAssignment ? target : null);
    }

    /** A member of a group that is gone, as after a failover, gets the error that makes it join again. */
    private static GroupReply.@Nullable Failed check(Group group, KafkaGroupRequest.ShareHeartbeat request) {
        if (!group.isShare() && !group.isNothing()) {
            return notShare(group);
        } else if (group.members().containsKey(request.memberId())) {
            boolean isCurrent = request.memberEpoch() <= 0
                    || group.current(request.memberId()).accepts(request.memberEpoch());
            return isCurrent ? null : Membership.failed(GroupError.FENCED_MEMBER_EPOCH);
        } else if (request.memberEpoch() != 0) {
            return Membership.failed(GroupError.UNKNOWN_MEMBER);
        }
        return group.members().size() < request.maxMembers()
                ? null
                : new GroupReply.Failed(
                        GroupError.GROUP_MAX_SIZE_REACHED,
                        "the share group already has " + request.maxMembers() + " members; see group.share.max.size");
    }

    private static Member updated(Member before, KafkaGroupRequest.MemberUpdate update) {
        SortedSet<String> topics = Objects.requireNonNullElse(update.topicNames(), before.topics());
        return new Member(
                "",
                Objects.requireNonNullElse(update.rack(), before.rack()),
                update.clientId(),
                topics,
                0,
                "",
                "",
                ByteString.EMPTY,
                new KafkaMember(update.clientHost(), topics, ""));
    }
}
