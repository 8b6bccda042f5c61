// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.transport.pending.PendingConnections;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.PendingHandshakes;
import io.tidemark.tls.TlsPeer;
import io.tidemark.tls.TlsRecords;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets one port serve TLS and plaintext, by a connection's first byte. Installs the protocol once the peer is known. */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
public final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsDetector.class);

    private final Logins logins;
    private final String listener;
    private final Function<Peer, ChannelHandler> protocol;
    private @Nullable SslHandler tls;

    /** Must be the last handler of its pipeline. */
    public TlsDetector(Logins logins, String listener, Function<Peer, ChannelHandler> protocol) {
        this.logins = logins;
        this.listener = listener;
        this.protocol = protocol;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel().config().setAutoRead(true);
        if (ctx.channel() instanceof DuplexChannel socket && socket.isInputShutdown()) {
            ctx.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (tls != null || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        if (logins.tls().allowsEncryptedClients() && NodeTls.startsHandshake(bytes.getByte(bytes.readerIndex()))) {
            PendingConnections.reach(ctx.channel(), PendingHandshakes.Stage.HANDSHAKING);
            tls = logins.tls().newServerHandler(ctx.alloc());
            ctx.pipeline().addFirst(new TlsRecords(), tls);
        } else {
            install(ctx, null);
        }
        ctx.pipeline().fireChannelRead(bytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && tls != null) {
            if (handshake.isSuccess()) {
                identify(ctx, tls.engine().getSession());
            } else if (!(handshake.cause() instanceof ClosedChannelException)) {
                refuse(ctx, handshake.cause());
            }
        } else if (event instanceof ChannelInputShutdownEvent) {
            ctx.close();
        }
    }

    private void identify(ChannelHandlerContext ctx, SSLSession session) {
        try {
            TlsPeer peer = logins.tls().identify(session);
            Runnable unwatch = logins.tls().watch(session, peer, ctx.channel()::close);
            ctx.channel().closeFuture().addListener(closed -> unwatch.run());
            PendingConnections.reach(ctx.channel(), PendingHandshakes.Stage.ENCRYPTED);
            install(ctx, peer);
        } catch (CertificateException distrusted) {
            refuse(ctx, distrusted);
            ctx.close();
        }
    }

    private void refuse(ChannelHandlerContext ctx, Throwable cause) {
        logins.tls().onHandshakeFailed(String.valueOf(ctx.channel().remoteAddress()), cause);
        logins.reportCertificate(listener, ctx.channel(), cause);
    }

    private void install(ChannelHandlerContext ctx, @Nullable TlsPeer peer) {
        ctx.pipeline()
                .addLast(protocol.apply(Logins.peerOf(listener, ctx.channel(), peer)))
                .remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug(
                "The {} connection of {} failed before its first request",
                listener,
                ctx.channel().remoteAddress(),
                cause);
        ctx.close();
    }
}
