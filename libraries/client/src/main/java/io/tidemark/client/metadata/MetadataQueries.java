// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.grpc.ManagedChannel;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.DescribeTopicsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Queries several nodes in parallel for topics and brokers, so that a dead, slow or lagging node does not delay the
 * others. Late responses are still used. At most one query per node is in flight.
 */
final class MetadataQueries {
    private static final int NODES_PER_QUERY = 3;
    private static final int QUERY_TIMEOUT_MS = 2_000;
    private static final int ANSWER_WAIT_MS = 100;

    private final Connections connections;
    private final ObjLongConsumer<DescribeTopicsResponse> onTopics;
    private final BiPredicate<NodeAddress, DescribeClusterResponse> onCluster;
    private final BiConsumer<NodeAddress, CallFault> onFailure;
    private final Consumer<DescribeTopicsResponse> onOtherTopics;
    private final Set<NodeAddress> open = ConcurrentHashMap.newKeySet();
    private volatile String lastFault = "no response yet";
    private int cursor;
    private long rounds;

    /** {@code onOtherTopics} gets the responses of other clusters. */
    MetadataQueries(
            Connections connections,
            ObjLongConsumer<DescribeTopicsResponse> onTopics,
            BiPredicate<NodeAddress, DescribeClusterResponse> onCluster,
            BiConsumer<NodeAddress, CallFault> onFailure,
            Consumer<DescribeTopicsResponse> onOtherTopics) {
        this.onOtherTopics = onOtherTopics;
        this.onFailure = onFailure;
        this.connections = connections;
        this.onTopics = onTopics;
        this.onCluster = onCluster;
    }

    String lastFault() {
        return lastFault;
    }

    /** Sends the queries, and waits until one succeeds, all fail, or a short time has passed. */
    void ask(List<NodeAddress> nodes, Set<String> topics) {
        List<NodeAddress> targets = nextTargets(nodes);
        if (targets.isEmpty()) {
            return;
        }
        CompletableFuture<@Nullable Void> firstGood = new CompletableFuture<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        long round = ++rounds;
        for (NodeAddress target : targets) {
            answers.add(askOne(target, topics, round).thenRun(() -> firstGood.complete(null)));
        }
        CompletableFuture<?> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
        await(CompletableFuture.anyOf(firstGood, all.handle((done, failure) -> "all")));
    }

    private static void await(CompletableFuture<?> enough) {
        try {
            enough.get(ANSWER_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failures are handled before", e);
        } catch (TimeoutException e) {
            // Late responses are still used; meanwhile other nodes are queried.
        }
    }

    private List<NodeAddress> nextTargets(List<NodeAddress> nodes) {
        List<NodeAddress> targets = new ArrayList<>();
        for (int i = 0; i < nodes.size() && targets.size() < NODES_PER_QUERY; i++) {
            NodeAddress node = nodes.get(Math.floorMod(cursor + i, nodes.size()));
            if (open.add(node)) {
                targets.add(node);
            }
        }
        cursor++;
        return targets;
    }

    private CompletableFuture<?> askOne(NodeAddress node, Set<String> topics, long round) {
        ManagedChannel channel;
        try {
            channel = connections.channel(node, Lane.CONTROL);
        } catch (IllegalStateException e) {
            open.remove(node);
            return CompletableFuture.failedFuture(e);
        }
        DescribeTopicsRequest request =
                DescribeTopicsRequest.newBuilder().addAllNames(topics).build();
        CompletableFuture<DescribeClusterResponse> brokers = UnaryCall.start(
                channel,
                AdminServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance(),
                QUERY_TIMEOUT_MS);
        CompletableFuture<Boolean> cluster = brokers.thenApply(response -> onCluster.test(node, response));
        CompletableFuture<Void> described = UnaryCall.start(
                        channel, AdminServiceGrpc.getDescribeTopicsMethod(), request, QUERY_TIMEOUT_MS)
                .thenAcceptBoth(cluster, (response, isOwnCluster) -> {
                    // The client may have moved between the two responses.
                    if (isOwnCluster && onCluster.test(node, brokers.join())) {
                        onTopics.accept(response, round);
                    } else {
                        lastFault = node + " belongs to another cluster";
                        onOtherTopics.accept(response);
                    }
                });
        return CompletableFuture.allOf(cluster, described)
                .whenComplete((done, failure) -> onDone(node, channel, failure));
    }

    private void onDone(NodeAddress node, ManagedChannel channel, @Nullable Throwable failure) {
        open.remove(node);
        if (failure != null) {
            CallFault fault = CallFault.of(failure);
            lastFault = node + " " + fault.message();
            onFailure.accept(node, fault);
            if (fault.isConnectionFault()) {
                connections.drop(node, Lane.CONTROL, channel);
            }
        }
    }
}
