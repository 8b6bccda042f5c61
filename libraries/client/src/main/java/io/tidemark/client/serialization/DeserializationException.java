// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import java.util.Locale;

/** A record could not be deserialized. The consumer stays at that record until the application seeks past it. */
public final class DeserializationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ConsumerRecord record;

    DeserializationException(ConsumerRecord record, String part, Exception cause) {
        super(
                String.format(
                        Locale.ROOT,
                        "cannot deserialize the %s at offset %s of %s-%s (%s): fix the deserializer, or seek past the record",
                        part,
                        record.offset(),
                        record.topic(),
                        record.partition(),
                        cause),
                cause);
        this.record = record;
    }

    /** The record's partition. */
    public TopicPartition partition() {
        return new TopicPartition(record.topic(), record.partition());
    }

    /** The record as read, for example to copy it to a dead-letter topic. */
    public ConsumerRecord record() {
        return record;
    }
}
