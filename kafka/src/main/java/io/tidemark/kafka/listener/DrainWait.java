// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.SiteMoves;
import io.tidemark.v1.TopicState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds a write while a switchover drains its topic, so that its one refusal already leads to the other cluster. Otherwise the
 * client's back-off has grown to a second by then, or it retries without any pause, as franz-go does. The connection starts no other
 * request meanwhile, which keeps the order. Only for the connection's thread.
 */
final class DrainWait implements KafkaCall.ConnectionState {
    private static final long WAIT_MAX_MS = 5_000;
    private static final long CHECK_MS = 20;

    /** A connection waits once in this time, because it may also write to topics that stay. */
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private long nextWaitNanos = System.nanoTime();

    private DrainWait() {}

    /** Whether the request should {@link #await} the end of a drain. That waits for transactions, so their writes never do. */
    static boolean begins(KafkaCall call, ProduceRequestData request, ClusterImage image) {
        if (image.rows(SiteMoves.REDIRECTS).isEmpty()
                || request.acks() == 0
                || request.transactionalId() != null
                || !isDraining(request, image)) {
            return false;
        }
        DrainWait connection = call.connectionState(DrainWait.class, DrainWait::new);
        long nowNanos = System.nanoTime();
        if (nowNanos - connection.nextWaitNanos < 0) {
            return false;
        }
        connection.nextWaitNanos = nowNanos + PERIOD_NANOS;
        return true;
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
                            } else if (System.nanoTime() - deadlineNanos >= 0 || !isDraining(request, images.get())) {
                                ended.complete(null);
                            }
                        },
                        CHECK_MS,
                        CHECK_MS,
                        TimeUnit.MILLISECONDS);
        return ended.whenComplete((none, failure) -> checks.cancel(false));
    }

    private static boolean isDraining(ProduceRequestData request, ClusterImage image) {
        return request.topicData().stream().anyMatch(written -> {
            TopicImage topic = image.topic(written.name());
            return topic != null
                    && topic.state() == TopicState.TOPIC_STATE_READ_ONLY
                    && SiteMoves.awaitsSwitch(image, topic);
        });
    }

    @Override
    public void close() {}
}
