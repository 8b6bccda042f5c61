// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.metadata.ClientConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * A member of the share group named by {@code group.id}, which reads topics as a work queue (KIP-932). Members read the same
 * partitions, and each record is locked for one of them until it is acknowledged or its lock expires. Delivery is at least once, in
 * no particular order. Not thread-safe, except for {@link #wakeup}.
 *
 * <pre>{@code
 * try (ShareConsumer worker = ShareConsumer.create(config.with("group.id", "workers"))) {
 *     worker.subscribe(List.of("jobs"));
 *     while (running) {
 *         for (ShareRecord job : worker.poll(Duration.ofSeconds(1))) {
 *             worker.acknowledge(job, process(job.record()) ? Acknowledgement.ACCEPT : Acknowledgement.RELEASE);
 *         }
 *         worker.commitSync();
 *     }
 * }
 * }</pre>
 *
 * <p>The group's configs set where it starts, its isolation level and the duration of a lock; {@code auto.offset.reset} and {@code
 * isolation.level} do not apply. A background thread sends heartbeats as long as {@link #poll} is called at least every {@code
 * max.poll.interval.ms}.
 */
public interface ShareConsumer extends AutoCloseable {
    /**
     * Connects on first use; close it to leave the group and release threads and connections.
     *
     * @throws IllegalArgumentException without a {@code group.id}
     */
    static ShareConsumer create(ClientConfig config) {
        return new GrpcShareConsumer(config);
    }

    /** Subscribes to these topics, replacing any earlier subscription. They need not exist yet. With none, it leaves the group. */
    void subscribe(Collection<String> topics);

    /**
     * Sends the acknowledgements so far, and returns up to {@code max.poll.records} records as soon as there are some; empty after
     * {@code timeout}. A poll that finds records waits for their locks, for up to a second beyond its timeout. Records of earlier
     * polls stay locked. A record that no poll returns uses up no delivery.
     *
     * @throws io.tidemark.client.TidemarkException if access is denied, the id belongs to a consumer group, the cluster has no share
     *     groups, or a batch is corrupt
     * @throws IllegalStateException without a subscription
     */
    List<ShareRecord> poll(Duration timeout);

    /**
     * Records a verdict, which the next {@link #poll}, {@link #commitSync} or {@link #close} sends. Nothing is accepted implicitly.
     *
     * @throws IllegalStateException if the record already has a verdict other than {@link Acknowledgement#RENEW}
     * @throws IllegalArgumentException if another consumer returned the record
     */
    void acknowledge(ShareRecord record, Acknowledgement verdict);

    /**
     * Releases a record that the application has not started to process, as when it stops in the middle of a poll's records. Unlike
     * {@link Acknowledgement#RELEASE}, that delivery does not count towards the limit. Otherwise
     * it is a verdict like those of {@link #acknowledge}.
     */
    default void giveBack(ShareRecord record) {
        acknowledge(record, Acknowledgement.RELEASE);
    }

    /**
     * Returns once all acknowledgements since the last call are committed. Blocks for at most {@code default.api.timeout.ms}.
     *
     * @throws io.tidemark.client.TidemarkException if one has failed, as when its lock expired or its partition's leader changed.
     *     It is not retried, and its record may be delivered again. The consumer remains usable.
     */
    void commitSync();

    /** Makes the current or next poll return immediately, without an exception. Thread-safe. */
    void wakeup();

    /** Sends the remaining acknowledgements, releases all other records and leaves the group. It only logs a failure. */
    @Override
    void close();
}
