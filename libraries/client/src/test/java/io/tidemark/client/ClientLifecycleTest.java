// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.fake.ProduceFault;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing with a timeout, and metrics. The clients' own timeouts are far longer than the test's. */
@Timeout(30)
@SuppressWarnings("try") // Tests close clients explicitly; the resource block cleans up after a failure.
class ClientLifecycleTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ProducerRecord RECORD = ProducerRecord.of("orders", null, new byte[100]);

    private final FakeCluster cluster = new FakeCluster(1);

    ClientLifecycleTest() {
        cluster.createTopic("orders", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void closeSendsLingeringRecordsAndAcceptsAnyNonNegativeTimeout() {
        try (Producer producer = Producer.create(cluster.config().with("linger.ms", "60000"))) {
            var sent = producer.send(RECORD);

            assertThatThrownBy(() -> producer.close(Duration.ofMillis(-1))).hasMessageContaining("negative");
            producer.close(Duration.ofSeconds(Long.MAX_VALUE));

            assertThat(sent).isCompleted();
        }
    }

    @Test
    void anExpiredCloseFailsEachRecordWithItsOutcome() {
        CompletableFuture<Boolean> arrived = new CompletableFuture<>();
        cluster.onProduce((partition, attempt) -> {
            arrived.complete(true);
            return ProduceFault.APPEND_AND_HANG;
        });
        try (Producer producer = Producer.create(cluster.config().with("max.in.flight.requests.per.connection", "1"))) {
            var inFlight = producer.send(RECORD);
            arrived.join();
            var queued = producer.send(RECORD);

            producer.close(Duration.ZERO);

            assertThatThrownBy(inFlight::join).cause().hasFieldOrPropertyWithValue("outcome", Outcome.UNKNOWN);
            assertThatThrownBy(queued::join).cause().hasFieldOrPropertyWithValue("outcome", Outcome.NOT_WRITTEN);
            assertThat(producer.metrics()).containsEntry("record-error-total", 2L);
        }
    }

    @Test
    void closeFromACallbackFailsInsteadOfDeadlocking() {
        try (Producer producer = Producer.create(cluster.config().with("linger.ms", "60000"))) {
            var closed = producer.send(RECORD).thenRun(producer::close);
            producer.flush();

            assertThatThrownBy(closed::join).hasMessageContaining("close cannot be called from a send callback");
        }
    }

    @Test
    void metricsCountRecordsRetriesAndLag() {
        AtomicInteger requests = new AtomicInteger();
        cluster.onProduce(
                (partition, attempt) -> requests.getAndIncrement() == 0 ? ProduceFault.OVERLOADED : ProduceFault.NONE);
        try (Producer producer = Producer.create(cluster.config());
                Consumer consumer = Consumer.create(cluster.config().with("max.poll.records", "1"))) {
            for (int i = 0; i < 3; i++) {
                producer.send(RECORD).join();
            }
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            assertThat(consumer.poll(Duration.ofSeconds(20))).hasSize(1);

            assertThat(producer.metrics())
                    .containsEntry("record-ack-total", 3L)
                    .containsEntry("record-retry-total", 1L)
                    .containsEntry("request-total", 4L)
                    .containsEntry("response-total", 4L)
                    .containsEntry("buffer-available-bytes", 32L << 20);
            assertThat(consumer.metrics())
                    .containsEntry("records-consumed-total", 1L)
                    .containsEntry("records-lag-max", 2L)
                    .containsEntry("assigned-partitions", 1L);
            assertThat(producer.metrics().get("outgoing-byte-total")).isGreaterThan(400);
            assertThat(consumer.metrics().get("incoming-byte-total")).isGreaterThan(300);
        }
    }
}
