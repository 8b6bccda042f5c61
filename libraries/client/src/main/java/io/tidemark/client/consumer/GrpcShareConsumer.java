// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.share.AssignedPartition;
import io.tidemark.client.consumer.share.ShareDelivery;
import io.tidemark.client.consumer.share.ShareFetcher;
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
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.TopicPartitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@link ShareConsumer} over the wire: the waiting and the threads around a {@link ShareFetcher}. */
final class GrpcShareConsumer implements ShareConsumer {
    private static final int WAIT_MAX_MS = 60_000;
    private static final int CLOSE_TIMEOUT_MS = 5_000;

    private final Connections connections;
    private final ClusterMetadata metadata;
    private final ThreadInbox inbox = new ThreadInbox();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final ShareMember member;
    private final int apiTimeoutMs;

    /** Its monitor guards it, and {@link #isTending}. */
    private final ShareFetcher<ConsumerRecord> fetcher;

    /** Gives back unseen records while the application is busy. Its thread starts on first use, and it holds one task. */
    private final ScheduledThreadPoolExecutor tender = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "tidemark-share-unseen");
        thread.setDaemon(true);
        return thread;
    });

    private boolean isTending;
    private boolean isClosed;

    GrpcShareConsumer(ClientConfig config) {
        String groupId = config.get(ClientKeys.GROUP_ID);
        if (groupId.isEmpty()) {
            throw new IllegalArgumentException("a share consumer needs group.id");
        }
        this.apiTimeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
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
        this.fetcher = new ShareFetcher<>(
                template,
                config.get(ClientKeys.REQUEST_TIMEOUT_MS),
                new GrpcShareTransport(connections, metadata, inbox::wake));
        metadata.onChange(inbox::wake);
    }

    @Override
    public void subscribe(Collection<String> topics) {
        requireOpen();
        member.subscribe(List.copyOf(new TreeSet<>(topics)));
        synchronized (fetcher) {
            fetcher.subscribe(member.topics());
        }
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
        try {
            for (boolean isFirst = true; ; isFirst = false) {
                long leftMs = timeoutMs - (MonotonicClock.nowMs() - startMs);
                List<ShareDelivery<ConsumerRecord>> records = pollOnce(isFirst, leftMs <= 0);
                if (records != null) {
                    return records.stream().map(ShareRecord::new).collect(Collectors.toCollection(ArrayList::new));
                }
                await("a poll", leftMs > 0 ? leftMs : ShareFetcher.STEP_MS);
            }
        } finally {
            tendLater();
        }
    }

    private @Nullable List<ShareDelivery<ConsumerRecord>> pollOnce(boolean isFirst, boolean isOver) {
        List<TopicPartitions> assignment = member.onPoll();
        synchronized (fetcher) {
            if (isWoken.getAndSet(false)) {
                fetcher.sendVerdicts();
                return List.of();
            }
            return fetcher.poll(() -> byLeader(assignment), isFirst, isOver);
        }
    }

    private void tendLater() {
        synchronized (fetcher) {
            if (!isTending && fetcher.hasUnseen()) {
                isTending = true;
                var unused = tender.schedule(this::tend, ShareFetcher.STEP_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void tend() {
        synchronized (fetcher) {
            isTending = false;
            fetcher.tend();
            tendLater();
        }
    }

    private Map<NodeAddress, Set<AssignedPartition>> byLeader(List<TopicPartitions> assignment) {
        Map<NodeAddress, Set<AssignedPartition>> wanted = new HashMap<>();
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
                            .add(new AssignedPartition(topic.getTopicId(), name));
                }
            }
        }
        return wanted;
    }

    private void await(String what, long leftMs) {
        if (Thread.currentThread().isInterrupted()) {
            throw new Pause(what).interrupted();
        }
        inbox.await(Math.min(leftMs, ShareFetcher.STEP_MS));
    }

    @Override
    public void acknowledge(ShareRecord record, Acknowledgement verdict) {
        acknowledge(
                record,
                switch (verdict) {
                    case ACCEPT -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
                    case RELEASE -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
                    case REJECT -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
                    case RENEW -> ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
                });
    }

    @Override
    public void giveBack(ShareRecord record) {
        acknowledge(record, ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN);
        tendLater();
    }

    private void acknowledge(ShareRecord record, ShareAcknowledgeType type) {
        requireOpen();
        synchronized (fetcher) {
            fetcher.acknowledge(record.delivery, type);
        }
    }

    @Override
    public void commitSync() {
        requireOpen();
        inbox.own();
        long deadlineMs = MonotonicClock.nowMs() + apiTimeoutMs;
        while (true) {
            long leftMs = deadlineMs - MonotonicClock.nowMs();
            synchronized (fetcher) {
                if (fetcher.sendVerdicts() || leftMs <= 0) {
                    fetcher.endCommit("no response within " + apiTimeoutMs + " ms");
                    return;
                }
            }
            await("a commit of acknowledgements", leftMs);
        }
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
            tender.shutdownNow();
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
        while (true) {
            boolean isOver = MonotonicClock.nowMs() >= deadlineMs
                    || Thread.currentThread().isInterrupted();
            synchronized (fetcher) {
                if (fetcher.sendClose() || isOver) {
                    fetcher.endClose();
                    return;
                }
            }
            inbox.await(ShareFetcher.STEP_MS);
        }
    }
}
