// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Applies a {@link Flood} on one thread until it is closed. */
// A failed channel operation closes the channel, which is then replaced.
@SuppressWarnings("FutureReturnValueIgnored")
final class GreedyCaller implements AutoCloseable {
    /** Nodes share their limits by address before the login, and the tenant connects from 127.0.0.1. */
    private static final String STRANGER_HOST = "127.0.0.2";

    private static final int TICK_MS = 10;
    private static final int HANDSHAKES_MAX = 16;
    private static final int CONNECTS_PER_TICK = 10;

    /** Never repeats, so that a later flood invents other names. */
    private static final AtomicLong NUMBERS = new AtomicLong();

    @SuppressWarnings("deprecation") // Netty 4.1 has only this kind of event loop group.
    private final EventLoopGroup thread = new NioEventLoopGroup(1);

    private final Flood flood;
    private final Protocol protocol;
    private final LongFunction<Request> requests;
    private final SslContext tls;
    private final Deque<InetSocketAddress> missing = new ArrayDeque<>();
    private final Deque<GreedyConnection> open = new ArrayDeque<>();
    private final AtomicLong sent = new AtomicLong();
    private final Set<Channel> channels = new HashSet<>();
    private final Future<?> ticks;
    private int handshakes;

    GreedyCaller(
            Flood flood,
            Protocol protocol,
            LongFunction<Request> requests,
            SslContext tls,
            List<InetSocketAddress> nodes) {
        this.flood = flood;
        this.protocol = protocol;
        this.requests = requests;
        this.tls = tls;
        for (int i = 0; i < flood.connections(); i++) {
            missing.addAll(nodes);
        }
        ticks = thread.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** The number of requests so far. */
    long sent() {
        return sent.get();
    }

    private void tick() {
        for (int i = 0; i < CONNECTS_PER_TICK && handshakes < HANDSHAKES_MAX && !missing.isEmpty(); i++) {
            connect(missing.remove());
        }
        int budget = Math.max(1, flood.perSecond() * TICK_MS / 1_000);
        for (int left = open.size(); left > 0 && budget > 0 && !open.isEmpty(); left--) {
            GreedyConnection connection = open.remove();
            open.add(connection);
            int before = budget;
            while (budget > 0 && connection.canSend()) {
                connection.send(requests.apply(NUMBERS.incrementAndGet()));
                budget--;
            }
            if (budget < before) {
                sent.addAndGet(before - budget);
                connection.flush();
            }
        }
    }

    private void connect(InetSocketAddress node) {
        handshakes++;
        Bootstrap bootstrap = new Bootstrap()
                .group(thread)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.SO_RCVBUF, 64 << 10)
                .option(ChannelOption.SO_LINGER, 0)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        secure(channel, node);
                    }
                });
        if (flood.manner() == Flood.Manner.STRANGER) {
            bootstrap.localAddress(STRANGER_HOST, 0);
        }
        bootstrap.connect(node);
    }

    private void secure(Channel channel, InetSocketAddress node) {
        SslHandler ssl = tls.newHandler(channel.alloc(), node.getHostString(), node.getPort());
        ssl.setCloseNotifyFlushTimeoutMillis(1);
        channel.pipeline().addLast(ssl, new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.close();
            }
        });
        channels.add(channel);
        channel.closeFuture().addListener(closed -> {
            channels.remove(channel);
            missing.add(node);
        });
        ssl.handshakeFuture().addListener(done -> {
            handshakes--;
            if (done.isSuccess() && channel.isActive()) {
                GreedyConnection connection = new GreedyConnection(channel, protocol, flood);
                open.addFirst(connection);
                channel.closeFuture().addListener(closed -> open.remove(connection));
            }
        });
    }

    @Override
    public void close() {
        // A busy event loop can end without closing its channels, which would keep the user's share for the next case.
        thread.submit(() -> {
                    ticks.cancel(false);
                    List.copyOf(channels)
                            .forEach(
                                    channel -> channel.pipeline().firstContext().close());
                })
                .syncUninterruptibly();
        thread.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
