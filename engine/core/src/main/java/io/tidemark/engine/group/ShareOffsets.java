// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.ShareStateCall;
import io.tidemark.wire.ShareStates;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of share groups: one committed offset with a {@link ShareState} for each partition. The partition's leader opens
 * the state before it delivers, which fences earlier leaders. A reset, restore or mirror commit removes the state id, which fences
 * the leader until it has opened the state again.
 */
final class ShareOffsets {
    private long lastStateId;

    /** No other coordinator of the partition has this leader epoch, so ids never repeat. */
    ShareOffsets(int leaderEpoch) {
        lastStateId = (long) leaderEpoch << Integer.SIZE;
    }

    /**
     * Decides a leader's call. An older leader gets {@code FENCED_MEMBER_EPOCH}, and one with a replaced state
     * {@code PARTITION_NOT_OWNED}. An opening call gets the group, which lacks the offset if a start offset is needed.
     */
    GroupReply change(GroupDraft draft, ShareStateCall call, GroupTopics topics, long wallMs) {
        PartitionKey key = new PartitionKey(GroupRecordCodec.fromWire(call.getTopicId()), call.getPartition());
        ShareState sent = call.getState();
        boolean opens = sent.getStateId() == 0;
        if (opens && draft.group().isShare()) {
            draft.allowSplit();
            OffsetChanges.clampToForks(draft, topics);
        }
        CommittedOffset stored = draft.group().offsets().get(key);
        ShareState state = stored == null ? null : stored.share();
        if (stored == null || state == null) {
            return opens ? create(draft, key, call, topics, wallMs) : Membership.failed(GroupError.PARTITION_NOT_OWNED);
        } else if (isOlder(sent, state)) {
            return Membership.failed(GroupError.FENCED_MEMBER_EPOCH);
        } else if (opens) {
            return open(draft, key, stored, sent);
        } else if (sent.getStateId() != state.getStateId()) {
            return Membership.failed(GroupError.PARTITION_NOT_OWNED);
        }
        // A mirror may replace its own commit until the group makes progress here.
        boolean hasMoved = call.getStartOffset() != stored.offset()
                || !sent.getRangesList().equals(state.getRangesList());
        CommittedOffset next = hasMoved ? new CommittedOffset(call.getStartOffset(), -1, "", wallMs) : stored;
        draft.emit(new GroupRecord.Offset(
                call.getGroupId(),
                key,
                next.withShare(sent.toBuilder()
                        .setPartitionCount(state.getPartitionCount())
                        .build())));
        return new GroupReply.Done();
    }

    private static boolean isOlder(ShareState sent, ShareState stored) {
        return sent.getLeaderEpoch() < stored.getLeaderEpoch()
                || (sent.getLeaderEpoch() == stored.getLeaderEpoch() && sent.getSequence() < stored.getSequence());
    }

    /** Only for a subscribed topic, so that a session which has outlived its member cannot undo a deletion. */
    private GroupReply create(
            GroupDraft draft, PartitionKey key, ShareStateCall call, GroupTopics topics, long wallMs) {
        Group group = draft.group();
        GroupTopic topic = OffsetChanges.subscribed(group, topics)
                .filter(each -> each.topicId().equals(key.topicId()))
                .findAny()
                .orElse(null);
        if (!group.isShare() || topic == null) {
            return new GroupReply.Failed(
                    GroupError.GROUP_NOT_FOUND,
                    "no member of a share group " + group.groupId() + " subscribes to the topic; join the group first");
        }
        boolean isAdded = isAdded(group, key);
        ShareState state =
                ShareState.newBuilder().setPartitionCount(topic.racks().size()).build();
        CommittedOffset first = new CommittedOffset(isAdded ? 0 : call.getStartOffset(), -1, "", wallMs)
                .withShare(ShareStates.resetIn(call.getState().getLeaderEpoch(), state));
        return isAdded || call.hasStartOffset()
                ? open(draft, key, first, call.getState())
                : new GroupReply.Described(List.of(group));
    }

    /**
     * Whether the partition may be newer than the group's reading of its topic. Its records have then arrived since, and producers
     * can write them before a member fetches (KAFKA-20742).
     */
    private static boolean isAdded(Group group, PartitionKey key) {
        return group
                .offsets()
                .subMap(new PartitionKey(key.topicId(), 0), new PartitionKey(key.topicId(), Integer.MAX_VALUE))
                .values()
                .stream()
                .map(CommittedOffset::share)
                .anyMatch(state -> state != null && state.getPartitionCount() <= key.partition());
    }

    private GroupReply open(GroupDraft draft, PartitionKey key, CommittedOffset stored, ShareState sent) {
        ShareState state = Objects.requireNonNullElse(stored.share(), ShareStates.EMPTY);
        ShareState opened = state.toBuilder()
                .setStateId(state.getStateId() == 0 ? ++lastStateId : state.getStateId())
                .setLeaderEpoch(sent.getLeaderEpoch())
                .setSequence(sent.getSequence())
                .build();
        draft.emit(new GroupRecord.Offset(draft.group().groupId(), key, stored.withShare(opened)));
        return new GroupReply.Described(List.of(draft.group()));
    }

    /**
     * Makes the group a share group if a commit has share state. A mirror also converts the consumer group that an older version
     * made of the start offsets.
     *
     * @return null unless the group is a consumer group
     */
    static GroupReply.@Nullable Failed admit(GroupDraft draft, Collection<CommittedOffset> committed) {
        Group group = draft.group();
        if (group.isShare() || committed.stream().allMatch(offset -> offset.share() == null)) {
            return null;
        }
        boolean isCopy = group.epoch() == null
                && group.pending().isEmpty()
                && Stream.concat(committed.stream(), group.offsets().values().stream())
                        .allMatch(CommittedOffset::isMirrored);
        if (!group.isNothing() && !isCopy) {
            return ShareGroups.notShare(group);
        }
        long wallMs = committed.iterator().next().commitTimestampMs();
        draft.emit(new GroupRecord.Epoch(group.groupId(), new GroupEpoch(0, wallMs, ShareAssignor.NAME, true)));
        group.offsets()
                .forEach((key, offset) ->
                        draft.emit(new GroupRecord.Offset(group.groupId(), key, offset.withShare(ShareStates.EMPTY))));
        return null;
    }

    /** What a client's commit stores in this group. In a share group it has no state id. */
    static CommittedOffset stored(Group group, CommittedOffset sent, @Nullable Integer leaderEpoch) {
        if (!group.isShare()) {
            return sent;
        }
        ShareState state = ShareStates.portable(Objects.requireNonNullElse(sent.share(), ShareStates.EMPTY));
        return sent.withShare(leaderEpoch == null ? state : ShareStates.resetIn(leaderEpoch, state));
    }

    /** The state below a fork, without its id. It still shows a later unclean election. */
    static ShareState clip(ShareState state, long fork) {
        ShareState clipped = ShareStates.clip(state, fork);
        int leaderEpoch = ShareStates.resetEpoch(state).orElse(state.getStateId() == 0 ? -1 : state.getLeaderEpoch());
        return leaderEpoch < 0 ? clipped : ShareStates.resetIn(leaderEpoch, clipped);
    }
}
