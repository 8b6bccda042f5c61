// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.ClusterView;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.ThreadInbox;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.TopicPartitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** {@link ShareConsumer} over the wire. It fetches only while a poll waits, so that few locks age in its buffers. */
final class GrpcShareConsumer implements ShareConsumer {
    private static final int WAIT_MAX_MS = 60_000;
    private static final int CLOSE_TIMEOUT_MS = 5_000;
    private static final int RETRY_FIRST_MS = 20;
    private static final int RETRY_MAX_MS = 500;

    /** How often a wait checks for overdue responses and ended backoffs. */
    private static final int CHECK_MS = 50;

    private final Connections connections;
    private final ClusterMetadata metadata;
    private final ThreadInbox inbox = new ThreadInbox();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final ShareMember member;
    private final ShareFailures failures;
    private final ShareSession.Owner owner;
    private final int apiTimeoutMs;

    /** In the order in which polls take their records. */
    private final Map<NodeAddress, ShareSession> sessions = new LinkedHashMap<>();

    private final Map<NodeAddress, Backoff> backoffs = new HashMap<>();
    private long uncommitted;
    private boolean isClosed;

    GrpcShareConsumer(ClientConfig config) {
        String groupId = config.get(ClientKeys.GROUP_ID);
        if (groupId.isEmpty()) {
            throw new IllegalArgumentException("a share consumer needs group.id");
        }
        this.apiTimeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
        this.failures = new ShareFailures(groupId);
        this.connections = Connections.of(config);
        this.metadata = ClusterMetadata.following(config, connections);
        this.member = new ShareMember(config, metadata, connections, inbox::wake);
        ShareFetchRequest template = ShareFetchRequest.newBuilder()
                .setGroupId(groupId)
                .setMemberId(member.memberId())
                .setMaxWaitMs(Math.min(WAIT_MAX_MS, config.get(ClientKeys.FETCH_MAX_WAIT_MS)))
                .setMaxBytes(config.get(ClientKeys.FETCH_MAX_BYTES))
                .setMaxRecords(config.get(ClientKeys.MAX_POLL_RECORDS))
                .setExactMaxRecords(true)
                .build();
        this.owner = new ShareSession.Owner(
                template, config.get(ClientKeys.REQUEST_TIMEOUT_MS), connections, metadata, inbox::wake, failures);
        metadata.onChange(inbox::wake);
    }

    @Override
    public void subscribe(Collection<String> topics) {
        requireOpen();
        member.subscribe(List.copyOf(new TreeSet<>(topics)));
    }

    @Override
    public List<ShareRecord> poll(Duration timeout) {
        requireOpen();
        if (member.topics().isEmpty()) {
            throw new IllegalStateException("subscribe to a topic before polling");
        }
        inbox.own();
        long startMs = MonotonicClock.nowMs();
        long timeoutMs = TimeUnit.MILLISECONDS.convert(timeout);
        while (true) {
            List<TopicPartitions> assignment = member.onPoll();
            long nowMs = receive();
            failures.throwRefusal();
            boolean stops = isWoken.getAndSet(false);
            List<ShareRecord> records = stops ? List.of() : takeRecords(nowMs);
            send(stops || !records.isEmpty() ? Map.of() : byLeader(assignment, nowMs), nowMs);
            if (stops || !records.isEmpty() || nowMs - startMs >= timeoutMs) {
                return records;
            }
            await("a poll", timeoutMs - (nowMs - startMs));
        }
    }

    /** Handles the responses that have arrived, and returns the time. */
    private long receive() {
        long nowMs = MonotonicClock.nowMs();
        sessions.forEach((node, session) -> {
            boolean wasBusy = session.isBusy();
            if (!session.receive(nowMs)) {
                backoffs.computeIfAbsent(node, absent -> new Backoff(RETRY_FIRST_MS, RETRY_MAX_MS))
                        .onFailure(nowMs);
            } else if (wasBusy && !session.isBusy()) {
                backoffs.remove(node);
            }
        });
        sessions.values().removeIf(ShareSession::isEnded);
        return nowMs;
    }

    private List<ShareRecord> takeRecords(long nowMs) {
        List<ShareRecord> records = new ArrayList<>();
        sessions.values()
                .forEach(session -> session.drainTo(records, owner.template().getMaxRecords(), nowMs));
        return records;
    }

    private Map<NodeAddress, Set<ShareSession.Partition>> byLeader(List<TopicPartitions> assignment, long nowMs) {
        Map<NodeAddress, Set<ShareSession.Partition>> wanted = new HashMap<>();
        ClusterView view = metadata.view();
        for (TopicPartitions topic : assignment) {
            if (!member.topics().contains(topic.getTopic())) {
                continue;
            }
            metadata.requireAccess(topic.getTopic());
            TopicView known = view.topic(topic.getTopic());
            for (int number : topic.getPartitionsList()) {
                TopicPartition name = new TopicPartition(topic.getTopic(), number);
                LeaderView leader =
                        known != null && known.topicId().equals(topic.getTopicId()) ? view.leader(name) : null;
                NodeAddress node = leader == null ? null : leader.address();
                if (node == null) {
                    metadata.requestUpdate(topic.getTopic());
                } else {
                    wanted.computeIfAbsent(node, absent -> new LinkedHashSet<>())
                            .add(new ShareSession.Partition(topic.getTopicId(), name));
                }
            }
        }
        backoffs.keySet().retainAll(wanted.keySet());
        backoffs.forEach((node, backoff) -> {
            if (!backoff.isOver(nowMs)) {
                wanted.remove(node);
            }
        });
        return wanted;
    }

    private void send(Map<NodeAddress, Set<ShareSession.Partition>> wanted, long nowMs) {
        wanted.keySet().forEach(node -> sessions.computeIfAbsent(node, absent -> new ShareSession(node, owner)));
        sessions.forEach((node, session) -> session.send(wanted.getOrDefault(node, Set.of()), nowMs));
    }

    private void await(String what, long leftMs) {
        if (Thread.currentThread().isInterrupted()) {
            throw new Pause(what).interrupted();
        }
        inbox.await(Math.min(leftMs, CHECK_MS));
    }

    @Override
    public void acknowledge(ShareRecord record, Acknowledgement verdict) {
        requireOpen();
        if (!record.session.belongsTo(owner)) {
            throw new IllegalArgumentException("another consumer has received " + record);
        } else if (record.isDecided) {
            throw new IllegalStateException(record + " has already been acknowledged");
        }
        ShareAcknowledgeType type =
                switch (verdict) {
                    case ACCEPT -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
                    case RELEASE -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
                    case REJECT -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
                    case RENEW -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
                };
        record.isDecided = verdict != Acknowledgement.RENEW;
        record.session.acknowledge(record, type);
        uncommitted++;
    }

    @Override
    public void commitSync() {
        requireOpen();
        inbox.own();
        long deadlineMs = MonotonicClock.nowMs() + apiTimeoutMs;
        while (true) {
            long nowMs = receive();
            send(Map.of(), nowMs);
            List<ShareSession> waiting =
                    sessions.values().stream().filter(ShareSession::hasVerdicts).toList();
            if (waiting.isEmpty()) {
                break;
            } else if (nowMs >= deadlineMs) {
                waiting.forEach(session -> session.end(
                        ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                        "no response within " + apiTimeoutMs + " ms",
                        Outcome.UNKNOWN));
            } else {
                await("a commit of acknowledgements", deadlineMs - nowMs);
            }
        }
        long total = uncommitted;
        uncommitted = 0;
        failures.throwLosses(total);
    }

    @Override
    public void wakeup() {
        isWoken.set(true);
        inbox.wake();
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("this consumer is closed");
        }
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        // An interrupt is the usual way to stop a worker, and its last acknowledgements still count.
        boolean wasInterrupted = Thread.interrupted();
        try {
            closeSessions();
            member.close();
        } finally {
            metadata.close();
            connections.close();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void closeSessions() {
        inbox.own();
        long deadlineMs = MonotonicClock.nowMs() + Math.min(apiTimeoutMs, CLOSE_TIMEOUT_MS);
        for (long nowMs = receive();
                nowMs < deadlineMs && !Thread.currentThread().isInterrupted();
                nowMs = receive()) {
            for (ShareSession session : sessions.values()) {
                session.sendClose(nowMs);
            }
            if (sessions.values().stream().allMatch(ShareSession::isEnded)) {
                return;
            }
            inbox.await(CHECK_MS);
        }
        sessions.values()
                .forEach(session ->
                        session.end(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "the consumer is closed", Outcome.UNKNOWN));
    }
}
