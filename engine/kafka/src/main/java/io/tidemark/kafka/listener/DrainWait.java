// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.TopicState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Holds a write while a switch drains or promotes its topic, so that its one refusal already leads to the other cluster, and that
 * cluster accepts it. Otherwise the client's back-off has grown to a second by then, or it waits five seconds for metadata, as franz-go
 * does. The connection starts no other request meanwhile, which keeps the order. So one that also has a writable topic never waits.
 * Only for the connection's thread.
 */
final class DrainWait implements KafkaCall.ConnectionState {
    private static final long WAIT_MAX_MS = 5_000;
    private static final long CHECK_MS = 20;

    /** A connection waits once in this time, so that a switch that is stuck gets its errors through to the client. */
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int TOPICS_MAX = 64;

    /** The topics that the connection has written to last, oldest first. The ids are the image's own objects. */
    private final Deque<UUID> written = new ArrayDeque<>();

    private long nextWaitNanos = System.nanoTime();

    private DrainWait() {}

    /** Whether the request should {@link #await} the end of a drain. That waits for transactions, so their writes never do. */
    static boolean begins(KafkaCall call, ProduceRequestData request, ClusterImage image) {
        if (image.rows(SiteMoves.REDIRECTS).isEmpty()
                && image.rows(MirrorLinks.TABLE).isEmpty()) {
            return false;
        }
        DrainWait connection = call.connectionState(DrainWait.class, DrainWait::new);
        request.topicData()
                .forEach(topic -> connection.remember(image.topicIds().get(topic.name())));
        if (request.acks() == 0 || request.transactionalId() != null || !isSwitching(request, image)) {
            return false;
        }
        long nowNanos = System.nanoTime();
        if (nowNanos - connection.nextWaitNanos < 0 || connection.hasWritableTopic(image)) {
            return false;
        }
        connection.nextWaitNanos = nowNanos + PERIOD_NANOS;
        return true;
    }

    private void remember(@Nullable UUID topicId) {
        if (topicId != null && !written.contains(topicId)) {
            if (written.size() == TOPICS_MAX) {
                written.removeFirst();
            }
            written.addLast(topicId);
        }
    }

    private boolean hasWritableTopic(ClusterImage image) {
        return written.stream()
                .map(id -> image.topics().get(id))
                .anyMatch(topic ->
                        topic != null && !topic.isDeleted() && topic.state() == TopicState.TOPIC_STATE_WRITABLE);
    }

    /** Completes on the connection's thread, when the drain has ended or has taken too long. */
    static CompletableFuture<Void> await(KafkaCall call, ProduceRequestData request, Supplier<ClusterImage> images) {
        long waitMs = Math.min(WAIT_MAX_MS, request.timeoutMs() / 2);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        var checks = call.executor()
                .scheduleWithFixedDelay(
                        () -> {
                            if (call.hasEnded()) {
                                ended.completeExceptionally(Errors.NETWORK_EXCEPTION.exception());
                            } else if (System.nanoTime() - deadlineNanos >= 0 || !isSwitching(request, images.get())) {
                                ended.complete(null);
                            }
                        },
                        CHECK_MS,
                        CHECK_MS,
                        TimeUnit.MILLISECONDS);
        return ended.whenComplete((none, failure) -> checks.cancel(false));
    }

    private static boolean isSwitching(ProduceRequestData request, ClusterImage image) {
        for (var data : request.topicData()) {
            TopicImage topic = image.topic(data.name());
            if (topic != null && isSwitching(topic, data, image)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSwitching(TopicImage topic, ProduceRequestData.TopicProduceData data, ClusterImage image) {
        return switch (topic.state()) {
            case TOPIC_STATE_READ_ONLY -> SiteMoves.awaitsSwitch(image, topic);
            // A client can arrive before this broker's metadata has the promotion.
            case TOPIC_STATE_MIRROR -> {
                MirrorLink link = MirrorLinks.linkOf(image, topic);
                yield link != null
                        && link.getSpec().getRedirectClients()
                        && link.getPhase() == MirrorPhase.MIRROR_PHASE_DRAINING;
            }
            case TOPIC_STATE_PROMOTING ->
                data.partitionData().stream()
                        .anyMatch(each ->
                                each.index() >= 0 && topic.state(each.index()) == TopicState.TOPIC_STATE_PROMOTING);
            default -> false;
        };
    }

    @Override
    public void close() {}
}
