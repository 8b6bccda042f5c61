// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.tls.TlsPeer;
import io.tidemark.wire.ClientIdHeader;
import io.tidemark.wire.FollowerHeader;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the {@link RequestContext} of each gRPC call. A service method obtains it from {@link #current}. */
final class CallContext implements ServerInterceptor {
    /** The caller, as authenticated by an earlier interceptor. */
    static final Context.Key<Principal> PRINCIPAL = Context.keyWithDefault("tidemark-principal", Principal.ANONYMOUS);

    /** The named listener that received the call; empty for the node's own port. */
    static final Context.Key<String> NETWORK = Context.keyWithDefault("tidemark-network", "");

    /** Whether the call's connection uses TLS. */
    static final Context.Key<Boolean> ENCRYPTED = Context.keyWithDefault("tidemark-encrypted", false);

    private static final String LISTENER = "grpc";
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
    /** Outside a call, the caller is anonymous. {@link RequestContext#LOCAL} would be exempt from ACLs. */
    private static final Context.Key<RequestContext> KEY = Context.keyWithDefault(
            "tidemark-request", new RequestContext(Principal.ANONYMOUS, LISTENER, "unknown", ""));

    /** The context of the call that this thread is handling. Read it in the service method, not in a later callback. */
    static RequestContext current() {
        return KEY.get();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        RequestContext context = new RequestContext(
                PRINCIPAL.get(),
                LISTENER,
                peerOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                Objects.requireNonNullElseGet(
                        ClientIdHeader.read(headers), () -> Objects.requireNonNullElse(headers.get(USER_AGENT), "")),
                NETWORK.get(),
                FollowerHeader.isIn(headers));

        boolean encrypted = call.getAttributes().get(TlsPeer.ATTRIBUTE) != null;
        return Contexts.interceptCall(
                Context.current().withValues(KEY, context, ENCRYPTED, encrypted), call, headers, next);
    }

    private static String peerOf(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : String.valueOf(address);
    }
}
