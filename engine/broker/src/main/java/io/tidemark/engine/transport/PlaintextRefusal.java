// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.tidemark.engine.transport.connection.ClientListener;
import io.tidemark.engine.transport.connection.ClientListeners;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.TlsPeer;
import java.util.Objects;
import javax.net.ssl.SSLException;

/** Fails plaintext calls with a final error. Health checks pass, because Kubernetes' gRPC probes cannot use TLS. */
final class PlaintextRefusal implements ServerInterceptor {
    private final NodeTls nodeTls;
    private final ClientListeners listeners;

    PlaintextRefusal(NodeTls nodeTls, ClientListeners listeners) {
        this.nodeTls = nodeTls;
        this.listeners = listeners;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ClientListener named = listeners.at(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        NodeTls tls = named == null ? nodeTls : Objects.requireNonNull(named.tls());
        if (tls.allowsPlaintextClients()
                || call.getAttributes().get(TlsPeer.ATTRIBUTE) != null
                || HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        tls.onHandshakeFailed(
                String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                new SSLException("the peer uses plaintext"));
        StatusRuntimeException refusal = Faults.unauthenticated(
                "TLS_REQUIRED",
                "this node requires TLS; set security.protocol to SSL or SASL_SSL, and ssl.ca.location to the cluster's CA");
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
