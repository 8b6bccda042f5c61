// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.tls.NodeTls;
import io.tidemark.tls.PendingHandshakes;
import io.tidemark.tls.TlsPeer;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.CompositeByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a connection to the Raft port until its peer is a verified node, or plaintext that the mode admits; then starts
 * gRPC.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class RaftHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RaftHandshake.class);

    private final NodeTls tls;
    private final PendingHandshakes pending;
    private final Function<ByteBufAllocator, SslHandler> handlers;
    private final GrpcHttp2ConnectionHandler grpc;
    private Runnable endProbation = () -> {};
    private PendingHandshakes.@Nullable Slot slot;
    private @Nullable SslHandler ssl;

    /** The bytes that arrived while the TLS handler is being built. */
    private @Nullable CompositeByteBuf early;

    RaftHandshake(
            NodeTls tls,
            PendingHandshakes pending,
            Function<ByteBufAllocator, SslHandler> handlers,
            GrpcHttp2ConnectionHandler grpc) {
        this.tls = tls;
        this.pending = pending;
        this.handlers = handlers;
        this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        RaftListener.installFrom(ctx.channel());
        Runnable close = ctx::close;
        Future<?> timeout = ctx.executor().schedule(close, NodeTls.HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        PendingHandshakes.Slot entered =
                pending.enter(((InetSocketAddress) ctx.channel().remoteAddress()).getAddress(), close);
        slot = entered;
        endProbation = () -> {
            timeout.cancel(false);
            entered.leave();
        };
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        endProbation.run();
        if (early != null) {
            early.release();
            early = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (ssl != null) {
            bytes.release();
            ctx.close();
        } else if (early != null) {
            early.addComponent(true, bytes);
        } else if (NodeTls.startsHandshake(bytes.getByte(bytes.readerIndex()))) {
            early = ctx.alloc().compositeBuffer().addComponent(true, bytes);
            prepareTls(ctx);
        } else if (tls.mode().acceptsPlaintext()) {
            startGrpc(ctx, Attributes.EMPTY);
            ctx.pipeline().fireChannelRead(bytes);
        } else {
            bytes.release();
            refuse(ctx, new SSLException("the peer uses plaintext on the Raft port; check its ssl.node.mode"));
        }
    }

    /** Building a TLS context is expensive, and the connection's thread also carries Raft's heartbeats. */
    private void prepareTls(ChannelHandlerContext ctx) {
        Objects.requireNonNull(slot).reach(PendingHandshakes.Stage.HANDSHAKING);
        ctx.channel().config().setAutoRead(false);
        CompletableFuture.supplyAsync(
                        () -> ctx.channel().isActive() ? handlers.apply(ctx.alloc()) : null, tls.handshakeExecutor())
                .whenCompleteAsync(
                        (handler, failure) -> {
                            if (failure != null) {
                                refuse(ctx, failure);
                            } else if (handler != null) {
                                startTls(ctx, handler);
                            }
                        },
                        ctx.executor());
    }

    private void startTls(ChannelHandlerContext ctx, SslHandler handler) {
        ByteBuf received = early;
        if (received == null) {
            ReferenceCountUtil.release(handler.engine());
            return;
        }
        early = null;
        ssl = handler;
        ctx.pipeline().addFirst(handler).fireChannelRead(received).fireChannelReadComplete();
        ctx.channel().config().setAutoRead(true);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                identify(ctx);
            } else if (!(handshake.cause() instanceof ClosedChannelException)) {
                // The SslHandler sends its alert and closes the connection.
                tls.onHandshakeFailed(ctx.channel().remoteAddress(), handshake.cause());
            }
        }
    }

    private void identify(ChannelHandlerContext ctx) {
        SSLSession session = Objects.requireNonNull(ssl).engine().getSession();
        try {
            TlsPeer peer = tls.identify(session);
            if (!peer.isNode()) {
                throw new CertificateException("the Raft port accepts only node certificates");
            }
            // Closing from this position skips gRPC's graceful shutdown, which would wait for open streams.
            Runnable unwatch = tls.watch(session, peer, ctx.pipeline().context(ssl)::close);
            ctx.channel().closeFuture().addListener(closed -> unwatch.run());
            startGrpc(
                    ctx,
                    Attributes.newBuilder()
                            .set(RecipientCheck.SENDER, peer.nodeId())
                            .build());
        } catch (CertificateException e) {
            refuse(ctx, e);
        }
    }

    private void startGrpc(ChannelHandlerContext ctx, Attributes attributes) {
        ctx.pipeline()
                .replace(
                        this,
                        null,
                        InternalProtocolNegotiators.serverPlaintext().newHandler(grpc));
        ctx.pipeline()
                .fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                        InternalProtocolNegotiationEvent.getDefault(), attributes));
    }

    private void refuse(ChannelHandlerContext ctx, Throwable cause) {
        tls.onHandshakeFailed(ctx.channel().remoteAddress(), cause);
        ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("A connection to the Raft port failed before its first request", cause);
        ctx.close();
    }
}
