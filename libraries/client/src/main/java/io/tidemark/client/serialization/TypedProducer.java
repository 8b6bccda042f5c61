// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import io.tidemark.client.Header;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.producer.EncodingProducer;
import io.tidemark.client.producer.FailureRelay;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A typed view of a producer. Several views can share one producer, which the caller flushes and closes. */
public final class TypedProducer<K, V> {
    private final Producer producer;
    private final Serializer<K> keys;
    private final Serializer<V> values;

    /** Creates a view that is thread-safe if the serializers are. */
    public TypedProducer(Producer producer, Serializer<K> keys, Serializer<V> values) {
        this.producer = producer;
        this.keys = keys;
        this.values = values;
    }

    /** Sends a record without headers, partitioned by its key. */
    public CompletableFuture<RecordMetadata> send(String topic, @Nullable K key, @Nullable V value) {
        return send(topic, OptionalInt.empty(), OptionalLong.empty(), key, value, List.of());
    }

    /**
     * Serializes and sends a record; the parameters are those of {@link ProducerRecord}. If a serializer throws, the future
     * fails with {@code INVALID_RECORD} and nothing is written. In a transaction, the commit then fails too. A wrapper of a
     * transactional producer must delegate {@code flush} on the calling thread for that. If a wrapper that implements {@link
     * TransactionalProducer} does not, this method throws the failure instead.
     */
    public CompletableFuture<RecordMetadata> send(
            String topic,
            OptionalInt partition,
            OptionalLong timestampMs,
            @Nullable K key,
            @Nullable V value,
            List<Header> headers) {
        Supplier<ProducerRecord> encoder = () -> new ProducerRecord(
                topic, partition, timestampMs, serialize(keys, topic, key), serialize(values, topic, value), headers);
        if (!(producer instanceof EncodingProducer)) {
            return sendOrReport(encoder);
        }
        @SuppressWarnings("unchecked")
        var transactional = (EncodingProducer<ProducerRecord, RecordMetadata>) producer;
        try {
            return transactional.sendEncoded(encoder);
        } catch (TidemarkException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Any other producer may be a wrapper of a transactional one. */
    private CompletableFuture<RecordMetadata> sendOrReport(Supplier<ProducerRecord> encoder) {
        ProducerRecord record = null;
        try {
            record = encoder.get();
            return producer.send(record);
        } catch (Throwable e) {
            boolean mayGoUnchecked =
                    FailureRelay.report(producer::flush, e) || !(producer instanceof TransactionalProducer);
            if (mayGoUnchecked && record == null && e instanceof TidemarkException) {
                return CompletableFuture.failedFuture(e);
            }
            throw e;
        }
    }

    private static <T> byte @Nullable [] serialize(Serializer<T> serializer, String topic, @Nullable T value) {
        try {
            return value == null ? null : serializer.serialize(topic, value);
        } catch (IOException | RuntimeException e) {
            TidemarkException failure = new TidemarkException(
                    ErrorCode.ERROR_CODE_INVALID_RECORD,
                    "cannot serialize a record for topic " + topic + ": " + e,
                    Outcome.NOT_WRITTEN);
            failure.initCause(e);
            throw failure;
        }
    }
}
