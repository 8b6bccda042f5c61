// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.netty.channel.Channel;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.Session;
import io.tidemark.engine.transport.connection.ClientListener;
import io.tidemark.engine.transport.connection.ConnectionGate;
import io.tidemark.tls.TlsPeer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Authenticates every gRPC call except health checks. UNAUTHENTICATED is final; UNAVAILABLE asks the client to retry. */
public final class LoginInterceptor extends ServerTransportFilter implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Attributes.Key<ConnectionSessions> SESSIONS = Attributes.Key.create("tidemark-sessions");
    /**
     * A call beyond this is refused as retriable. Its login continues, so the retry does not have to wait. The calls that precede a
     * connection's first login have their own limit, the {@code LoginAllowance}.
     */
    private static final int DEFERRED_MAX = 1_024;

    private final Logins logins;
    private final Context.Key<Principal> principal;
    private final AtomicInteger deferred = new AtomicInteger();

    private LoginInterceptor(Logins logins, Context.Key<Principal> principal) {
        this.logins = logins;
        this.principal = principal;
    }

    /** The interceptors that the server has so far will find the caller under {@code principal}. */
    public static void install(ServerBuilder<?> server, Logins logins, Context.Key<Principal> principal) {
        LoginInterceptor interceptor = new LoginInterceptor(logins, principal);
        server.addTransportFilter(interceptor).intercept(interceptor);
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        Channel channel = Objects.requireNonNull(transport.get(ConnectionGate.CHANNEL));
        Peer peer = Logins.peerOf("grpc", channel, transport.get(TlsPeer.ATTRIBUTE));
        return transport.toBuilder()
                .set(SESSIONS, new ConnectionSessions(logins.of(ClientListener.nameOf(channel)), channel, peer))
                .build();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ConnectionSessions connection =
                Objects.requireNonNull(call.getAttributes().get(SESSIONS));
        if (HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        CompletableFuture<Session> login = connection.login(headers.get(AUTHORIZATION));
        headers.discardAll(AUTHORIZATION);
        if (login.isDone()) {
            return start(connection, login, call, headers, next);
        }
        int counted = connection.hasLoggedIn() ? 1 : 0;
        if (counted > 0 && deferred.get() >= DEFERRED_MAX) {
            return refuse(call, LoginException.busy("too many calls are waiting for a login"));
        }
        deferred.addAndGet(counted);
        DeferredCall<Q, R> waiting = new DeferredCall<>(call);
        Future<?> unused = login.whenCompleteAsync(
                (session, failure) -> {
                    deferred.addAndGet(-counted);
                    waiting.start(() -> start(connection, login, waiting, headers, next));
                },
                Context.current().fixedContextExecutor(connection.executor()));
        return waiting.listener();
    }

    private <Q, R> ServerCall.Listener<Q> start(
            ConnectionSessions connection,
            CompletableFuture<Session> login,
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next) {
        Session session;
        try {
            session = login.join();
        } catch (CompletionException failed) {
            return refuse(call, LoginException.of(failed));
        }
        if (!session.isValid()) {
            return refuse(call, LoginException.busy(SessionCall.ENDED));
        }
        String noRoom = connection.claim(session);
        if (noRoom != null) {
            return refuse(call, LoginException.busy(noRoom));
        }
        logins.authenticator().events().onRequest(connection.peer(), session);
        Context context = Context.current().withValue(principal, session.principal());
        if (session.isAnonymous() && !call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return counting(Contexts.interceptCall(context, call, headers, next), connection.peer(), session);
        }
        if (session.isAnonymous() || session.principal().isNode()) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        SessionCall<Q, R> bound = new SessionCall<>(call, session);
        return bound.watch(Contexts.interceptCall(context, bound, headers, next), connection.calls());
    }

    /** A producer keeps one stream open, and must stay visible in the metrics that guide a migration. */
    private <Q> ServerCall.Listener<Q> counting(ServerCall.Listener<Q> service, Peer peer, Session session) {
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q message) {
                logins.authenticator().events().onRequest(peer, session);
                super.onMessage(message);
            }
        };
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, LoginException failure) {
        call.close(
                (failure.isRetriable() ? Status.UNAVAILABLE : Status.UNAUTHENTICATED).withDescription(failure.reason()),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
