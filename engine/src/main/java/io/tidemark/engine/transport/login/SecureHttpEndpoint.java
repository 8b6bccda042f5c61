// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.tidemark.engine.observe.HttpEndpoint;
import io.tidemark.engine.observe.HttpPage;
import io.tidemark.engine.runtime.NamedThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The HTTP endpoint of a node with TLS. The JDK's server cannot serve HTTPS and plain probes on one port, and it spends a thread on
 * each unfinished request, so a few idle connections would block {@code /ready}.
 */
public final class SecureHttpEndpoint implements AutoCloseable {
    private static final int WAITING_MAX = 64;
    private static final int QUEUED_MAX = 32;

    @SuppressWarnings("deprecation") // Netty 4.1 has only this event loop group.
    private final EventLoopGroup loop = new NioEventLoopGroup(1, new NamedThreads("tidemark-http-net"));

    private final ExecutorService probes = pool("tidemark-http-probe");
    private final ExecutorService pages = pool("tidemark-http");
    private final ExecutorService openPages = pool("tidemark-http-open");
    private final Map<String, SharedProbe> probeByPath = new HashMap<>();
    private final WaitingConnections waiting = new WaitingConnections(WAITING_MAX, () -> {});

    private SecureHttpEndpoint() {}

    /** Starts to listen. */
    public static SecureHttpEndpoint start(InetSocketAddress address, Logins logins, HttpRoutes routes)
            throws IOException {
        SecureHttpEndpoint endpoint = new SecureHttpEndpoint();
        ChannelFuture bound = endpoint.server(logins, routes).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            endpoint.close();
            throw new IOException(bound.cause());
        }
        return endpoint;
    }

    private ServerBootstrap server(Logins logins, HttpRoutes routes) {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        waiting.add(channel);
                        channel.pipeline()
                                .addLast(new TlsDetector(
                                        logins,
                                        "http",
                                        peer -> new HttpConnection(
                                                logins.authenticator(),
                                                peer,
                                                routes,
                                                (asking, reply, path, page) ->
                                                        serve(routes, asking, reply, path, page))));
                    }
                });
    }

    /** Pages that need no login have their own threads, so their slow readers delay no other. */
    private void serve(HttpRoutes routes, Channel channel, HttpReply reply, String path, Supplier<HttpPage> page) {
        waiting.remove(channel);
        if (HttpRoutes.isProbe(path)) {
            probeByPath
                    .computeIfAbsent(path, first -> new SharedProbe(path, page, probes))
                    .serve(channel, reply);
            return;
        }
        try {
            (routes.isOpen(path) ? openPages : pages).execute(() -> reply.send(HttpEndpoint.create(path, page)));
        } catch (RejectedExecutionException full) {
            reply.send(HttpRoutes.error(503, "too many HTTP requests are waiting; retry with back-off"));
        }
    }

    private static ExecutorService pool(String name) {
        return new ThreadPoolExecutor(
                2, 2, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUED_MAX), new NamedThreads(name));
    }

    @Override
    public void close() {
        probes.shutdown();
        pages.shutdown();
        openPages.shutdown();
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
