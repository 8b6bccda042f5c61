// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.TopicPartition;
import java.util.Collection;

/** Receives assignment changes. Called from poll, unsubscribe and close, on the calling thread. */
public interface RebalanceListener {
    /** Does nothing. */
    RebalanceListener NONE = new RebalanceListener() {};

    /** Called after partitions are added to the assignment, before any of their records are returned. */
    default void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

    /**
     * Called before partitions are revoked; this is the last chance to commit their offsets. No other member reads them
     * until this returns or {@code max.poll.interval.ms} passes.
     */
    default void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

    /** Called when partitions were lost. Other members may already own them, and commits are rejected. */
    default void onPartitionsLost(Collection<TopicPartition> partitions) {
        onPartitionsRevoked(partitions);
    }
}
