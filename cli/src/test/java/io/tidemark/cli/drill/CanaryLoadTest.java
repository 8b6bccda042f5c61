// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CanaryLoadTest {
    private static final long HOUR_MS = 3_600_000;

    private final CanaryLoad canary =
            new CanaryLoad(List.of(new TopicPartition("canary", 0), new TopicPartition("canary", 1)));
    private final WriteLoad load = canary.recorded();
    private final List<ConsumerRecord> log = new ArrayList<>();

    @Test
    void everyKindOfAnomalyIsCounted() throws Exception {
        for (int i = 0; i < 5; i++) {
            write(0);
        }
        IntStream.of(2, 0, 1, 1, 3).forEach(number -> deliver(log.get(number), 0));
        IntStream.of(0, 1, 2).forEach(number -> canary.stored().read(log.get(number)));

        assertThat(canary.result()).isEqualTo(new CanaryLoad.Result(0, 0, 5, 0, null, 2, 1, 1));
    }

    @Test
    void anAlteredRecordIsLostAndAnError() throws Exception {
        ConsumerRecord sent = write(0);

        deliver(new ConsumerRecord("canary", 0, 0, 0, null, new byte[1], sent.headers()), 0);

        assertThat(canary.result())
                .isEqualTo(new CanaryLoad.Result(
                        0, 0, 1, 1, "the canary topic has a foreign record at offset 0", 1, 0, 0));
    }

    @Test
    void thePauseExcludesTheWarmUpAndEndsOnlyWhenEveryPartitionFlows() throws Exception {
        pass(9 * HOUR_MS);
        canary.startMeasuring();
        pass(4 * HOUR_MS);
        assertThat(canary.flowsSince(1)).isFalse();
        pass(HOUR_MS);

        assertThat(canary.flowsSince(1)).isTrue();
        assertThat(canary.result().writePauseMs() / HOUR_MS).isEqualTo(4);
        assertThat(canary.result().pauseMs()).isEqualTo(5 * HOUR_MS);
    }

    private void pass(long delayMs) throws Exception {
        ConsumerRecord record = write(delayMs);
        deliver(record, ByteBuffer.wrap(Objects.requireNonNull(record.value())).getLong() + delayMs + HOUR_MS);
    }

    private ConsumerRecord write(long delayMs) throws Exception {
        int number = log.size();
        ProducerRecord record = load.next(number);
        int partition = record.partition().orElseThrow();
        long sentNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(delayMs);
        load.onAcknowledged(number, sentNanos, new RecordMetadata("canary", partition, number / 2, 0, 3, false));
        log.add(new ConsumerRecord("canary", partition, number / 2, 0, null, record.value(), record.headers()));
        return log.get(number);
    }

    private void deliver(ConsumerRecord record, long nowMs) {
        canary.onDelivered(record, canary.delivered().read(record), nowMs);
    }
}
