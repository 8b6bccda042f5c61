// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInboundInvoker;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.util.AttributeKey;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.PendingHandshakes;
import io.tidemark.wire.ConnectionKind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits connections. It sits in the listening channel's pipeline, reads each new connection's first frame on the accepting
 * thread to learn its {@link ConnectionKind}, and only then passes it to gRPC. Each kind has its own limit, so clients cannot
 * lock out other nodes. On a node with TLS, {@link TlsTermination} runs first and decides which kind a peer may claim.
 * Kafka clients go to the listening channel's {@link KafkaRoute} instead.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ConnectionGate extends ChannelInboundHandlerAdapter {
    /** The connection of a gRPC call; present only on a node with TLS. */
    public static final Attributes.Key<Channel> CHANNEL = Attributes.Key.create("tidemark-channel");

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionGate.class);
    private static final AttributeKey<ConnectionKind> KIND = AttributeKey.valueOf(ConnectionGate.class, "kind");
    private static final int SETTINGS_START = FrameAligner.PREFACE_BYTES + Http2CodecUtil.FRAME_HEADER_LENGTH;
    private static final int SETTINGS_MAX_BYTES = 256;

    private static final int CONNECTIONS_PER_HANDSHAKE = 4;
    /** Without TLS, a peer that sends nothing for this long counts as a client. */
    private static final long FIRST_FRAME_MS = 5_000;

    /** The same while the port has stopped accepting, so that silent connections delay the other nodes only briefly. */
    private static final long CROWDED_FIRST_FRAME_MS = 100;

    private final NodeMemory memory;
    private final int maxMessageBytes;
    private final ConnectionLimits limits;
    private final ConnectionObserver observer;
    private final @Nullable NodeTls nodeTls;
    private final ClientListeners named;
    private @Nullable PendingHandshakes pending;
    private final Set<Arrival> arriving = new LinkedHashSet<>();
    private boolean isHurrying;

    /** For one listening channel, which may be that of a named listener. */
    public ConnectionGate(
            NodeMemory memory,
            ConnectionLimits limits,
            int maxMessageBytes,
            @Nullable NodeTls tls,
            ConnectionObserver observer,
            ClientListeners named) {
        this.observer = observer;
        this.memory = memory;
        this.maxMessageBytes = maxMessageBytes;
        this.limits = limits;
        this.nodeTls = tls;
        this.named = named;
    }

    /** Null on a node without TLS. The named listeners together hold as many unfinished handshakes as the node's own port. */
    private @Nullable TlsTermination termination(@Nullable ClientListener port) {
        NodeTls tls = port == null ? nodeTls : port.tls();
        if (tls == null) {
            return null;
        }
        if (pending == null) {
            int ports = port == null ? 1 : named.all().size();
            int byMemory = memory.limits().connections() / CONNECTIONS_PER_HANDSHAKE / ports;
            // Below the limit of arrivals, or unfinished handshakes could stop the port from accepting.
            pending = new PendingHandshakes(Math.max(1, Math.min(byMemory, arrivalLimit() - 1)));
        }
        return new TlsTermination(tls, pending, observer);
    }

    /** The kind of an admitted connection. */
    public static ConnectionKind kindOf(Channel connection) {
        return Objects.requireNonNullElse(connection.attr(KIND).get(), ConnectionKind.CLIENT);
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object accepted) {
        Channel connection = (Channel) accepted;
        // gRPC sets its own pool later; Netty's default would be a second one.
        connection.config().setAllocator(UnpooledByteBufAllocator.DEFAULT).setRecvByteBufAllocator(new ReadSizes());
        ClientListener port = named.at(listener.channel().localAddress());
        if (port != null) {
            port.mark(connection);
        }
        TlsTermination tls = termination(port);
        if (tls != null) {
            connection.pipeline().addLast(tls);
        }
        connection.pipeline().addLast(new Arrival(listener, connection, tls));
        listener.channel().eventLoop().register(connection);
    }

    private int arrivalLimit() {
        return limits.arrivalLimit(1 + named.all().size());
    }

    private void acceptIfRoom(ChannelHandlerContext listener) {
        boolean hasRoom = arriving.size() < arrivalLimit();
        listener.channel().config().setAutoRead(hasRoom);
        if (!hasRoom && !isHurrying) {
            isHurrying = true;
            List<Arrival> waiting = List.copyOf(arriving);
            Runnable hurry = () -> {
                waiting.forEach(Arrival::hurry);
                isHurrying = false;
                acceptIfRoom(listener);
            };
            listener.executor().schedule(hurry, CROWDED_FIRST_FRAME_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Null until the first frame is complete. */
    private static @Nullable ConnectionKind announcedKind(ByteBuf first) {
        if (first.readableBytes() < SETTINGS_START) {
            return null;
        }
        int end = SETTINGS_START + first.getUnsignedMedium(FrameAligner.PREFACE_BYTES);
        if (end > SETTINGS_MAX_BYTES) {
            return ConnectionKind.CLIENT;
        }
        if (first.readableBytes() < end) {
            return null;
        }
        int entry = Http2CodecUtil.SETTING_ENTRY_LENGTH;
        for (int at = SETTINGS_START; at + entry <= end; at += entry) {
            if (first.getChar(at) == Http2CodecUtil.SETTINGS_MAX_HEADER_LIST_SIZE) {
                return ConnectionKind.of(first.getInt(at + Character.BYTES));
            }
        }
        return ConnectionKind.CLIENT;
    }

    /** Collects a connection's first bytes, and replays them once gRPC has registered it with its final thread. */
    private final class Arrival extends ChannelInboundHandlerAdapter {
        private final ChannelHandlerContext listener;
        private final Channel accepted;
        private final @Nullable TlsTermination tls;
        private final ByteBuf first = Unpooled.buffer();
        private @Nullable Future<?> timeout;
        private @Nullable KafkaRoute kafka;
        private boolean decided;

        Arrival(ChannelHandlerContext listener, Channel accepted, @Nullable TlsTermination tls) {
            this.accepted = accepted;
            this.tls = tls;
            this.listener = listener;
        }

        @Override
        public void channelRegistered(ChannelHandlerContext ctx) {
            Channel connection = ctx.channel();
            if (!decided) {
                arriving.add(this);
                acceptIfRoom(listener);
                timeout = ctx.executor().schedule(() -> onSilence(connection), FIRST_FRAME_MS, TimeUnit.MILLISECONDS);
                return;
            }
            ctx.pipeline().remove(this);
            // gRPC's initializer is next in the pipeline and installs its HTTP/2 handler during this call.
            connection.pipeline().fireChannelRegistered();
            if (connection.isActive()) {
                ConnectionGuard.install(connection, kindOf(connection), memory, maxMessageBytes);
                observer.onAdmitted(connection);
                connection.config().setAutoRead(true);
                // These bytes are already decrypted.
                ChannelInboundInvoker start = tls == null
                        ? connection.pipeline()
                        : connection.pipeline().context(tls);
                start.fireChannelRead(first).fireChannelReadComplete();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            first.writeBytes(bytes);
            bytes.release();
            kafka = first.isReadable() && !decided ? KafkaRoute.of(listener.channel(), ctx.channel(), first) : null;
            ConnectionKind kind = kafka == null ? announcedKind(first) : ConnectionKind.CLIENT;
            if (kind != null) {
                handOver(ctx.channel(), kind);
            }
        }

        void hurry() {
            if (!decided) {
                onSilence(accepted);
            }
        }

        private void onSilence(Channel connection) {
            kafka = tls == null || tls.peer() != null || tls.isPlaintextOnly()
                    ? KafkaRoute.of(listener.channel(), connection, first)
                    : null;
            if (tls == null || kafka != null) {
                handOver(connection, ConnectionKind.CLIENT);
            }
        }

        private void handOver(Channel connection, ConnectionKind announced) {
            if (!decide()) {
                return;
            }
            ConnectionKind claimed = ClientListener.nameOf(connection).isEmpty() ? announced : ConnectionKind.CLIENT;
            ConnectionKind kind = tls == null ? claimed : tls.admit(connection, claimed);
            if (!limits.admit(connection, kind)) {
                connection.close();
                return;
            }
            if (kafka != null) {
                kafka.take(connection, this, first, tls == null ? null : tls.peer());
                return;
            }
            connection.attr(KIND).set(kind);
            connection.config().setAutoRead(false);
            connection.deregister().addListener(done -> {
                if (connection.isActive() && listener.channel().isOpen()) {
                    listener.fireChannelRead(connection);
                } else {
                    connection.close();
                }
            });
        }

        /** True the first time. */
        private boolean decide() {
            if (decided) {
                return false;
            }
            decided = true;
            if (timeout != null) {
                timeout.cancel(false);
            }
            arriving.remove(this);
            acceptIfRoom(listener);
            return true;
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            decide();
            ctx.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("A connection failed before its first frame", cause);
            ctx.close();
        }
    }
}
