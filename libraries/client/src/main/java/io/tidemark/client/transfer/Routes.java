// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.ClusterView;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.ErrorCode;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** Finds the leaders of partitions and calls them. Thread-safe. */
final class Routes implements AutoCloseable {
    /** How long a broker's metadata may lag before its report of a missing topic or another owner is believed. */
    static final int METADATA_LAG_MS = 1_500;

    private final Connections connections;
    private final ClusterMetadata metadata;

    Routes(ClientConfig config) {
        this.connections = Connections.of(config);
        this.metadata = new ClusterMetadata(config, connections);
    }

    /** The leader under the partition's name, which checks the topic id itself. */
    Optional<NodeAddress> leaderOf(TransferPartition partition) {
        ClusterView view = metadata.view();
        LeaderView leader = view.leader(partition.byName());
        if (leader == null) {
            // A recreated topic may have fewer partitions. Any of its leaders can report that.
            leader = view.leader(new TopicPartition(partition.topic(), 0));
        }
        return Optional.ofNullable(leader).map(LeaderView::address);
    }

    /** Empty unless the cached metadata describes this incarnation of the topic. */
    OptionalInt leaderEpochOf(TransferPartition partition) {
        ClusterView view = metadata.view();
        TopicView topic = view.topic(partition.topic());
        LeaderView leader = view.leader(partition.byName());
        return topic != null && leader != null && topic.topicId().equals(partition.topicId())
                ? OptionalInt.of(leader.leaderEpoch())
                : OptionalInt.empty();
    }

    void refresh(TransferPartition partition) {
        metadata.requestUpdate(partition.topic());
    }

    void forget(TransferPartition partition) {
        metadata.forget(partition.topic());
    }

    /** Why {@link #leaderOf} is empty. */
    CallFault noLeader(TransferPartition partition) {
        CallFault denied = metadata.accessFailure(partition.topic());
        if (denied != null) {
            return denied;
        }
        if (metadata.isGone(partition.topic())) {
            return new CallFault(
                    ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, "the topic does not exist", true, false);
        }
        String reason = metadata.view().topic(partition.topic()) == null
                ? "no node has described the topic (" + metadata.lastFault() + ")"
                : "the partition has no leader";
        return new CallFault(ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE, reason, true, false);
    }

    <Q, R> CompletableFuture<R> call(
            NodeAddress node, Lane lane, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        ManagedChannel channel = connections.channel(node, lane);
        CompletableFuture<R> response = UnaryCall.start(channel, method, request, timeoutMs);
        UnaryCall.whenDone(response, (value, failure) -> {
            if (failure != null && CallFault.of(failure).isConnectionFault()) {
                connections.drop(node, lane, channel);
            }
        });
        return response;
    }

    static boolean isTransient(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_UNKNOWN_SERVER_ERROR,
                    ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                    ERROR_CODE_FENCED_LEADER_EPOCH,
                    ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                    ERROR_CODE_LEADER_NOT_AVAILABLE,
                    ERROR_CODE_NOT_ENOUGH_REPLICAS,
                    ERROR_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    ERROR_CODE_REQUEST_TIMED_OUT,
                    ERROR_CODE_OFFSET_NOT_AVAILABLE,
                    ERROR_CODE_LOG_OFFLINE,
                    ERROR_CODE_DISK_FULL,
                    ERROR_CODE_OVERLOADED,
                    ERROR_CODE_TOPIC_RESTORING -> true;
            default -> false;
        };
    }

    static boolean isMissingTopic(ErrorCode error) {
        return error == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION
                || error == ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID;
    }

    @Override
    public void close() {
        metadata.close();
        connections.close();
    }
}
