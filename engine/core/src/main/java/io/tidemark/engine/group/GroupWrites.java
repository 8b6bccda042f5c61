// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.GroupEffect.Answer;
import io.tidemark.engine.group.GroupEffect.Append;
import io.tidemark.engine.group.GroupReply.Failed;
import io.tidemark.engine.memory.Account;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The decided state, the committed state, and the responses that wait for a commit. One batch is in flight at a time.
 * Otherwise a second batch could be written after the first was rejected, and depend on state that was never committed.
 * Changes decided in the meantime go into the next batch.
 */
final class GroupWrites {
    private final int maxBatchBytes;
    private final GroupBudget budget;
    private final GroupOwners owners;
    private final Deque<Step> waiting = new ArrayDeque<>();
    /** The caller and the size of each step that is not committed, oldest first. */
    private final Deque<Map.Entry<String, Long>> uncommitted = new ArrayDeque<>();

    private @Nullable Step underWay;
    private Groups committed = Groups.NONE;
    private Groups decided = Groups.NONE;
    private GroupUsage usage = GroupUsage.NONE;
    private int refusals;

    /** Records that commit atomically, the state once they are committed, and the callers to notify then. */
    private record Step(List<GroupRecord> records, int sizeBytes, long heapBytes, Groups after, List<Answer> answers) {}

    GroupWrites(int maxBatchBytes, GroupBudget budget) {
        this.budget = budget;
        this.owners = new GroupOwners(budget);
        this.maxBatchBytes = maxBatchBytes;
    }

    Groups committed() {
        return committed;
    }

    Groups decided() {
        return decided;
    }

    /** Begins with what was read. */
    void restart(Groups read) {
        owners.restart(read);
        waiting.clear();
        underWay = null;
        committed = read;
        decided = read;
        addUsage(GroupSizes.of(read).minus(usage));
        releaseUncommitted(Long.MAX_VALUE);
    }

    private void addUsage(GroupUsage growth) {
        usage = usage.plus(growth);
        budget.add(growth);
    }

    /** Releases the oldest steps, which have this size together. */
    private void releaseUncommitted(long bytes) {
        for (long left = bytes; left > 0 && !uncommitted.isEmpty(); ) {
            Map.Entry<String, Long> step = uncommitted.remove();
            budget.addUncommitted(step.getKey(), -step.getValue());
            left -= step.getValue();
        }
    }

    /** Starts a change to the newest state of a group. */
    GroupDraft draft(String groupId) {
        return new GroupDraft(decided.group(groupId), draft -> checkSize(draft) == GroupError.NONE);
    }

    /** Why a draft cannot be written now, or {@code NONE}. A stalled partition does not block those without a backlog. */
    GroupError check(GroupDraft draft) {
        return !waiting.isEmpty() && budget.isBacklogged() ? GroupError.COORDINATOR_NOT_AVAILABLE : checkSize(draft);
    }

    private GroupError checkSize(GroupDraft draft) {
        LongStream sizes = draft.records().stream().mapToLong(GroupRecordCodec::sizeBytes);
        boolean fitsBatch = (draft.maySplit() ? sizes.max().orElse(0) : sizes.sum()) <= maxBatchBytes;
        String user = owners.userOf(draft);
        boolean fitsMemory = budget.allows(user, draft.growth(), Account::capacity)
                || (draft.isPendingUpdate() && budget.allowsPending(user, draft.growth()));
        if (fitsBatch && fitsMemory) {
            return GroupError.NONE;
        }
        refusals++;
        if (!fitsBatch) {
            return GroupError.INVALID_REQUEST;
        }
        // Pending offsets leave when their transactions end, and other budgets return the common pool, so a retry can
        // succeed.
        return draft.isPendingUpdate() || budget.allows(user, draft.growth(), Account::ceiling)
                ? GroupError.COORDINATOR_NOT_AVAILABLE
                : GroupError.STATE_LIMIT_REACHED;
    }

    /** The number of drafts that were too large since the last call. */
    int takeRefusals() {
        int count = refusals;
        refusals = 0;
        return count;
    }

    /** Applies a draft. Its records are committed together, unless it allows a split and exceeds a batch. */
    void decide(GroupDraft draft) {
        addUsage(draft.growth());
        owners.onDecided(draft);
        String groupId = draft.group().groupId();
        // The user is removed first and written last, so that no prefix of the log has a user without its group.
        if (draft.group().isNothing() && decided.users().containsKey(groupId)) {
            enqueueUser(draft.group(), null);
        }
        List<GroupRecord> records = new ArrayList<>();
        int sizeBytes = 0;
        for (GroupRecord record : draft.records()) {
            int recordBytes = GroupRecordCodec.sizeBytes(record);
            if (draft.maySplit() && sizeBytes + recordBytes > maxBatchBytes) {
                enqueue(draft.group(), records, sizeBytes);
                records = new ArrayList<>();
                sizeBytes = 0;
            }
            records.add(record);
            sizeBytes += recordBytes;
        }
        enqueue(draft.group(), records, sizeBytes);
        String user = owners.userToStore(groupId);
        if (user != null && !records.isEmpty() && !decided.users().containsKey(groupId)) {
            enqueueUser(draft.group(), user);
        }
    }

    private void enqueueUser(Group group, @Nullable String user) {
        GroupRecord record = new GroupRecord.User(group.groupId(), user);
        enqueue(group, List.of(record), GroupRecordCodec.sizeBytes(record));
    }

    private void enqueue(Group group, List<GroupRecord> records, int sizeBytes) {
        if (records.isEmpty()) {
            return;
        }
        long heapBytes = sizeBytes;
        for (GroupRecord record : records) {
            decided = decided.with(record);
            heapBytes += GroupSizes.entry(group, record).totalBytes();
        }
        uncommitted.add(Map.entry(budget.caller(), heapBytes));
        budget.addUncommitted(budget.caller(), heapBytes);
        waiting.add(new Step(records, sizeBytes, heapBytes, decided, new ArrayList<>()));
    }

    /** An answer that rests on all that is decided: given once that is committed. */
    void answer(Answer answer, Consumer<GroupEffect> out) {
        Step last = waiting.isEmpty() ? underWay : waiting.getLast();
        if (last == null) {
            out.accept(answer);
        } else {
            last.answers.add(answer);
        }
    }

    /** A heartbeat waits only for changes to its group's members, so that a stalled commit does not end their sessions. */
    void answerHeartbeat(String groupId, Answer answer, Consumer<GroupEffect> out) {
        if (decided.group(groupId).sharesMembersWith(committed.group(groupId))) {
            out.accept(answer);
        } else {
            answer(answer, out);
        }
    }

    /** Sends the pending writes, unless a batch is in flight. */
    void flush(Consumer<GroupEffect> out) {
        if (underWay != null || waiting.isEmpty()) {
            return;
        }
        Step first = waiting.removeFirst();
        List<GroupRecord> records = new ArrayList<>(first.records);
        List<Answer> answers = new ArrayList<>(first.answers);
        int sizeBytes = first.sizeBytes;
        long heapBytes = first.heapBytes;
        Groups after = first.after;
        while (!waiting.isEmpty() && sizeBytes + waiting.getFirst().sizeBytes <= maxBatchBytes) {
            Step next = waiting.removeFirst();
            records.addAll(next.records);
            answers.addAll(next.answers);
            sizeBytes += next.sizeBytes;
            heapBytes += next.heapBytes;
            after = next.after;
        }
        underWay = new Step(records, sizeBytes, heapBytes, after, answers);
        out.accept(new Append(records));
    }

    /** The groups of which the batch in flight changes more than offsets. */
    Set<String> groupsWithMemberChangesInFlight() {
        return underWay == null
                ? Collections.emptySortedSet()
                : underWay.records.stream()
                        .filter(record -> !(record instanceof GroupRecord.Offset
                                || record instanceof GroupRecord.User
                                || record instanceof GroupRecord.Pending
                                || record instanceof GroupRecord.Marker))
                        .map(GroupRecord::groupId)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Called when the in-flight batch is committed. */
    void onAppended(Consumer<GroupEffect> out) {
        Step done = underWay;
        if (done == null) {
            throw new IllegalStateException("no group write is in flight");
        }
        underWay = null;
        committed = done.after;
        releaseUncommitted(done.heapBytes);
        done.answers.forEach(out);
    }

    /** Fails all pending requests. The in-flight batch may still be committed; the queued writes never will be. */
    void failAll(GroupError underWayError, GroupError waitingError, Consumer<GroupEffect> out) {
        if (underWay != null) {
            underWay.answers.forEach(answer -> out.accept(new Answer(answer.token(), new Failed(underWayError, ""))));
        }
        for (Step step : waiting) {
            step.answers.forEach(answer -> out.accept(new Answer(answer.token(), new Failed(waitingError, ""))));
        }
        restart(Groups.NONE);
    }
}
