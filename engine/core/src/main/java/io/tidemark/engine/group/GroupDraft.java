// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.Assignor.Subscriber;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A group while it is being changed, and the records that change it. */
final class GroupDraft {
    private final List<GroupRecord> records = new ArrayList<>();
    private final Predicate<GroupDraft> fits;
    private Group group;
    private GroupUsage growth = GroupUsage.NONE;
    private boolean maySplit;
    private boolean isExempt;
    private boolean isPendingUpdate;

    GroupDraft(Group group, Predicate<GroupDraft> fits) {
        this.group = group;
        this.fits = fits;
    }

    GroupUsage growth() {
        return growth;
    }

    /** Declares that every prefix of the records leaves a valid group, so they need not share a batch. */
    void allowSplit() {
        maySplit = true;
    }

    boolean maySplit() {
        return maySplit;
    }

    /** Declares that the change must not be refused for memory. */
    void exemptFromLimits() {
        isExempt = true;
    }

    boolean isExempt() {
        return isExempt;
    }

    /** Declares that the change only adds pending offsets, which will replace committed ones of at least their size. */
    void markAsPendingUpdate() {
        isPendingUpdate = true;
    }

    boolean isPendingUpdate() {
        return isPendingUpdate;
    }

    Group group() {
        return group;
    }

    List<GroupRecord> records() {
        return records;
    }

    void emit(GroupRecord record) {
        records.add(record);
        Group before = group;
        group = group.with(record);
        growth = growth.plus(GroupSizes.growth(before, group, record));
    }

    void subscribe(String memberId, Member member) {
        emit(new GroupRecord.Subscription(group.groupId(), memberId, member));
    }

    void current(String memberId, CurrentAssignment current) {
        emit(new GroupRecord.Current(group.groupId(), memberId, current));
    }

    /** Takes a member out; {@link #assign} must follow unless another takes its place. */
    void remove(String memberId) {
        emit(new GroupRecord.Subscription(group.groupId(), memberId, null));
        if (group.targets().containsKey(memberId)) {
            emit(new GroupRecord.Target(group.groupId(), memberId, null));
        }
        if (group.currents().containsKey(memberId)) {
            emit(new GroupRecord.Current(group.groupId(), memberId, null));
        }
    }

    /** Moves a member one step nearer to its target; false when there is no step. */
    boolean reconcile(String memberId, long appliedVersion) {
        CurrentAssignment before = group.current(memberId);
        CurrentAssignment next = Reconciliation.next(group, memberId, appliedVersion);
        if (next.equals(before)) {
            return false;
        }
        current(memberId, next);
        return true;
    }

    /** After a membership change, starts a new epoch with a new assignment, or records that the group is empty. */
    void assign(GroupTopics topics, long wallMs) {
        if (group.members().isEmpty()) {
            emit(new GroupRecord.Epoch(
                    group.groupId(),
                    new GroupEpoch(group.groupEpoch() + 1, wallMs, group.assignor(), group.isShare())));
            return;
        }
        Assignor assignor = Assignors.chosenBy(group);
        emit(new GroupRecord.Epoch(
                group.groupId(),
                new GroupEpoch(group.groupEpoch() + 1, GroupEpoch.NOT_EMPTY, assignor.name(), group.isShare())));
        emitTargets(assignor.assign(subscribers(), topics));
    }

    /** A removal must succeed. If the new assignment exceeds a limit, it is left to {@link #reassignIfStale}. */
    void assignAfterRemoval(GroupTopics topics, long wallMs) {
        Group removed = group;
        GroupUsage freed = growth;
        int count = records.size();
        assign(topics, wallMs);
        if (group.hasMembers() && !fits.test(this)) {
            group = removed;
            growth = freed;
            records.subList(count, records.size()).clear();
        }
    }

    /** Reassigns after a topic metadata change. The group epoch is bumped only if a member's target assignment changes. */
    void reassignIfStale(GroupTopics topics, long wallMs) {
        if (!group.members().isEmpty()) {
            SortedMap<String, SortedSet<PartitionKey>> targets =
                    Assignors.chosenBy(group).assign(subscribers(), topics);
            boolean isStale = targets.entrySet().stream()
                    .anyMatch(target -> !target.getValue().equals(group.target(target.getKey())));
            if (isStale) {
                assign(topics, wallMs);
            }
        }
    }

    private SortedMap<String, Subscriber> subscribers() {
        SortedMap<String, Subscriber> subscribers = new TreeMap<>();
        group.members()
                .forEach((memberId, member) -> subscribers.put(
                        memberId,
                        new Subscriber(
                                member.isStatic() ? member.instanceId() : memberId,
                                member.rack(),
                                member.topics(),
                                group.target(memberId))));
        return subscribers;
    }

    private void emitTargets(SortedMap<String, SortedSet<PartitionKey>> targets) {
        targets.forEach((memberId, target) -> {
            if (!target.equals(group.target(memberId))) {
                emit(new GroupRecord.Target(group.groupId(), memberId, target));
            }
        });
    }
}
