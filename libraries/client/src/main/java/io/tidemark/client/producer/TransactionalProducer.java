// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Writes records and consumer offsets in transactions, one at a time. Consumers that read committed, the default, see all
 * records of a transaction or none.
 *
 * <p>Any thread may send, but the other methods must not be called concurrently or from a send callback. They block for at
 * most {@code max.block.ms} and fail with {@link io.tidemark.client.TidemarkException}. The code {@code
 * ERROR_CODE_PRODUCER_FENCED} is final: a newer producer has taken the transactional id, and this one can only be closed.
 * Closing aborts an open transaction.
 */
public interface TransactionalProducer extends Producer {
    /**
     * Takes over {@code transactional.id}: fences every earlier producer with that id and aborts its open transaction.
     *
     * @throws IllegalArgumentException if {@code transactional.id} is not set, or idempotence is off
     */
    static TransactionalProducer create(ClientConfig config) {
        return new GrpcTransactionalProducer(config);
    }

    /**
     * Starts a transaction. The cluster aborts it {@code transaction.timeout.ms} after its first write.
     *
     * @throws IllegalStateException if a transaction is open, or the outcome of the last commit is unknown
     */
    void begin();

    /**
     * Adds a record to the transaction. A completed future does not mean that the record is committed. If this method throws or
     * the record fails, the commit fails too, so there is no need to check the future. That includes a record that is sent while
     * the commit waits for the others. Cancelling the future does not withdraw the record.
     *
     * @throws IllegalStateException if no transaction is open
     */
    @Override
    CompletableFuture<RecordMetadata> send(ProducerRecord record);

    /**
     * Adds a group's offsets to the transaction. The commit sends them, and aborts if they are refused or this method has thrown.
     *
     * @param offsets for each partition, the offset of the next record to read
     * @param member the consumer's current {@link io.tidemark.client.consumer.GroupConsumer#groupMetadata}; it is refused
     *     if the member has lost its partitions or its epoch has changed
     * @throws IllegalStateException if no transaction is open
     */
    void sendOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata member);

    /**
     * Waits for the transaction's records, then commits it.
     *
     * @throws io.tidemark.client.TidemarkException with outcome {@code NOT_WRITTEN} if the transaction is aborted: begin
     *     another one and send its records again. With outcome {@code UNKNOWN} it may be committed: call this method again to
     *     find out, or close the producer.
     * @throws IllegalStateException if no transaction is open
     */
    void commit();

    /**
     * Aborts the open transaction, if there is one. It will never commit, even if this call fails to reach the cluster; the
     * next {@link #begin} then completes the abort.
     *
     * @throws IllegalStateException if the outcome of the last commit is unknown
     */
    void abort();
}
