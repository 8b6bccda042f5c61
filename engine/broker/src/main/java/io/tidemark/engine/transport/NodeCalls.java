// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.tls.TlsMode;
import io.tidemark.tls.TlsPeer;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.ErrorCode;
import java.util.Objects;
import java.util.OptionalInt;

/** Reserves the calls between nodes for node certificates, and ends a call in which a node claims to be another. */
final class NodeCalls implements ServerInterceptor {
    private final TlsMode mode;

    NodeCalls(TlsMode mode) {
        this.mode = mode;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        TlsPeer verified = call.getAttributes().get(TlsPeer.ATTRIBUTE);
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        boolean nodeOnly = RpcPermissions.of(method.getFullMethodName()) == Permission.CLUSTER_ACTION;
        boolean mayNameSender = nodeOnly || ControllerServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
        if (!mayNameSender || (verified == null && mode.acceptsPlaintext())) {
            return next.startCall(call, headers);
        }
        TlsPeer peer = Objects.requireNonNullElse(verified, TlsPeer.ANONYMOUS);
        if (nodeOnly && !peer.isNode()) {
            deny(
                    call,
                    method.getBareMethodName()
                            + " is reserved for the nodes of this cluster and needs a node certificate");
            return new ServerCall.Listener<>() {};
        }
        ServerCall<Q, R> closable = new Closable<>(call);
        return new SimpleForwardingServerCallListener<Q>(next.startCall(closable, headers)) {
            private boolean denied;

            @Override
            public void onMessage(Q request) {
                if (denied) {
                    return;
                }
                OptionalInt sender = Senders.of(request);
                denied = sender.isPresent() && !(peer.isNode() && sender.getAsInt() == peer.nodeId());
                if (denied) {
                    deny(
                            closable,
                            "only the certificate of node " + sender.getAsInt() + " may send requests as that node");
                } else {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (!denied) {
                    super.onHalfClose();
                }
            }
        };
    }

    private void deny(ServerCall<?, ?> call, String message) {
        StatusRuntimeException refusal =
                Faults.refused("NOT_AUTHORIZED", new Refusal(ErrorCode.ERROR_CODE_NOT_AUTHORIZED, message));
        call.close(refusal.getStatus(), refusal.getTrailers());
    }

    /** A call that can be closed while another thread responds to earlier requests. gRPC would throw on that thread. */
    private static final class Closable<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private boolean closed;

        Closable(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R response) {
            if (!closed) {
                super.sendMessage(response);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }
}
