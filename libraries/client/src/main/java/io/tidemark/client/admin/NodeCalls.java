// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.grpc.MethodDescriptor;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeNodeSecurityRequest;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeReplicasRequest;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.NodeServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** The calls of {@link Admin} that ask one particular node, without a retry. */
final class NodeCalls {
    /** How long to wait for a particular node. */
    private static final int ONE_NODE_TIMEOUT_MS = 2_000;

    private static final DescribeQuorumRequest OWN_VIEW =
            DescribeQuorumRequest.newBuilder().setDirect(true).build();

    private final Connections connections;

    NodeCalls(Connections connections) {
        this.connections = connections;
    }

    DescribeReplicasResponse describeReplicas(BrokerDescription broker, List<String> topics) {
        NodeAddress node = NodeAddress.of(broker.getEndpoint());
        String what = "describe the replicas of broker " + broker.getBrokerId();
        DescribeReplicasRequest request =
                DescribeReplicasRequest.newBuilder().addAllTopics(topics).build();
        try {
            return askOne(what, node, AdminServiceGrpc.getDescribeReplicasMethod(), request);
        } catch (ExecutionException e) {
            CallFault fault = CallFault.of(e);
            throw new TidemarkException(fault.code(), what + ": " + fault.message(), Outcome.NOT_WRITTEN);
        }
    }

    Optional<DescribeNodeSecurityResponse> describeNodeSecurity(NodeAddress node) {
        var request = DescribeNodeSecurityRequest.getDefaultInstance();
        String what = "describe the security of " + node;
        return askIfServed(what, node, NodeServiceGrpc.getDescribeNodeSecurityMethod(), request);
    }

    boolean hasQuorumRole(NodeAddress node) {
        return askIfServed("probe " + node, node, ControllerServiceGrpc.getDescribeQuorumMethod(), OWN_VIEW)
                .isPresent();
    }

    boolean lacksController(NodeAddress node) {
        String what = "probe " + node;
        try {
            return askIfServed(
                            what,
                            node,
                            AdminServiceGrpc.getDescribeClusterMethod(),
                            DescribeClusterRequest.getDefaultInstance())
                    .map(DescribeClusterResponse::getControllerId)
                    .or(() -> askIfServed(what, node, ControllerServiceGrpc.getDescribeQuorumMethod(), OWN_VIEW)
                            .map(quorum -> quorum.getController().getNodeId()))
                    .filter(controllerId -> controllerId < 0)
                    .isPresent();
        } catch (TidemarkException silent) {
            return false;
        }
    }

    private <Q, R> Optional<R> askIfServed(String what, NodeAddress node, MethodDescriptor<Q, R> method, Q request) {
        try {
            return Optional.of(askOne(what, node, method, request));
        } catch (ExecutionException e) {
            CallFault fault = CallFault.of(e);
            if (fault.code() == ErrorCode.ERROR_CODE_INVALID_REQUEST) {
                return Optional.empty();
            }
            throw new TidemarkException(fault.code(), what + ": " + fault.message(), Outcome.NOT_WRITTEN);
        }
    }

    boolean answers(NodeAddress node) {
        try {
            askOne("ask " + node, node, ControllerServiceGrpc.getDescribeQuorumMethod(), OWN_VIEW);
            return true;
        } catch (ExecutionException e) {
            CallFault fault = CallFault.of(e);
            // Any other refusal is an answer.
            return !fault.isConnectionFault() && fault.code() != ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
        }
    }

    private <Q, R> R askOne(String what, NodeAddress node, MethodDescriptor<Q, R> method, Q request)
            throws ExecutionException {
        return connections.ask(node, method, request, ONE_NODE_TIMEOUT_MS, new Pause(what, Outcome.NOT_WRITTEN));
    }
}
