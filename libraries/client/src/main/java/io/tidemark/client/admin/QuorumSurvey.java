// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.VoterReplication;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Describes the quorum. A node that is cut off sees no leader although the others have one, so every node is asked before that
 * view is believed. Thread-safe.
 */
record QuorumSurvey(AnyNodeCalls anyNode, ClusterMetadata metadata, Connections connections, int timeoutMs) {
    private static final String WHAT = "describe the quorum";
    private static final int VIEW_TIMEOUT_MS = 2_000;

    /** The controller's check of the voters takes up to two seconds. */
    private static final int CHECK_TIMEOUT_MS = 5_000;

    DescribeQuorumResponse describe(DescribeQuorumRequest request) {
        DescribeQuorumResponse first = anyNode.ask(
                        new Question<>(
                                WHAT,
                                ControllerServiceGrpc.getDescribeQuorumMethod(),
                                request,
                                answer -> ErrorCode.ERROR_CODE_UNSPECIFIED),
                        timeoutMs)
                .value();
        if (isWorking(first)) {
            return first;
        }
        Set<NodeAddress> brokers = brokers();
        // Brokers come first, because only they can serve the caller's next requests.
        Set<NodeAddress> nodes = new LinkedHashSet<>(brokers);
        first.getVotersList().forEach(voter -> nodes.add(NodeAddress.parse(voter.getAddress())));
        Map<NodeAddress, CompletableFuture<DescribeQuorumResponse>> views = new LinkedHashMap<>();
        nodes.forEach(
                node -> views.put(node, start(node, DescribeQuorumRequest.getDefaultInstance(), VIEW_TIMEOUT_MS)));
        for (var entry : views.entrySet()) {
            DescribeQuorumResponse view = await(entry.getValue());
            if (namesOtherLeader(view, first)) {
                DescribeQuorumResponse second =
                        request.getCheckReplication() ? await(start(entry.getKey(), request, CHECK_TIMEOUT_MS)) : view;
                if (isWorking(second)) {
                    if (brokers.contains(entry.getKey())) {
                        anyNode.prefer(entry.getKey());
                    }
                    return second;
                }
            }
        }
        return first;
    }

    private static boolean isWorking(DescribeQuorumResponse quorum) {
        long replicating = quorum.getReplicationList().stream()
                .filter(VoterReplication::getReplicating)
                .count();
        return hasLeader(quorum)
                && (quorum.getReplicationCount() == 0 || 2 * replicating > quorum.getReplicationCount());
    }

    private static boolean hasLeader(DescribeQuorumResponse quorum) {
        return quorum.hasController() && quorum.getController().getNodeId() >= 0;
    }

    /** A leader that has just been cut off still names itself, in an older term or in the one already checked. */
    private static boolean namesOtherLeader(DescribeQuorumResponse view, DescribeQuorumResponse first) {
        return hasLeader(view)
                && view.getClusterId().equals(first.getClusterId())
                && (hasLeader(first) ? view.getTerm() > first.getTerm() : view.getTerm() >= first.getTerm());
    }

    /** The registered brokers, then the bootstrap addresses. */
    private Set<NodeAddress> brokers() {
        Set<NodeAddress> brokers = new LinkedHashSet<>();
        try {
            anyNode
                    .ask(
                            new Question<>(
                                    WHAT,
                                    AdminServiceGrpc.getDescribeClusterMethod(),
                                    DescribeClusterRequest.getDefaultInstance(),
                                    answer -> ErrorCode.ERROR_CODE_UNSPECIFIED),
                            VIEW_TIMEOUT_MS)
                    .value()
                    .getBrokersList()
                    .stream()
                    .filter(broker -> broker.getEndpoint().getPort() > 0)
                    .forEach(broker -> brokers.add(NodeAddress.of(broker.getEndpoint())));
        } catch (TidemarkException dedicatedVoter) {
            // It serves no such request, and its list of voters must do.
            return new LinkedHashSet<>(metadata.nodes());
        }
        brokers.addAll(metadata.nodes());
        return brokers;
    }

    private CompletableFuture<DescribeQuorumResponse> start(
            NodeAddress node, DescribeQuorumRequest request, int limitMs) {
        return UnaryCall.start(
                connections.channel(node, Lane.CONTROL),
                ControllerServiceGrpc.getDescribeQuorumMethod(),
                request,
                limitMs);
    }

    /** A node that fails to respond has an empty view. */
    private static DescribeQuorumResponse await(CompletableFuture<DescribeQuorumResponse> view) {
        try {
            return view.get();
        } catch (ExecutionException silent) {
            return DescribeQuorumResponse.getDefaultInstance();
        } catch (InterruptedException interrupted) {
            throw new Pause(WHAT, Outcome.NOT_WRITTEN).interrupted();
        }
    }
}
