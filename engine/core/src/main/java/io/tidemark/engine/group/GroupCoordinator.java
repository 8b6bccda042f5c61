// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.GroupEffect.Announce;
import io.tidemark.engine.group.GroupEffect.Answer;
import io.tidemark.engine.group.GroupEffect.Confirm;
import io.tidemark.engine.group.GroupEffect.Load;
import io.tidemark.engine.group.GroupReply.Described;
import io.tidemark.engine.group.GroupReply.Failed;
import io.tidemark.engine.group.GroupRequest.Heartbeat;
import io.tidemark.engine.group.WaitingHeartbeats.Waiting;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the groups of one partition of the offsets topic for as long as this broker leads it without interruption. A
 * request is decided on the newest state, and answered once its records are committed. Reads are answered from the committed
 * state, after the partition has confirmed the leadership (guard G47). While the partition accepts no writes, the coordinator
 * is read-only: it serves reads and the heartbeats that change nothing.
 */
public final class GroupCoordinator {
    private static final long EXPIRY_CHECK_MS = 60_000;

    private final int firstLeaderEpoch;
    private final GroupSettings settings;
    private final Membership membership;
    private final GroupWrites writes;
    private final Sessions sessions;
    private final CommitOrder commits;
    private final GroupBudget budget;
    private final ClassicGroups classic;
    private final KafkaConsumers kafkaConsumers;
    private final MixedGroups mixed;
    private final ShareGroups shares;
    private final OffsetExpiry expiry;
    /** KIP-848 members whose regex has been matched against the current topics. */
    private final Set<Sessions.MemberKey> matched = new TreeSet<>();

    private final MovedGroups moved = new MovedGroups();
    private final WaitingHeartbeats waiting = new WaitingHeartbeats();
    private final SortedMap<Long, GroupRequest> questions = new TreeMap<>();
    private GroupTopics topics;
    private int leaderEpoch;
    private boolean isLoaded;
    private boolean isWritable;
    /** The groups whose members a failed append may still change. */
    private Set<String> inDoubt = Collections.emptySortedSet();

    private boolean hasDeferredAssignments;
    private long nextExpiryMs = Long.MIN_VALUE;

    /** A coordinator that shares a budget with the others on its thread. It must be loaded first. */
    public GroupCoordinator(int leaderEpoch, GroupSettings settings, GroupTopics topics, GroupBudget budget) {
        this.firstLeaderEpoch = leaderEpoch;
        this.leaderEpoch = leaderEpoch;
        this.settings = settings;
        this.topics = topics;
        this.membership = new Membership(settings.maxMembers());
        this.writes = new GroupWrites(settings.maxBatchBytes(), budget);
        this.budget = budget;
        this.commits = new CommitOrder(budget);
        this.classic = new ClassicGroups(settings, writes, budget);
        this.kafkaConsumers = new KafkaConsumers(membership);
        this.mixed = new MixedGroups(settings, membership);
        this.sessions = new Sessions(settings.sessionTimeoutMs());
        this.shares = new ShareGroups(writes, sessions, leaderEpoch);
        this.expiry = new OffsetExpiry(writes, budget, settings.offsetsRetentionMs());
    }

    /** The state was read: all of it committed, and nothing else. */
    public void onLoaded(Groups read, GroupTime time, Consumer<GroupEffect> out) {
        out.accept(new Announce(
                isLoaded ? "accepting changes" : "loaded " + read.byId().size() + " groups"));
        onReadable(read);
        isWritable = true;
        sessions.restart(read, time.nowMs());
        classic.restart(read, time.nowMs());
        onTopics(topics, time, out);
    }

    /** The committed state was read, but the partition accepts no writes. The coordinator is read-only until it is loaded. */
    public void onReadable(Groups read) {
        writes.restart(read);
        inDoubt = Collections.emptySortedSet();
        isLoaded = true;
    }

    /** The leader epoch rose, and no other broker led in between. */
    public void onLeaderEpoch(int next) {
        leaderEpoch = next;
    }

    /** Takes the session timeout of each group from a function. A change applies from the next heartbeat. */
    public GroupCoordinator withSessionTimeouts(ToIntFunction<Group> timeoutMs) {
        sessions.useTimeouts(timeoutMs);
        return this;
    }

    /** Whether an offset outlives the retention time while records after it may be unread. */
    public GroupCoordinator keepingUnreadOffsets(boolean keeps) {
        expiry.keepUnread(keeps);
        return this;
    }

    /** There is something else to read. */
    public void onTopics(GroupTopics changed, GroupTime time, Consumer<GroupEffect> out) {
        topics = changed;
        matched.clear();
        hasDeferredAssignments = false;
        if (isWritable) {
            moved.onTopics(writes.decided(), topics, time.nowMs());
            for (Group group : new ArrayList<>(writes.decided().byId().values())) {
                GroupDraft draft = writes.draft(group.groupId());
                draft.reassignIfStale(topics, time.wallMs());
                hasDeferredAssignments |= carryOut(draft, time, out) != GroupError.NONE;
                storeClamped(group.groupId(), time, out);
            }
            writes.flush(out);
        }
    }

    /** The clamp must be stored, because a later switchover replaces the forks. */
    private void storeClamped(String groupId, GroupTime time, Consumer<GroupEffect> out) {
        GroupDraft draft = writes.draft(groupId);
        draft.allowSplit();
        OffsetChanges.clampToForks(draft, topics);
        carryOut(draft, time, out);
    }

    /** Readers see the clamp before it is stored. It follows from committed metadata, so it is never taken back. */
    private Group clamped(Group group) {
        GroupDraft view = new GroupDraft(group, any -> true);
        OffsetChanges.clampToForks(view, topics);
        return view.group();
    }

    /** A client asks something; answered by {@link Answer} with the token, once. */
    public void onRequest(long token, GroupRequest request, GroupTime time, Consumer<GroupEffect> out) {
        classic.dropStaleIds(request.groupId());
        if (!isLoaded) {
            fail(token, GroupError.COORDINATOR_LOADING, out);
        } else if (request instanceof GroupRequest.Describe || request instanceof GroupRequest.DescribeAll) {
            questions.put(token, request);
            out.accept(new Confirm(token));
        } else if (!isWritable && (!isHeartbeat(request) || inDoubt.contains(request.groupId()))) {
            fail(token, GroupError.COORDINATOR_NOT_AVAILABLE, out);
        } else if (moved.refuses(request, writes.decided().group(request.groupId()), topics, time.nowMs())) {
            fail(token, GroupError.NOT_COORDINATOR, out);
        } else if (shares.handles(request)) {
            shares.onRequest(token, request, topics, time, draft -> carryOut(draft, time, out), out);
        } else if (request instanceof Heartbeat heartbeat) {
            onHeartbeat(token, heartbeat, time, out);
        } else if (request instanceof KafkaGroupRequest.ConsumerHeartbeat heartbeat) {
            onKafkaHeartbeat(token, heartbeat, time, out);
        } else if (MixedGroups.handles(writes.decided().group(request.groupId()), request)) {
            onMixed(token, request, time, out);
        } else if (classic.handles(request)) {
            classic.onRequest(token, request, topics, time, out);
        } else {
            onChange(token, request, time, out);
        }
        writes.flush(out);
    }

    private static boolean isHeartbeat(GroupRequest request) {
        return request instanceof Heartbeat
                || request instanceof KafkaGroupRequest.ConsumerHeartbeat
                || request instanceof KafkaGroupRequest.ShareHeartbeat
                || request instanceof KafkaGroupRequest.ClassicHeartbeat;
    }

    private void onHeartbeat(long token, Heartbeat request, GroupTime time, Consumer<GroupEffect> out) {
        GroupDraft draft = writes.draft(request.groupId());
        GroupReply reply = membership.heartbeat(draft, request, topics, time.wallMs());
        Waiting earlier = waiting.remove(request.groupId(), request.memberId());
        GroupError refusal = carryOut(draft, time, out);
        GroupReply told = refusal == GroupError.NONE ? reply : Membership.failed(refusal);
        if (earlier != null) {
            writes.answer(new Answer(earlier.token(), told), out);
        }
        if (!(told instanceof GroupReply.Assigned assigned)) {
            writes.answer(new Answer(token, told), out);
            return;
        }
        sessions.heard(draft.group(), request.memberId(), time.nowMs());
        int waitMs = Math.min(request.waitMs(), settings.heartbeatIntervalMs());
        if (WaitingHeartbeats.isNews(request, assigned) || waitMs <= 0) {
            writes.answerHeartbeat(request.groupId(), new Answer(token, assigned), out);
        } else {
            waiting.add(new Waiting(token, request, time.nowMs() + waitMs));
        }
    }

    /** Never waits for a change: a Kafka client's commits queue behind its heartbeat on the same connection. */
    private void onKafkaHeartbeat(
            long token, KafkaGroupRequest.ConsumerHeartbeat request, GroupTime time, Consumer<GroupEffect> out) {
        GroupDraft draft = writes.draft(request.groupId());
        Sessions.MemberKey member =
                new Sessions.MemberKey(request.groupId(), request.caller().memberId());
        boolean upgrades = request.caller().epoch() == 0
                && !draft.group().classic().members().isEmpty();
        Failed barred = upgrades
                ? ProtocolMigration.upgrade(draft, request.caller(), settings.classic(), topics, time.wallMs())
                : null;
        GroupReply reply = barred != null
                ? barred
                : kafkaConsumers.heartbeat(draft, request, topics, matched.contains(member), time.wallMs());
        GroupError refusal = reply instanceof Failed ? GroupError.NONE : carryOut(draft, time, out);
        if (refusal == GroupError.NONE
                && reply instanceof GroupReply.Reconciled
                && request.caller().epoch() >= 0) {
            sessions.heard(draft.group(), member.memberId(), time.nowMs());
            matched.add(member);
            if (upgrades) {
                classic.handOver(request.groupId(), out);
                draft.group().members().keySet().forEach(id -> sessions.heard(draft.group(), id, time.nowMs()));
            }
        }
        writes.answerHeartbeat(
                request.groupId(),
                new Answer(token, refusal == GroupError.NONE ? reply : Membership.failed(refusal)),
                out);
    }

    private void onMixed(long token, GroupRequest request, GroupTime time, Consumer<GroupEffect> out) {
        GroupDraft draft = writes.draft(request.groupId());
        GroupReply decided = mixed.decide(draft, request, topics, time.wallMs());
        GroupError refusal = decided instanceof Failed ? GroupError.NONE : carryOut(draft, time, out);
        GroupReply reply = refusal == GroupError.NONE ? decided : Membership.failed(refusal);
        MixedGroups.renew(sessions, writes.decided().group(request.groupId()), request, reply, time.nowMs());
        writes.answerHeartbeat(request.groupId(), new Answer(token, reply), out);
    }

    private void onChange(long token, GroupRequest request, GroupTime time, Consumer<GroupEffect> out) {
        GroupDraft draft = writes.draft(request.groupId());
        GroupReply reply = decide(draft, request, time.wallMs());
        GroupError refusal = carryOut(draft, time, out);
        if (refusal == GroupError.NONE) {
            if (request instanceof GroupRequest.Commit commit
                    && !commit.replacesUpTo().isEmpty()) {
                // A mirror's commit can arrive after the promotion.
                storeClamped(request.groupId(), time, out);
            }
            writes.answer(new Answer(token, reply), out);
        } else {
            fail(token, refusal, out);
        }
    }

    private GroupReply decide(GroupDraft draft, GroupRequest request, long wallMs) {
        if (request instanceof GroupRequest.Leave leave) {
            return membership.leave(draft, leave, topics, wallMs);
        } else if (request instanceof GroupRequest.Commit commit) {
            return commits.commit(draft, commit, topics, firstLeaderEpoch, leaderEpoch);
        } else if (request instanceof GroupRequest.CommitInTransaction commit) {
            return TransactionalOffsets.add(draft, commit, writes.decided(), sessions, topics, wallMs);
        } else if (request instanceof GroupRequest.EndTransaction marker) {
            return TransactionalOffsets.end(draft, marker, writes.decided(), budget);
        } else if (request instanceof GroupRequest.DeleteOffsets delete) {
            return OffsetChanges.delete(draft, delete, topics);
        } else if (request instanceof GroupRequest.Delete) {
            return OffsetChanges.deleteGroup(draft);
        } else if (request instanceof KafkaGroupRequest.CommitOffsets commit) {
            return KafkaConsumers.commit(draft, commit, sessions, topics);
        } else if (request instanceof KafkaGroupRequest.RemoveMembers remove) {
            return KafkaConsumers.remove(draft, remove, topics, wallMs);
        }
        throw new IllegalArgumentException("not a change: " + request);
    }

    /** Writes the draft and notifies waiting members, or returns the error for the limit that it exceeds. */
    private GroupError carryOut(GroupDraft draft, GroupTime time, Consumer<GroupEffect> out) {
        if (draft.records().isEmpty()) {
            return GroupError.NONE;
        }
        if (!isWritable) {
            return GroupError.COORDINATOR_NOT_AVAILABLE;
        }
        List<Waiting> told = waiting.reconcile(draft);
        GroupError refusal = draft.isExempt() ? GroupError.NONE : writes.check(draft);
        if (refusal != GroupError.NONE) {
            return refusal;
        }
        writes.decide(draft);
        for (Waiting each : told) {
            waiting.remove(each.request().groupId(), each.request().memberId());
            writes.answer(new Answer(each.token(), each.replyIn(draft.group())), out);
        }
        Group group = draft.group();
        draft.records().forEach(record -> {
            if (record instanceof GroupRecord.Current current) {
                sessions.follow(group, current.memberId(), time.nowMs());
            } else if (record instanceof GroupRecord.Subscription member) {
                sessions.follow(group, member.memberId(), time.nowMs());
                if (member.value() == null) {
                    Sessions.MemberKey gone = new Sessions.MemberKey(group.groupId(), member.memberId());
                    matched.remove(gone);
                    commits.forget(gone);
                }
            }
        });
        if (settings.classic().allowsDowngrade() && ProtocolMigration.needsDowngrade(group)) {
            boolean isJoin = draft.records().stream()
                    .anyMatch(record -> record instanceof GroupRecord.Subscription it && it.value() != null);
            GroupDraft back = writes.draft(group.groupId());
            ProtocolMigration.downgrade(back, topics, isJoin && group.phase() == Group.Phase.STABLE);
            // If this exceeds a limit, the members continue as they are.
            if (carryOut(back, time, out) == GroupError.NONE) {
                classic.adopt(back.group(), time.nowMs());
            }
        }
        return GroupError.NONE;
    }

    /** What was appended last is committed. */
    public void onAppended(Consumer<GroupEffect> out) {
        writes.onAppended(out);
        writes.flush(out);
    }

    /** The last append failed, but may still be committed. Falls back to the committed state until the log has decided. */
    public void onAppendFailed(String reason, Consumer<GroupEffect> out) {
        inDoubt = writes.groupsWithMemberChangesInFlight();
        becomeReadOnly(reason, GroupError.REQUEST_TIMED_OUT, out);
    }

    /** Like {@link #onAppendFailed}, when it is certain that nothing was written. */
    public void onAppendRefused(String reason, Consumer<GroupEffect> out) {
        becomeReadOnly(reason, GroupError.COORDINATOR_NOT_AVAILABLE, out);
    }

    private void becomeReadOnly(String reason, GroupError inFlight, Consumer<GroupEffect> out) {
        out.accept(new Announce("read-only until the partition accepts writes: " + reason));
        Groups committed = writes.committed();
        stopWriting(inFlight, GroupError.COORDINATOR_NOT_AVAILABLE, out);
        writes.restart(committed);
        out.accept(new Load());
    }

    /** The broker does not lead the partition in this epoch any more. Nothing may follow. */
    public void onResigned(Consumer<GroupEffect> out) {
        isLoaded = false;
        stopWriting(GroupError.NOT_COORDINATOR, GroupError.NOT_COORDINATOR, out);
        questions.keySet().forEach(token -> fail(token, GroupError.NOT_COORDINATOR, out));
        questions.clear();
    }

    private void stopWriting(GroupError underWay, GroupError others, Consumer<GroupEffect> out) {
        isWritable = false;
        writes.failAll(underWay, others, out);
        waiting.takeAll().forEach(each -> fail(each.token(), others, out));
        classic.stop().forEach(token -> fail(token, others, out));
        sessions.clear();
    }

    /** Whether the broker led the partition after the question came. */
    public void onConfirmed(long token, boolean isLeader, Consumer<GroupEffect> out) {
        GroupRequest question = questions.remove(token);
        if (question == null) {
            return; // Answered when the coordinator stopped.
        }
        if (isLeader) {
            out.accept(new Answer(token, answerTo(question)));
        } else {
            fail(token, GroupError.COORDINATOR_NOT_AVAILABLE, out);
        }
    }

    private GroupReply answerTo(GroupRequest question) {
        Groups groups = writes.committed();
        if (question instanceof GroupRequest.DescribeAll) {
            return new Described(
                    groups.byId().values().stream().map(this::clamped).toList());
        }
        Group group = groups.byId().get(question.groupId());
        return group == null ? Membership.failed(GroupError.GROUP_NOT_FOUND) : new Described(List.of(clamped(group)));
    }

    /** Time has passed. */
    public void onTick(GroupTime time, Consumer<GroupEffect> out) {
        for (Waiting due : waiting.due(time.nowMs())) {
            Waiting removed =
                    waiting.remove(due.request().groupId(), due.request().memberId());
            if (removed != null) {
                Group group = writes.decided().group(due.request().groupId());
                writes.answerHeartbeat(group.groupId(), new Answer(due.token(), due.replyIn(group)), out);
            }
        }
        if (!isWritable) {
            return;
        }
        for (Group group : moved.takeDue(writes.decided(), topics, time.nowMs())) {
            out.accept(new Announce("removes the members of group " + group.groupId() + ": its topics have moved"));
            sessions.end(group);
            classic.endSessions(group.groupId(), time, out);
        }
        for (Sessions.MemberKey gone : sessions.expired(time.nowMs())) {
            GroupDraft draft = writes.draft(gone.groupId());
            if (!draft.group().members().containsKey(gone.memberId())) {
                continue; // An earlier removal has returned the group to the classic protocol.
            }
            Membership.remove(draft, gone.memberId(), topics, time.wallMs());
            if (carryOut(draft, time, out) == GroupError.NONE) {
                out.accept(new Announce("member " + gone.memberId() + " of group " + gone.groupId()
                        + " was removed: its session expired or it did not revoke its partitions in time"));
            }
        }
        classic.onTick(time, out);
        if (time.nowMs() >= nextExpiryMs) {
            nextExpiryMs = time.nowMs() + EXPIRY_CHECK_MS;
            expireOffsets(time, out);
            retryAssignments(time, out);
        }
        writes.flush(out);
    }

    /** {@link #onTick} does nothing before this time, unless another input comes first. It may lie in the past. */
    public long nextTickMs() {
        long dueMs = waiting.nextDueMs();
        if (isWritable) {
            dueMs = Math.min(dueMs, Math.min(moved.nextDueMs(), sessions.nextDueMs()));
            dueMs = Math.min(dueMs, Math.min(classic.nextDueMs(), nextExpiryMs));
        }
        return dueMs;
    }

    private void retryAssignments(GroupTime time, Consumer<GroupEffect> out) {
        int refusals = writes.takeRefusals();
        if (refusals > 0) {
            out.accept(
                    new Announce(
                            "refused " + refusals
                                    + " changes that exceed message.max.bytes or the memory for groups; delete unused groups or raise the heap"));
        }
        if (refusals > 0 || hasDeferredAssignments) {
            onTopics(topics, time, out);
        }
    }

    private void expireOffsets(GroupTime time, Consumer<GroupEffect> out) {
        commits.keepOnly(writes.decided());
        carryOut(TransactionalOffsets.expireMarkers(writes.draft(""), writes.decided(), time.wallMs()), time, out);
        expiry.check(
                topics, time.wallMs(), draft -> carryOut(draft, time, out), line -> out.accept(new Announce(line)));
    }

    /** The partitions in which overdue offsets await {@link #onRanges}. Each check returns them once, and needs no response. */
    public Set<PartitionKey> takeWantedRanges() {
        return expiry.takeWanted();
    }

    /** The leaders have just reported these ranges. */
    public void onRanges(Map<PartitionKey, LogRange> ranges, GroupTime time, Consumer<GroupEffect> out) {
        if (isWritable) {
            expiry.onRanges(ranges, topics, time.wallMs(), draft -> carryOut(draft, time, out));
            writes.flush(out);
        }
    }

    /** What is committed; null until it is loaded. */
    public @Nullable Groups committed() {
        return isLoaded ? writes.committed() : null;
    }

    private static void fail(long token, GroupError error, Consumer<GroupEffect> out) {
        out.accept(new Answer(token, new Failed(error, "")));
    }
}
