// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.ClientConfig;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A consumer in the group named by {@code group.id}. It commits offsets and, once subscribed, reads the partitions that
 * the coordinator assigns to it (KIP-848). Not thread-safe, except where a method says so.
 *
 * <p>A background thread sends heartbeats as long as {@link #poll} is called at least every {@code
 * max.poll.interval.ms}. Partitions are revoked and assigned inside {@link #poll}. A newly assigned partition starts at
 * its committed offset, or according to {@code auto.offset.reset} if it has none, which by default is the oldest record.
 *
 * <p>With {@code auto.offset.reset=latest}, a partition that was created after this member subscribed starts at its first
 * record. That includes the partitions of a recreated topic.
 */
public interface GroupConsumer extends Consumer {
    /** Connects on first use; close it to leave the group and release threads and connections. */
    static GroupConsumer create(ClientConfig config) {
        return new SubscribedConsumer(config);
    }

    /** Subscribes to these topics, replacing any earlier subscription. */
    void subscribe(Collection<String> topics, RebalanceListener listener);

    /** Subscribes to all matching topics, including future ones. The topic list is refreshed every five seconds. */
    void subscribe(Pattern pattern, RebalanceListener listener);

    /** Subscribes to these topics without a rebalance listener. */
    default void subscribe(Collection<String> topics) {
        subscribe(topics, RebalanceListener.NONE);
    }

    /** Subscribes to all matching topics without a rebalance listener. */
    default void subscribe(Pattern pattern) {
        subscribe(pattern, RebalanceListener.NONE);
    }

    /** Leaves the group. */
    void unsubscribe();

    /** The currently assigned partitions. */
    SortedSet<TopicPartition> assignment();

    /** This member's identity and epoch. The epoch changes with each rebalance. */
    ConsumerGroupMetadata groupMetadata();

    /** Commits all records returned by polls so far. Blocks for at most {@code default.api.timeout.ms}. */
    void commitSync();

    /**
     * Commits the given offsets.
     *
     * @throws io.tidemark.client.TidemarkException if the commit fails; its outcome says whether it may have been
     *     applied
     */
    void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets);

    /**
     * Commits the current positions without waiting. Commits are applied in order.
     *
     * @param callback called from a later poll or close, with the offsets and the failure, or null on success
     */
    void commitAsync(BiConsumer<Map<TopicPartition, OffsetAndMetadata>, @Nullable RuntimeException> callback);

    /** Committed offsets; a partition without one is left out. */
    Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions);
}
