// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.tidemark.engine.observe.HttpPage;
import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.Session;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates, authorizes and serves one HTTP request, then closes the connection. */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int LINE_MAX_BYTES = 4 << 10;

    private final Authenticator authenticator;
    private final Peer peer;
    private final HttpRoutes routes;
    private final Pages pages;
    private boolean requested;

    /** Serves a page that the caller may read. */
    interface Pages {
        void serve(Channel channel, HttpReply reply, String path, Supplier<HttpPage> page);
    }

    HttpConnection(Authenticator authenticator, Peer peer, HttpRoutes routes, Pages pages) {
        this.authenticator = authenticator;
        this.peer = peer;
        this.routes = routes;
        this.pages = pages;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel().closeFuture().addListener(closed -> authenticator.abandon(peer));
        ctx.pipeline()
                .addBefore(
                        ctx.name(),
                        "http",
                        new HttpServerCodec(
                                LINE_MAX_BYTES, Authenticator.CREDENTIAL_MAX_CHARS + LINE_MAX_BYTES, LINE_MAX_BYTES));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
        if (message instanceof HttpRequest request) {
            if (requested) {
                ctx.close();
            } else {
                requested = true;
                route(ctx.channel(), request);
            }
        }
    }

    private void route(Channel channel, HttpRequest request) {
        String path = new QueryStringDecoder(request.uri()).rawPath().replaceFirst("/$", "");
        Supplier<HttpPage> page = routes.pages().get(path);
        HttpReply reply = new HttpReply(channel, request.protocolVersion());
        if (request.decoderResult().isFailure()) {
            reply.send(HttpRoutes.error(400, "the request is malformed or its headers are too large"));
        } else if (page == null) {
            reply.send(HttpRoutes.error(
                    404, "the pages are " + new TreeSet<>(routes.pages().keySet())));
        } else if (routes.isOpen(path)) {
            pages.serve(channel, reply, path, page);
        } else {
            login(request.headers().get("authorization"))
                    .handleAsync(
                            (session, failure) ->
                                    failure == null ? admit(session) : refusal(LoginException.of(failure)),
                            channel.eventLoop())
                    .thenAccept(
                            error -> error.ifPresentOrElse(reply::send, () -> pages.serve(channel, reply, path, page)));
        }
    }

    private CompletableFuture<Session> login(@Nullable String authorization) {
        try {
            return authorization == null
                    ? CompletableFuture.completedFuture(authenticator.identify(peer))
                    : authenticator.login(peer, authorization);
        } catch (LoginException refused) {
            authenticator.events().onFailure(peer, "", refused);
            return CompletableFuture.failedFuture(refused);
        }
    }

    private Optional<HttpPage> admit(Session session) {
        authenticator.events().onRequest(peer, session);
        return Optional.ofNullable(routes.denial(peer, session));
    }

    /** A 401 over plaintext would invite the client to send its password in the clear. */
    private Optional<HttpPage> refusal(LoginException failure) {
        int finalStatus = peer.encrypted() ? 401 : 403;
        return Optional.of(HttpRoutes.error(failure.isRetriable() ? 503 : finalStatus, failure.reason()));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("The HTTP connection of {} failed", peer.address(), cause);
        ctx.close();
    }
}
