// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.TopicListing;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The topics that a member subscribes to, and the partitions that existed when it subscribed. Every record of a later
 * partition was written after the subscription, so {@code auto.offset.reset=latest} must not skip any.
 */
final class Subscription implements Supplier<SortedSet<String>> {
    private static final int TIMEOUT_MS = 5_000;

    private final Supplier<SortedSet<String>> topics;
    private final CoordinatorCalls coordinator;
    private volatile @Nullable Map<ByteString, Integer> initialPartitionCounts;

    Subscription(Supplier<SortedSet<String>> topics, CoordinatorCalls coordinator) {
        this.topics = topics;
        this.coordinator = coordinator;
    }

    /** The topic names. Called by the heartbeat thread before each heartbeat. */
    @Override
    public SortedSet<String> get() {
        if (initialPartitionCounts == null) {
            initialPartitionCounts = listPartitionCounts();
        }
        return topics.get();
    }

    /** Whether the partition was created after the subscription. Thread-safe. */
    boolean predates(ByteString topicId, int partition) {
        Map<ByteString, Integer> counts = initialPartitionCounts;
        return counts != null && partition >= counts.getOrDefault(topicId, 0);
    }

    /** Uses the coordinator, because assignments come from its metadata and another node's may be older. */
    private Map<ByteString, Integer> listPartitionCounts() {
        var request = new CoordinatorCalls.Question<>(
                "list topics",
                AdminServiceGrpc.getListTopicsMethod(),
                leaderEpoch -> ListTopicsRequest.getDefaultInstance(),
                response -> ErrorCode.ERROR_CODE_UNSPECIFIED,
                response -> LeaderHint.getDefaultInstance());
        return coordinator.ask(request, TIMEOUT_MS).value().getTopicsList().stream()
                .collect(Collectors.toMap(TopicListing::getTopicId, TopicListing::getPartitionCount));
    }
}
