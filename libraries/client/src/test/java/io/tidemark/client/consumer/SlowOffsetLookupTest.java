// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.record.Compression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lookup of a starting position takes longer than a poll, as it does on a slow link. */
@Timeout(60)
class SlowOffsetLookupTest extends ConsumerFixture {
    private final Queue<Runnable> responses = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void holdResponses() {
        append(FIRST, Compression.NONE, 0, 10);
        cluster.respondToListOffsetsWith(responses::add);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void aResponseThatArrivesBetweenPollsGivesThePosition(int pollMs) {
        try (Consumer consumer = Consumer.create(config())) {
            consumer.assign(List.of(FIRST));
            List<ConsumerRecord> records = new ArrayList<>();

            until(() -> {
                records.addAll(consumer.poll(Duration.ofMillis(pollMs)));
                releaseResponses();
                return !records.isEmpty();
            });

            assertThat(records.get(0).offset()).isZero();
        }
    }

    @Test
    void aSeekToTheEndIgnoresTheResponseToAnEarlierLookup() {
        try (GrpcConsumer consumer = awaitingTheEnd()) {
            append(FIRST, Compression.NONE, 10, 20);

            consumer.seekToEnd(List.of(FIRST));

            assertThat(polledPosition(consumer)).isEqualTo(20);
        }
    }

    @Test
    void aRecreatedTopicIgnoresTheResponseForTheOldOne() {
        try (GrpcConsumer consumer = awaitingTheEnd()) {
            ByteString old = consumer.metadata().awaitTopic("orders", 20_000).topicId();
            cluster.deleteTopic("orders");
            cluster.createTopic("orders", 2);
            append(FIRST, Compression.NONE, 0, 3);

            until(() -> {
                consumer.metadata().requestUpdate("orders");
                return !consumer.metadata()
                        .awaitTopic("orders", 20_000)
                        .topicId()
                        .equals(old);
            });

            assertThat(polledPosition(consumer)).isEqualTo(3);
        }
    }

    @Test
    void aLookupThatTimesOutNamesTheSilentNode() {
        try (GrpcConsumer consumer = new GrpcConsumer(config().with("default.api.timeout.ms", "300"))) {
            consumer.metadata().awaitTopic("orders", 20_000);

            assertThatThrownBy(() -> consumer.endOffsets(List.of(FIRST)))
                    .isInstanceOf(TidemarkException.class)
                    .hasMessageContaining(
                            cluster.address(cluster.leaderOf(FIRST)).toString());
        }
    }

    /** A consumer whose lookup has found the end at 10, and has not received that yet. */
    private GrpcConsumer awaitingTheEnd() {
        GrpcConsumer consumer = new GrpcConsumer(config().with("auto.offset.reset", "latest"));
        consumer.assign(List.of(FIRST));
        until(() -> consumer.poll(Duration.ZERO).isEmpty() && !responses.isEmpty());
        return consumer;
    }

    private long polledPosition(GrpcConsumer consumer) {
        until(() -> {
            releaseResponses();
            assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            return consumer.positions().containsKey(FIRST);
        });
        return consumer.position(FIRST);
    }

    private void releaseResponses() {
        for (Runnable response = responses.poll(); response != null; response = responses.poll()) {
            response.run();
        }
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(20))
                .until(condition);
    }
}
