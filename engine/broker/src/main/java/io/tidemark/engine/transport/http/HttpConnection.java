// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.QueryStringDecoder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes and serves one HTTP request, then closes the connection. */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int LINE_MAX_BYTES = 4 << 10;

    /** Room for the longest credential in base64. */
    private static final int HEADERS_MAX_BYTES = 24 << 10;

    private final PageServer server;
    private final PageServer.Access access;
    private boolean requested;

    HttpConnection(PageServer server, PageServer.Access access) {
        this.server = server;
        this.access = access;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.pipeline()
                .addBefore(ctx.name(), "http", new HttpServerCodec(LINE_MAX_BYTES, HEADERS_MAX_BYTES, LINE_MAX_BYTES));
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
        // A request through a proxy may name the scheme and host.
        String target = new QueryStringDecoder(request.uri()).rawPath().replaceFirst("^https?://[^/]*", "");
        String path = server.find(target);
        HttpReply reply = new HttpReply(channel, request.protocolVersion());
        if (request.decoderResult().isFailure()) {
            reply.send(Page.error(400, "the request is malformed or its headers are too large"));
        } else if (path == null) {
            reply.send(Page.error(404, "the pages are " + server.paths()));
        } else if (access.isOpen(path)) {
            server.serve(channel, reply, path, true);
        } else {
            access.check(request.headers().get("authorization"))
                    .thenAcceptAsync(
                            refusal -> refusal.ifPresentOrElse(
                                    reply::send, () -> server.serve(channel, reply, path, false)),
                            channel.eventLoop());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("The HTTP connection of {} failed", ctx.channel().remoteAddress(), cause);
        ctx.close();
    }
}
