// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.ConsumerHeartbeatRequest;
import io.tidemark.v1.ConsumerHeartbeatResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.LeaveGroupRequest;
import io.tidemark.v1.LeaveGroupResponse;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.wire.ErrorMessages;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member's state in its group. A thread sends heartbeats, waits at the coordinator for changes, and publishes the
 * assignment. The consumer applies and acknowledges it; only then does the coordinator reassign the revoked partitions.
 * A member that cannot reach the coordinator for a session timeout drops all its partitions.
 */
final class GroupMembership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMembership.class);
    private static final int PAUSE_MS = 50;
    private static final int MOVE_CHECK_MS = 250;
    private static final int LEAVE_TIMEOUT_MS = 3_000;
    private static final int DEFAULT_INTERVAL_MS = 1_000;

    private final MemberSettings settings;
    private final CoordinatorCalls calls;
    private final Runnable onNews;
    private final CloseDeadline closing;
    private final Thread thread;

    private Supplier<SortedSet<String>> subscription = TreeSet::new;
    private boolean isSubscribed;
    private boolean isClosed;
    private String memberId = newId();
    private int memberEpoch;
    private long appliedVersion;
    private Assigned latest = Assigned.nothing(0, false);
    private int life;
    private int intervalMs = DEFAULT_INTERVAL_MS;
    private int sessionTimeoutMs = Integer.MAX_VALUE;
    private long lastGoodMs;

    /** The client's changes of cluster before the last heartbeat, and its coordinator. Only for the heartbeat thread. */
    private int clusterChanges;

    private @Nullable NodeAddress joinedAt;
    private long lastPollMs = MonotonicClock.nowMs();
    private @Nullable CompletableFuture<ConsumerHeartbeatResponse> underWay;
    private @Nullable TidemarkException failure;

    /**
     * The member's assignment.
     *
     * @param life the incarnation of the member that it applies to
     * @param version version of the assignment
     * @param partitions the assigned partitions
     * @param topicIds the ids of those partitions' topics, by name
     * @param isLost whether its previous partitions were lost instead of revoked
     */
    record Assigned(
            int life,
            long version,
            SortedSet<TopicPartition> partitions,
            Map<String, ByteString> topicIds,
            boolean isLost) {
        static Assigned nothing(int life, boolean isLost) {
            return new Assigned(life, 0, new TreeSet<>(), Map.of(), isLost);
        }

        static Assigned of(int life, ConsumerHeartbeatResponse response) {
            SortedSet<TopicPartition> partitions = new TreeSet<>();
            Map<String, ByteString> topicIds = new TreeMap<>();
            for (TopicPartitions topic : response.getAssignmentList()) {
                // A topic that was just deleted has no name.
                if (!topic.getTopic().isEmpty()) {
                    topicIds.put(topic.getTopic(), topic.getTopicId());
                    topic.getPartitionsList()
                            .forEach(partition -> partitions.add(new TopicPartition(topic.getTopic(), partition)));
                }
            }
            return new Assigned(life, response.getAssignmentVersion(), partitions, topicIds, false);
        }
    }

    /** Heartbeats once there is a subscription; {@code onNews} runs on its thread and must not block. */
    GroupMembership(MemberSettings settings, CoordinatorCalls calls, Runnable onNews, CloseDeadline closing) {
        this.closing = closing;
        this.settings = settings;
        this.calls = calls;
        this.onNews = onNews;
        this.thread = new Thread(this::run, "tidemark-group-" + settings.groupId());
        thread.setDaemon(true);
        thread.start();
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }

    /** Subscribes to these topics. The supplier is called again at each heartbeat. */
    synchronized void subscribe(Supplier<SortedSet<String>> topics) {
        subscription = topics;
        isSubscribed = true;
        lastPollMs = MonotonicClock.nowMs();
        wake();
    }

    /** The latest assignment from the coordinator. */
    synchronized Assigned latest() {
        return latest;
    }

    /** A failure that is not retriable; returned once. */
    synchronized @Nullable TidemarkException takeFailure() {
        TidemarkException taken = failure;
        failure = null;
        return taken;
    }

    synchronized GroupOffsets.Committer committer() {
        return new GroupOffsets.Committer(memberId, memberEpoch);
    }

    /** The committer's identity as Kafka's group metadata. */
    ConsumerGroupMetadata metadata(GroupOffsets.Committer committer) {
        return new ConsumerGroupMetadata(
                settings.groupId(),
                committer.memberEpoch() > 0 ? committer.memberEpoch() : ConsumerGroupMetadata.NO_GENERATION,
                committer.memberId(),
                Optional.of(settings.instanceId()).filter(name -> !name.isEmpty()));
    }

    synchronized void onPoll() {
        boolean wasOverdue = isPollOverdue(MonotonicClock.nowMs());
        lastPollMs = MonotonicClock.nowMs();
        if (wasOverdue) {
            wake();
        }
    }

    /** Records that the consumer now reads exactly this assignment. */
    synchronized void applied(Assigned done) {
        if (done.life() == life) {
            appliedVersion = done.version();
            if (done.isLost()) {
                latest = Assigned.nothing(life, false);
            }
            wake();
        }
    }

    private synchronized void wake() {
        CompletableFuture<ConsumerHeartbeatResponse> waiting = underWay;
        if (waiting != null) {
            waiting.cancel(false);
        }
        notifyAll();
    }

    private boolean isPollOverdue(long nowMs) {
        return nowMs - lastPollMs > settings.maxPollIntervalMs();
    }

    private void run() {
        while (!isOver()) {
            try {
                step();
            } catch (TidemarkException e) {
                LOG.debug("Heartbeat of group {}: {}", settings.groupId(), e.getMessage());
                onCallFailed(e);
            } catch (RuntimeException e) {
                LOG.error("Heartbeat of group {} failed", settings.groupId(), e);
                pause(intervalMs);
            }
        }
    }

    /** The next poll throws an access failure. Heartbeats continue, so the member recovers once access is granted. */
    private void onCallFailed(TidemarkException cause) {
        if (!CallFault.isAccessFailure(cause.code())) {
            pause(PAUSE_MS);
            return;
        }
        synchronized (this) {
            failure = cause;
        }
        onNews.run();
        pause(intervalMs);
    }

    private synchronized boolean isOver() {
        return isClosed;
    }

    private void step() {
        long nowMs = MonotonicClock.nowMs();
        if (endLifeIfMoved() || endLifeIfDue(nowMs)) {
            return;
        }
        Supplier<SortedSet<String>> topics;
        synchronized (this) {
            if (!isSubscribed || latest.isLost() || isPollOverdue(nowMs)) {
                pause(PAUSE_MS);
                return;
            }
            topics = subscription;
        }
        SortedSet<String> names = topics.get();
        int waitMs = isApplied() ? intervalMs : 0;
        ConsumerHeartbeatResponse answer = heartbeat(names, waitMs);
        if (answer != null) {
            onAnswer(answer);
        }
        if (!isApplied()) {
            // The consumer wakes this as soon as it is done; until then, plain heartbeats suffice.
            pauseUntilApplied(Math.max(1, intervalMs / 2));
        }
    }

    private synchronized boolean isApplied() {
        return appliedVersion == latest.version();
    }

    private synchronized void pauseUntilApplied(long durationMs) {
        if (!isApplied()) {
            pause(durationMs);
        }
    }

    /** A member that stayed in the old cluster's group would keep a reversed mirror from copying the group's offsets. */
    private boolean endLifeIfMoved() {
        NodeAddress former = joinedAt;
        if (former == null || clusterChanges == calls.clusterChanges()) {
            return false;
        }
        joinedAt = null;
        LeaveGroupRequest leave = LeaveGroupRequest.newBuilder()
                .setGroupId(settings.groupId())
                .setMemberId(startIncarnation())
                .build();
        calls.notifyFormer(former, GroupServiceGrpc.getLeaveGroupMethod(), leave);
        return true;
    }

    /** Ends the membership if the session or the poll interval has expired. The member's partitions are then lost. */
    private boolean endLifeIfDue(long nowMs) {
        String reason;
        synchronized (this) {
            if (memberEpoch == 0 || latest.isLost()) {
                return false;
            }
            if (isPollOverdue(nowMs)) {
                reason = "poll was not called for max.poll.interval.ms";
            } else if (nowMs - lastGoodMs > sessionTimeoutMs) {
                reason = "the coordinator was unreachable for the session timeout";
            } else {
                return false;
            }
        }
        LOG.warn("Member of group {} lost its partitions: {}", settings.groupId(), reason);
        String left = startIncarnation();
        leave(left, false);
        return true;
    }

    private @Nullable ConsumerHeartbeatResponse heartbeat(SortedSet<String> names, int waitMs) {
        ConsumerHeartbeatRequest request;
        int lifeAsked;
        synchronized (this) {
            lifeAsked = life;
            request = ConsumerHeartbeatRequest.newBuilder()
                    .setGroupId(settings.groupId())
                    .setMemberId(memberId)
                    .setMemberEpoch(memberEpoch)
                    .setInstanceId(settings.instanceId())
                    .setRack(settings.rack())
                    .setClientId(settings.clientId())
                    .addAllTopics(names)
                    .setRebalanceTimeoutMs(settings.maxPollIntervalMs())
                    .setAssignor(settings.assignor())
                    .setSeenAssignmentVersion(latest.version())
                    .setAppliedAssignmentVersion(appliedVersion)
                    .setMaxWaitMs(waitMs)
                    .build();
        }
        int changes = calls.clusterChanges();
        long timeoutMs = waitMs + Math.min(settings.requestTimeoutMs(), 2L * intervalMs + PAUSE_MS);
        CompletableFuture<ConsumerHeartbeatResponse> call =
                calls.start(GroupServiceGrpc.getConsumerHeartbeatMethod(), request, timeoutMs);
        // Not after the response: by then a commit may have looked up the coordinator of another cluster.
        NodeAddress asked = calls.address();
        if (joinedAt == null) {
            clusterChanges = changes;
        }
        if (asked != null && (joinedAt == null || clusterChanges == calls.clusterChanges())) {
            joinedAt = asked;
        }
        synchronized (this) {
            underWay = call;
            boolean isOutdated = isClosed || appliedVersion != request.getAppliedAssignmentVersion();
            if (isOutdated) {
                call.cancel(false);
            }
        }
        try {
            ConsumerHeartbeatResponse answer = await(call, changes);
            synchronized (this) {
                return lifeAsked == life ? answer : null;
            }
        } catch (CancellationException wokenUp) {
            return null;
        } catch (ExecutionException failed) {
            onCallFailed(CallFault.of(failed).toException("group " + settings.groupId(), Outcome.NOT_WRITTEN));
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        } finally {
            synchronized (this) {
                underWay = null;
            }
        }
    }

    /** Cancels a heartbeat that waits in a cluster which the client has left. It would delay the next join by its whole interval. */
    private ConsumerHeartbeatResponse await(CompletableFuture<ConsumerHeartbeatResponse> call, int changesBefore)
            throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return call.get(MOVE_CHECK_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException waiting) {
                if (changesBefore != calls.clusterChanges()) {
                    call.cancel(false);
                }
            }
        }
    }

    private void onAnswer(ConsumerHeartbeatResponse answer) {
        ErrorCode error = answer.getError();
        if (error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            onAssignment(answer);
        } else if (calls.isPassing(error, answer.getCoordinator())
                || error == ErrorCode.ERROR_CODE_UNRELEASED_INSTANCE) {
            pause(PAUSE_MS);
        } else if (error == ErrorCode.ERROR_CODE_UNKNOWN_MEMBER || error == ErrorCode.ERROR_CODE_FENCED_MEMBER_EPOCH) {
            LOG.warn("Member of group {} was removed and is rejoining: {}", settings.groupId(), error);
            startIncarnation();
        } else {
            synchronized (this) {
                failure = new TidemarkException(
                        error,
                        "group " + settings.groupId() + ": "
                                + ErrorMessages.of(answer.getError(), answer.getErrorMessage()),
                        Outcome.NOT_WRITTEN);
            }
            startIncarnation();
            pause(intervalMs);
        }
    }

    private void onAssignment(ConsumerHeartbeatResponse answer) {
        boolean isNews;
        synchronized (this) {
            memberEpoch = answer.getMemberEpoch();
            intervalMs = Math.max(1, answer.getHeartbeatIntervalMs());
            sessionTimeoutMs = answer.getSessionTimeoutMs();
            lastGoodMs = MonotonicClock.nowMs();
            isNews = answer.getAssignmentVersion() != latest.version();
            if (isNews) {
                latest = Assigned.of(life, answer);
            }
        }
        if (isNews) {
            onNews.run();
        }
    }

    /** Starts a new incarnation, which joins once the consumer has released its partitions. Returns the old member id. */
    private String startIncarnation() {
        String old;
        synchronized (this) {
            old = memberId;
            memberId = newId();
            memberEpoch = 0;
            appliedVersion = 0;
            life++;
            latest = Assigned.nothing(life, true);
        }
        onNews.run();
        return old;
    }

    /** Leaves the group, if it is in one, and stays out until it subscribes again. */
    void unsubscribe() {
        String left;
        boolean wasMember;
        synchronized (this) {
            isSubscribed = false;
            wasMember = memberEpoch != 0;
            left = memberId;
            memberId = newId();
            memberEpoch = 0;
            appliedVersion = 0;
            life++;
            latest = Assigned.nothing(life, false);
            wake();
        }
        if (wasMember) {
            leave(left, !settings.instanceId().isEmpty());
        }
    }

    private void leave(String left, boolean keepPlace) {
        LeaveGroupRequest request = LeaveGroupRequest.newBuilder()
                .setGroupId(settings.groupId())
                .setMemberId(left)
                .setKeepPlace(keepPlace)
                .build();
        try {
            calls.ask(
                    new CoordinatorCalls.Question<>(
                            "leave group " + settings.groupId(),
                            GroupServiceGrpc.getLeaveGroupMethod(),
                            leaderEpoch -> request,
                            LeaveGroupResponse::getError,
                            LeaveGroupResponse::getCoordinator),
                    closing.limit(LEAVE_TIMEOUT_MS));
        } catch (TidemarkException e) {
            LOG.info("Failed to leave the group; the session will expire instead: {}", e.getMessage());
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The thread's loop looks at everything again; waking early does no harm.
    private synchronized void pause(long durationMs) {
        if (!isClosed) {
            try {
                wait(durationMs);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        unsubscribe();
        synchronized (this) {
            isClosed = true;
            wake();
        }
        // The thread may be retrying a coordinator lookup.
        thread.interrupt();
        try {
            thread.join(LEAVE_TIMEOUT_MS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
