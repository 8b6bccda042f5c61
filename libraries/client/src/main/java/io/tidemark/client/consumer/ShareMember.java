// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.share.ShareFailures;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.ThreadInbox;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareHeartbeatRequest;
import io.tidemark.v1.ShareHeartbeatResponse;
import io.tidemark.v1.ShareServiceGrpc;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.wire.ErrorMessages;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a share consumer in its group, on a thread of its own. Thread-safe. */
final class ShareMember {
    private static final Logger LOG = LoggerFactory.getLogger(ShareMember.class);
    private static final int JOINING = 0;
    private static final int LEAVING = -1;
    private static final int CALL_TIMEOUT_MS = 5_000;
    private static final int LEAVE_TIMEOUT_MS = 2_000;

    /** The interval while there is nothing to read, or after a failure. */
    private static final int SHORT_INTERVAL_MS = 500;

    private final ShareHeartbeatRequest identity;
    private final ClusterMetadata metadata;
    private final CoordinatorCalls coordinator;
    private final int pollIntervalMs;
    private final Runnable onChange;
    private final ThreadInbox inbox = new ThreadInbox();
    private final Thread thread = new Thread(this::run, "tidemark-share-heartbeat");
    private final AtomicReference<@Nullable TidemarkException> failure = new AtomicReference<>();
    private volatile List<String> topics = List.of();
    private volatile List<TopicPartitions> assignment = List.of();
    private volatile long polledMs = MonotonicClock.nowMs();
    private volatile boolean isClosed;

    /** The client's changes of cluster before the last heartbeat. */
    private volatile int clusterChanges;

    /** These belong to the thread while it runs. */
    private @Nullable NodeAddress joinedAt;

    private int epoch = JOINING;
    private boolean mayBeMember;

    /** {@code onChange} runs after a new assignment or failure, and must not block. */
    ShareMember(ClientConfig config, ClusterMetadata metadata, Connections connections, Runnable onChange) {
        this.identity = ShareHeartbeatRequest.newBuilder()
                .setGroupId(config.get(ClientKeys.GROUP_ID))
                .setMemberId(UUID.randomUUID().toString())
                .setRack(config.get(ClientKeys.CLIENT_RACK))
                .setClientId(config.get(ClientKeys.CLIENT_ID))
                .build();
        this.metadata = metadata;
        this.pollIntervalMs = config.get(ClientKeys.MAX_POLL_INTERVAL_MS);
        this.onChange = onChange;
        this.coordinator = new CoordinatorCalls(identity.getGroupId(), metadata, connections);
        metadata.onChange(() -> {
            if (clusterChanges != metadata.clusterChanges()) {
                inbox.wake();
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    String memberId() {
        return identity.getMemberId();
    }

    List<String> topics() {
        return topics;
    }

    void subscribe(List<String> names) {
        topics = names;
        polledMs = MonotonicClock.nowMs();
        inbox.wake();
    }

    /** The partitions to fetch. Throws a failure that retrying does not overcome, once for each time that it occurs. */
    List<TopicPartitions> onPoll() {
        long nowMs = MonotonicClock.nowMs();
        boolean wasIdle = nowMs - polledMs > pollIntervalMs;
        polledMs = nowMs;
        if (wasIdle) {
            inbox.wake();
        }
        TidemarkException failed = failure.getAndSet(null);
        if (failed != null) {
            throw new TidemarkException(failed.code(), String.valueOf(failed.getMessage()), Outcome.NOT_WRITTEN);
        }
        return assignment;
    }

    private void run() {
        inbox.own();
        while (!isClosed) {
            List<String> subscribed = topics;
            // Partitions that only a stalled member has would not be read at all.
            if (subscribed.isEmpty() || MonotonicClock.nowMs() - polledMs > pollIntervalMs) {
                leave();
                inbox.await(pollIntervalMs);
            } else {
                inbox.await(heartbeat(subscribed));
            }
        }
    }

    /** Returns the time until the next one. */
    private int heartbeat(List<String> subscribed) {
        leaveIfMoved();
        // A topic that has moved to another cluster fails no fetch.
        subscribed.forEach(metadata::requestUpdate);
        try {
            mayBeMember = true;
            ShareHeartbeatResponse response =
                    ask(identity.toBuilder().setMemberEpoch(epoch).addAllTopics(subscribed), CALL_TIMEOUT_MS);
            if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                epoch = response.getMemberEpoch();
                joinedAt = coordinator.address();
                failure.set(null);
                assign(response.getAssignmentList());
                return assignment.isEmpty()
                        ? Math.min(SHORT_INTERVAL_MS, response.getHeartbeatIntervalMs())
                        : response.getHeartbeatIntervalMs();
            } else if (response.getError() == ErrorCode.ERROR_CODE_UNKNOWN_MEMBER
                    || response.getError() == ErrorCode.ERROR_CODE_FENCED_MEMBER_EPOCH) {
                boolean wasMember = epoch != JOINING;
                epoch = JOINING;
                return wasMember ? 0 : SHORT_INTERVAL_MS;
            }
            fail(new TidemarkException(
                    response.getError(),
                    "join share group " + identity.getGroupId() + ": "
                            + ErrorMessages.of(response.getError(), response.getErrorMessage()),
                    Outcome.NOT_WRITTEN));
        } catch (TidemarkException e) {
            if (ShareFailures.isPermanent(e.code())) {
                fail(e);
            } else {
                LOG.debug("A heartbeat to share group {} failed; retrying", identity.getGroupId(), e);
            }
        }
        return SHORT_INTERVAL_MS;
    }

    /** A member that stayed in the old cluster's group would keep a reversed mirror from copying the group's state. */
    private void leaveIfMoved() {
        int changes = metadata.clusterChanges();
        if (changes != clusterChanges && joinedAt != null) {
            ShareHeartbeatRequest leave =
                    identity.toBuilder().setMemberEpoch(LEAVING).build();
            coordinator.notifyFormer(joinedAt, ShareServiceGrpc.getShareHeartbeatMethod(), leave);
            joinedAt = null;
            epoch = JOINING;
            assign(List.of());
        }
        clusterChanges = changes;
    }

    private void assign(List<TopicPartitions> partitions) {
        if (!partitions.equals(assignment)) {
            assignment = partitions;
            onChange.run();
        }
    }

    private void fail(TidemarkException cause) {
        failure.set(cause);
        onChange.run();
    }

    private ShareHeartbeatResponse ask(ShareHeartbeatRequest.Builder request, int timeoutMs) {
        return coordinator
                .ask(
                        new CoordinatorCalls.Question<>(
                                "send a heartbeat to share group " + identity.getGroupId(),
                                ShareServiceGrpc.getShareHeartbeatMethod(),
                                leaderEpoch -> request.build(),
                                ShareHeartbeatResponse::getError,
                                ShareHeartbeatResponse::getCoordinator),
                        timeoutMs)
                .value();
    }

    private void leave() {
        assign(List.of());
        epoch = JOINING;
        try {
            if (mayBeMember) {
                ask(identity.toBuilder().setMemberEpoch(LEAVING), LEAVE_TIMEOUT_MS);
                mayBeMember = false;
            }
        } catch (TidemarkException e) {
            LOG.debug("Failed to leave share group {}; the membership expires", identity.getGroupId(), e);
        }
    }

    /** Stops the thread and leaves the group. */
    void close() {
        isClosed = true;
        inbox.wake();
        thread.interrupt();
        try {
            thread.join();
            leave();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
