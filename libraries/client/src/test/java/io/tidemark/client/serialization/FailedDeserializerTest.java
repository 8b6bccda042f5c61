// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.producer.Producer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class FailedDeserializerTest {
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("a", 0), new TopicPartition("b", 0));
    private static final int RECORDS = 4;

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void neitherPositionsNorReturnedOffsetsPassAnUnprocessedRecord(boolean inKey, boolean isError) {
        try (FakeCluster cluster = new FakeCluster(1);
                Producer producer = Producer.create(cluster.config());
                Consumer consumer = Consumer.create(cluster.config().with("auto.offset.reset", "earliest"))) {
            Map<TopicPartition, Long> next = new HashMap<>();
            for (TopicPartition partition : PARTITIONS) {
                cluster.createTopic(partition.topic(), 1);
                next.put(partition, 0L);
                for (int i = 0; i < RECORDS; i++) {
                    new TypedProducer<>(producer, Serde.STRING, Serde.STRING)
                            .send(partition.topic(), "k", "v")
                            .join();
                }
            }
            consumer.assign(PARTITIONS);
            Deserializer<String> failing = failingTwice(isError);
            var reader = new TypedConsumer<>(consumer, inKey ? failing : Serde.STRING, inKey ? Serde.STRING : failing);

            while (next.values().stream().anyMatch(offset -> offset < RECORDS)) {
                Throwable failure = catchThrowable(() -> reader.poll(Duration.ofSeconds(1))
                        .forEach(record -> next.computeIfPresent(
                                new TopicPartition(record.raw().topic(), 0), (partition, offset) -> {
                                    assertThat(record.raw().offset()).isEqualTo(offset);
                                    return offset + 1;
                                })));
                assertThat(failure instanceof AssertionError).as("%s", failure).isFalse();
                next.forEach((partition, offset) ->
                        assertThat(consumer.position(partition)).isEqualTo(offset));
            }
        }
    }

    private static Deserializer<String> failingTwice(boolean isError) {
        AtomicInteger calls = new AtomicInteger();
        return (topic, bytes) -> {
            int call = calls.incrementAndGet();
            if (call != 2 && call != 3) {
                return "";
            } else if (isError) {
                throw new NoClassDefFoundError("Payment");
            }
            throw new IOException("the schema registry is unavailable");
        };
    }
}
