// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.Polling;
import io.tidemark.v1.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.awaitility.core.ConditionFactory;

/** Writes and reads text with Tidemark's own clients. */
record NativeClients(ClientConfig config) {
    static ConditionFactory await() {
        return Polling.await().ignoreExceptionsInstanceOf(TidemarkException.class);
    }

    /** Its transactions outlast any test, unless the settings say otherwise. */
    TransactionalProducer producer(String transactionalId) {
        return TransactionalProducer.create(config.with("transactional.id", transactionalId)
                .with("transaction.timeout.ms", config.values().getOrDefault("transaction.timeout.ms", "600000")));
    }

    NativeClients with(String key, String value) {
        return new NativeClients(config.with(key, value));
    }

    /** The key is the value's first letter. */
    static void send(Producer producer, String topic, int partition, String value) {
        var unused = producer.send(new ProducerRecord(
                topic,
                OptionalInt.of(partition),
                OptionalLong.empty(),
                value.substring(0, 1).getBytes(UTF_8),
                value.getBytes(UTF_8),
                List.of()));
    }

    static String text(ConsumerRecord record) {
        return new String(Objects.requireNonNull(record.value()), UTF_8);
    }

    /** The values up to the topic's current end, in order within each partition. */
    List<String> read(String topic) {
        try (Consumer consumer = Consumer.create(config)) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            List<String> values = new ArrayList<>();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(text(record)));
            }
            return values;
        }
    }

    /** Markers are written after the commit returns. */
    void awaitExactly(String topic, String... values) {
        await().untilAsserted(() -> assertThat(read(topic)).containsExactlyInAnyOrder(values));
    }

    static void assertAborts(TransactionalProducer producer, ErrorCode... codes) {
        assertThatThrownBy(producer::commit).isInstanceOfSatisfying(TidemarkException.class, failure -> {
            assertThat(failure.code()).as(failure.getMessage()).isIn((Object[]) codes);
            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_WRITTEN);
        });
    }
}
