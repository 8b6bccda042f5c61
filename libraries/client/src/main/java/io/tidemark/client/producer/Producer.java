// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Writes records. Thread-safe. Records that one thread sends to one partition are written in that order. With {@code
 * enable.idempotence}, the default, retries within {@code delivery.timeout.ms} never duplicate a record.
 */
public interface Producer extends AutoCloseable {
    /** Connects on first use; close it to send what is queued and release threads and connections. */
    static Producer create(ClientConfig config) {
        if (!config.get(ClientKeys.TRANSACTIONAL_ID).isEmpty()) {
            throw new IllegalArgumentException(
                    "transactional.id is set: use TransactionalProducer.create, or remove it");
        }
        return new GrpcProducer(config);
    }

    /**
     * Queues a record. Blocks for at most {@code max.block.ms} while waiting for topic metadata or {@code
     * buffer.memory}. The future completes on an internal thread, and fails with {@link
     * io.tidemark.client.TidemarkException}. Its callbacks must not block, flush or close the producer.
     */
    CompletableFuture<RecordMetadata> send(ProducerRecord record);

    /** Sends all queued records immediately and waits until each is acknowledged or has failed. */
    void flush();

    /** Flushes, then releases threads and connections. */
    @Override
    void close();

    /**
     * Waits at most {@code timeout} for pending records, then releases threads and connections. Records that are still
     * pending fail, with outcome {@code UNKNOWN} if they may have been written. The default implementation ignores the timeout.
     *
     * @throws IllegalArgumentException if the timeout is negative
     */
    default void close(Duration timeout) {
        close();
    }

    /**
     * A snapshot of this client's metrics by name. Names that end in {@code -total} are counters; the others are gauges.
     * Thread-safe. The default implementation has none.
     */
    default Map<String, Long> metrics() {
        return Map.of();
    }
}
