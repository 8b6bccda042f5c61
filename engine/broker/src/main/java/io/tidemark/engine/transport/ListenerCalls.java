// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.transport.connection.ClientListener;
import io.tidemark.engine.transport.connection.ClientListeners;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.ChangeQuorumResponse;
import io.tidemark.v1.ControllerHint;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.QuorumVoter;

/**
 * Confines the calls of named listeners, with or without TLS: it refuses those of nodes, and passes the listener to the
 * request layer, which returns that listener's addresses. The quorum's service is outside that layer, so its addresses
 * are replaced here.
 */
final class ListenerCalls implements ServerInterceptor {
    private final ClientListeners listeners;

    ListenerCalls(ClientListeners listeners) {
        this.listeners = listeners;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ClientListener listener = listeners.at(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        if (listener == null) {
            return next.startCall(call, headers);
        }
        if (RpcPermissions.of(call.getMethodDescriptor().getFullMethodName()) == Permission.CLUSTER_ACTION) {
            refuse(call, listener.name());
            return new ServerCall.Listener<>() {};
        }
        Context context = Context.current().withValue(CallContext.NETWORK, listener.name());
        if (!ControllerServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        QuorumCall<Q, R> quorum = new QuorumCall<>(call, listener.name());
        return quorum.guard(Contexts.interceptCall(context, quorum, headers, next));
    }

    private static void refuse(ServerCall<?, ?> call, String listener) {
        StatusRuntimeException refusal = Faults.refused(
                "NOT_AUTHORIZED",
                new Refusal(
                        ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                        "the listener " + listener
                                + " serves clients only; nodes must use the port of inter.broker.listener.name"));
        call.close(refusal.getStatus(), refusal.getTrailers());
    }

    private final class QuorumCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final String listener;
        private boolean refused;

        QuorumCall(ServerCall<Q, R> call, String listener) {
            super(call);
            this.listener = listener;
        }

        /** A voter names itself as the sender when it looks for the others. */
        ServerCall.Listener<Q> guard(ServerCall.Listener<Q> service) {
            return new SimpleForwardingServerCallListener<>(service) {
                @Override
                public void onMessage(Q request) {
                    if (!refused && request instanceof DescribeQuorumRequest describe && describe.hasSender()) {
                        refused = true;
                        refuse(QuorumCall.this, listener);
                    } else if (!refused) {
                        super.onMessage(request);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!refused) {
                        super.onHalfClose();
                    }
                }
            };
        }

        @Override
        @SuppressWarnings("unchecked") // A response is replaced by one of its own type.
        public void sendMessage(R response) {
            Object visible = response;
            if (response instanceof DescribeQuorumResponse described) {
                DescribeQuorumResponse.Builder quorum = described.toBuilder();
                replace(quorum.getControllerBuilder());
                quorum.getVotersBuilderList().forEach(this::replace);
                if (quorum.hasSelf()) {
                    replace(quorum.getSelfBuilder());
                }
                visible = quorum.build();
            } else if (response instanceof ChangeQuorumResponse changed) {
                ChangeQuorumResponse.Builder quorum = changed.toBuilder();
                if (quorum.hasController()) {
                    replace(quorum.getControllerBuilder());
                }
                quorum.getVotersBuilderList().forEach(this::replace);
                visible = quorum.build();
            }
            super.sendMessage((R) visible);
        }

        private void replace(ControllerHint.Builder controller) {
            if (controller.hasEndpoint()) {
                controller.setEndpoint(MetadataCodec.toProto(addressOf(controller.getNodeId())));
            }
        }

        private void replace(QuorumVoter.Builder voter) {
            voter.clearRaftAddress().setAddress(addressOf(voter.getNodeId()).toString());
        }

        private Endpoint addressOf(int nodeId) {
            return BrokerListeners.orUnreachable(listeners.image(), nodeId, listener);
        }
    }
}
