// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Converts a group with members between the classic protocol and KIP-848. Each conversion is one atomic batch. */
final class ProtocolMigration {
    private ProtocolMigration() {}

    /** A classic consumer as a member of a KIP-848 group. */
    static Member toMember(ClassicMember classic, ConsumerProtocol.Subscription subscription) {
        return new Member(
                classic.instanceId(),
                subscription.rack(),
                classic.clientId(),
                subscription.topics(),
                classic.rebalanceTimeoutMs(),
                "",
                ConsumerProtocol.TYPE,
                ClassicRecordCodec.toWire(classic).toByteString(),
                new KafkaMember(classic.clientHost(), subscription.topics(), ""));
    }

    /**
     * Makes the classic consumers members of a KIP-848 group, with their generation as epoch and their partitions, before a
     * KIP-848 member joins. If that is not possible, it changes nothing and returns the reply to that member.
     */
    static GroupReply.@Nullable Failed upgrade(
            GroupDraft draft, Identity joining, ClassicSettings settings, GroupTopics topics, long wallMs) {
        Group group = draft.group();
        ClassicGroup classic = group.classic();
        if (!classic.protocolType().equals(ConsumerProtocol.TYPE)) {
            return Membership.failed(GroupError.INCONSISTENT_PROTOCOL);
        } else if (!settings.allowsUpgrade()) {
            return refusal("the broker's group.consumer.migration.policy forbids it; change that setting");
        }
        List<GroupRecord> records = new ArrayList<>();
        SortedSet<PartitionKey> assigned = new TreeSet<>();
        for (String id : classic.members().keySet()) {
            assigned.addAll(requireNonNullElse(
                    ConsumerProtocol.plainAssignment(classic.lastAssignment(id), topics), List.<PartitionKey>of()));
        }
        for (var entry : classic.members().entrySet()) {
            String id = entry.getKey();
            ConsumerProtocol.Subscription subscription = ConsumerProtocol.subscription(entry.getValue(), topics);
            SortedSet<PartitionKey> owned = ConsumerProtocol.plainAssignment(classic.lastAssignment(id), topics);
            if (subscription == null || owned == null) {
                return refusal("member " + id + " uses a custom assignor; change to a built-in assignor");
            }
            // A cooperative leader assigns a moving partition to nobody. Its owner reads it until it has rejoined
            // without it.
            SortedSet<PartitionKey> revoking = new TreeSet<>(subscription.owned());
            revoking.removeAll(assigned);
            records.add(new ClassicRecord.Joined(group.groupId(), id, null));
            records.add(new ClassicRecord.Assignment(group.groupId(), id, null));
            records.add(new GroupRecord.Subscription(group.groupId(), id, toMember(entry.getValue(), subscription)));
            records.add(new GroupRecord.Target(group.groupId(), id, owned));
            records.add(new GroupRecord.Current(
                    group.groupId(),
                    id,
                    new CurrentAssignment(group.groupEpoch(), group.groupEpoch(), 1, owned, revoking)));
        }
        records.forEach(draft::emit);
        draft.emit(new ClassicRecord.State(group.groupId(), null));
        // The join assigns by itself, unless it takes another member's place.
        if (classic.members().containsKey(joining.memberId()) || classic.memberOf(joining.instanceId()) != null) {
            draft.assign(topics, wallMs);
        }
        return null;
    }

    private static GroupReply.Failed refusal(String cause) {
        return new GroupReply.Failed(
                GroupError.INCONSISTENT_PROTOCOL,
                "the group cannot change from the classic protocol while it has members: " + cause
                        + ", or stop all members first");
    }

    /** Whether the last KIP-848 or native member has gone, and classic ones remain. */
    static boolean needsDowngrade(Group group) {
        return !group.members().isEmpty() && group.members().values().stream().allMatch(Member::isClassic);
    }

    /** Returns to the classic protocol. A group that {@code isSettled} keeps its assignment, and any other rebalances. */
    static void downgrade(GroupDraft draft, GroupTopics topics, boolean isSettled) {
        Group group = draft.group();
        int generation = 0;
        for (var entry : group.members().entrySet()) {
            String id = entry.getKey();
            ClassicMember member = entry.getValue().asClassic();
            CurrentAssignment current = group.current(id);
            SortedSet<PartitionKey> owned = new TreeSet<>(current.assigned());
            owned.addAll(current.revoking());
            // The members' own epoch lets them commit before they rejoin.
            generation = Math.max(generation, current.memberEpoch());
            draft.remove(id);
            draft.emit(new ClassicRecord.Joined(group.groupId(), id, member));
            draft.emit(new ClassicRecord.Assignment(
                    group.groupId(), id, ConsumerProtocol.assignment(member, owned, topics)));
        }
        draft.emit(new GroupRecord.Epoch(
                group.groupId(),
                new GroupEpoch(
                        generation,
                        GroupEpoch.NOT_EMPTY,
                        draft.group().classic().selectProtocol())));
        draft.emit(new ClassicRecord.State(
                group.groupId(),
                new ClassicState(
                        isSettled ? ClassicState.Phase.STABLE : ClassicState.Phase.PREPARING,
                        ConsumerProtocol.TYPE,
                        group.members().firstKey())));
    }
}
