// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A typed view of a consumer. Subscribe, seek, commit and close through the consumer itself. Not thread-safe. */
public final class TypedConsumer<K, V> {
    private final Consumer consumer;
    private final Deserializer<K> keys;
    private final Deserializer<V> values;

    /** Creates a view of a plain or group consumer. */
    public TypedConsumer(Consumer consumer, Deserializer<K> keys, Deserializer<V> values) {
        this.consumer = consumer;
        this.keys = keys;
        this.values = values;
    }

    /**
     * Polls and deserializes, stopping before the first malformed record. Positions advance only past the records that are
     * returned, so a commit never skips one.
     *
     * @throws DeserializationException if the next record is malformed
     */
    public List<TypedRecord<K, V>> poll(Duration timeout) {
        List<ConsumerRecord> polled = consumer.poll(timeout);
        List<TypedRecord<K, V>> records = new ArrayList<>(polled.size());
        int returned = 0;
        try {
            deserializeInto(records, polled);
            returned = records.size();
            return records;
        } finally {
            rewind(polled.subList(returned, polled.size()));
        }
    }

    private void deserializeInto(List<TypedRecord<K, V>> records, List<ConsumerRecord> polled) {
        try {
            for (ConsumerRecord raw : polled) {
                records.add(new TypedRecord<>(
                        deserialize(keys, raw, "key", raw.key()), deserialize(values, raw, "value", raw.value()), raw));
            }
        } catch (DeserializationException e) {
            if (records.isEmpty()) {
                throw e;
            }
        }
    }

    private static <T> @Nullable T deserialize(
            Deserializer<T> deserializer, ConsumerRecord record, String part, byte @Nullable [] bytes) {
        try {
            return bytes == null ? null : deserializer.deserialize(record.topic(), bytes);
        } catch (IOException | RuntimeException e) {
            throw new DeserializationException(record, part, e);
        }
    }

    private void rewind(List<ConsumerRecord> unread) {
        Map<TopicPartition, Long> firstOffsets = new TreeMap<>();
        for (ConsumerRecord record : unread) {
            firstOffsets.putIfAbsent(new TopicPartition(record.topic(), record.partition()), record.offset());
        }
        firstOffsets.forEach(consumer::seek);
    }
}
