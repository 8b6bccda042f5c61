// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.grpc.Attributes;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.PendingHandshakes;
import io.tidemark.tls.TlsPeer;
import io.tidemark.tls.TlsRecords;
import io.tidemark.wire.ConnectionKind;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates TLS for one connection of the client port, and passes the peer's identity to gRPC. The handshake runs on the accepting thread,
 * before {@link ConnectionGate} admits the connection, so it delays neither shards nor heartbeats. All later handlers see
 * plaintext.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class TlsTermination extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsTermination.class);

    private final NodeTls tls;
    private final ConnectionObserver observer;
    private final PendingHandshakes pending;
    private Runnable endProbation = () -> {};
    private PendingHandshakes.@Nullable Slot slot;
    private boolean started;
    private @Nullable SslHandler ssl;
    private @Nullable TlsPeer peer;

    TlsTermination(NodeTls tls, PendingHandshakes pending, ConnectionObserver observer) {
        this.observer = observer;
        this.tls = tls;
        this.pending = pending;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        Future<?> timeout =
                ctx.executor().schedule(() -> close(ctx), NodeTls.HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        PendingHandshakes.Slot entered =
                pending.enter(((InetSocketAddress) ctx.channel().remoteAddress()).getAddress(), () -> close(ctx));
        slot = entered;
        endProbation = () -> {
            timeout.cancel(false);
            entered.leave();
        };
        ctx.channel().closeFuture().addListener(closed -> endProbation.run());
    }

    /**
     * Returns the kind that this peer is entitled to. A plaintext connection to a port that requires TLS keeps its time limit: it
     * is admitted only for health checks and to receive an error.
     */
    ConnectionKind admit(Channel connection, ConnectionKind announced) {
        if (peer != null) {
            endProbation.run();
            return peer.isNode() ? announced : ConnectionKind.CLIENT;
        }
        if (tls.allowsPlaintextClients()) {
            endProbation.run();
            tls.onPlaintext(connection);
        }
        return tls.mode().acceptsPlaintext() ? announced : ConnectionKind.CLIENT;
    }

    boolean isPlaintextOnly() {
        return !tls.allowsEncryptedClients();
    }

    /** Null until a handshake has succeeded. */
    @Nullable
    TlsPeer peer() {
        return peer;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean first = !started;
        started = true;
        boolean handshake = first && NodeTls.startsHandshake(bytes.getByte(bytes.readerIndex()));
        if (handshake && !isPlaintextOnly()) {
            Objects.requireNonNull(slot).reach(PendingHandshakes.Stage.HANDSHAKING);
            ssl = tls.newGrpcServerHandler(ctx.alloc());
            ctx.pipeline().addFirst(new TlsRecords(), ssl).fireChannelRead(bytes);
        } else if (!handshake && (ssl == null || peer != null)) {
            ctx.fireChannelRead(bytes);
        } else {
            bytes.release();
            ctx.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                identify(ctx);
            } else if (!(handshake.cause() instanceof ClosedChannelException)) {
                tls.onHandshakeFailed(ctx.channel().remoteAddress(), handshake.cause());
                observer.onHandshakeFailed(ctx.channel(), handshake.cause());
            }
        } else if (event instanceof ProtocolNegotiationEvent negotiation) {
            // gRPC has no public API for the attributes of a connection whose TLS it does not terminate itself.
            Attributes.Builder attributes = InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                    .set(ConnectionGate.CHANNEL, ctx.channel());
            if (peer != null) {
                attributes.set(TlsPeer.ATTRIBUTE, peer);
            }
            ctx.fireUserEventTriggered(
                    InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes.build()));
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void identify(ChannelHandlerContext ctx) {
        SSLSession session = Objects.requireNonNull(ssl).engine().getSession();
        try {
            peer = tls.identify(session);
            Objects.requireNonNull(slot).reach(PendingHandshakes.Stage.ENCRYPTED);
            Runnable unwatch = tls.watch(session, peer, () -> close(ctx));
            ctx.channel().closeFuture().addListener(closed -> unwatch.run());
        } catch (CertificateException e) {
            tls.onHandshakeFailed(ctx.channel().remoteAddress(), e);
            observer.onHandshakeFailed(ctx.channel(), e);
            ctx.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException || cause instanceof SSLException) {
            LOG.debug("TLS failed on the connection of {}", ctx.channel().remoteAddress(), cause);
            ctx.close();
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    /** Skips gRPC's graceful shutdown. The connection may move to another thread while the task is queued. */
    private static void close(ChannelHandlerContext ctx) {
        if (ctx.channel().eventLoop().inEventLoop()) {
            ctx.close();
        } else {
            ctx.channel().eventLoop().execute(() -> close(ctx));
        }
    }
}
