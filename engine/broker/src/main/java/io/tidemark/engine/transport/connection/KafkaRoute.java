// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.util.AttributeKey;
import io.tidemark.tls.TlsPeer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a gRPC port also serve Kafka's protocol. {@link ConnectionGate} terminates TLS and admits every connection. Those that
 * speak Kafka's protocol then move to a network thread and go to the {@link Acceptor} instead of gRPC. Thread-safe.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
public final class KafkaRoute {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaRoute.class);
    private static final AttributeKey<KafkaRoute> ROUTE = AttributeKey.valueOf(KafkaRoute.class, "route");
    private static final AttributeKey<TlsPeer> PEER = AttributeKey.valueOf(KafkaRoute.class, "peer");

    /** A Kafka request starts with its size, which is below 128 MiB. HTTP starts with a letter, and TLS with 0x16. */
    private static final int SIZE_FIRST_BYTE_MAX = 0x07;

    private final EventLoopGroup serving;
    private final AtomicLong unserved = new AtomicLong();
    private volatile @Nullable Acceptor acceptor;
    private volatile boolean onNodePort;

    /** Takes over admitted connections. */
    public interface Acceptor {
        /**
         * Called on the connection's thread, with reading paused.
         *
         * @param start installs the protocol's handler and replays the first bytes; call it on that thread, or close the connection
         */
        void accept(Channel connection, Consumer<ChannelHandler> start);
    }

    /** Routes nothing until {@link #serveWith} is called. */
    public KafkaRoute(EventLoopGroup serving) {
        this.serving = serving;
    }

    /** Starts to route the Kafka connections of the named listeners, and optionally those of the node's own port. */
    public void serveWith(Acceptor acceptor, boolean onNodePort) {
        this.onNodePort = onNodePort;
        this.acceptor = acceptor;
    }

    /** Applies this route to the connections of a listening channel that has a {@link ConnectionGate}. */
    public void attachTo(Channel listener) {
        listener.attr(ROUTE).set(this);
    }

    /** The TLS identity of a routed connection; null if it is plaintext. */
    public static @Nullable TlsPeer tlsPeerOf(Channel connection) {
        return connection.attr(PEER).get();
    }

    /** The route of a connection with these first bytes, which may be none; null if the connection is for gRPC. */
    static @Nullable KafkaRoute of(Channel listener, Channel connection, ByteBuf first) {
        KafkaRoute route = listener.attr(ROUTE).get();
        // gRPC clients send their preface at once. Some Kafka clients connect long before their first request.
        if (route == null || (first.isReadable() && first.getUnsignedByte(0) > SIZE_FIRST_BYTE_MAX)) {
            return null;
        }
        boolean served = route.acceptor != null
                && (route.onNodePort || !ClientListener.nameOf(connection).isEmpty());
        if (!served && first.isReadable() && Long.bitCount(route.unserved.incrementAndGet()) == 1) {
            LOG.warn(
                    "A Kafka client connected to {}, which serves only gRPC; that needs a broker with"
                            + " kafka.client.port.enable=true, or the address of kafka.listener",
                    listener.localAddress());
        }
        return served ? route : null;
    }

    /** Moves an admitted connection from the accepting thread, replacing the handler that has collected {@code first}. */
    void take(Channel connection, ChannelHandler collector, ByteBuf first, @Nullable TlsPeer peer) {
        connection.attr(PEER).set(peer);
        connection.config().setAutoRead(false).setAllocator(PooledByteBufAllocator.DEFAULT);
        connection.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        connection.config().setOption(ChannelOption.TCP_NODELAY, true);
        connection.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        EarlyBytes early = new EarlyBytes(first);
        connection.pipeline().replace(collector, null, early);

        connection.deregister().addListener(left -> serving.register(connection).addListener(moved -> {
            Acceptor current = acceptor;
            if (moved.isSuccess() && current != null) {
                current.accept(connection, handler -> early.replaceWith(connection, handler));
            }
        }));
    }

    /** Holds the bytes that arrive until the protocol is ready. Reading is paused, so the socket's buffer bounds them. */
    private static final class EarlyBytes extends ChannelInboundHandlerAdapter {
        private final ByteBuf bytes;

        EarlyBytes(ByteBuf first) {
            this.bytes = first;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf more = (ByteBuf) message;
            bytes.writeBytes(more);
            more.release();
        }

        void replaceWith(Channel connection, ChannelHandler handler) {
            ReadSizes sizes = connection.config().getRecvByteBufAllocator();
            ChannelHandlerContext ctx = connection.pipeline().addLast(handler).context(this);
            sizes.follow(connection.config().getRecvByteBufAllocator());
            ctx.fireChannelRead(bytes).pipeline().remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("A Kafka connection failed before its first request", cause);
            ctx.close();
        }
    }
}
