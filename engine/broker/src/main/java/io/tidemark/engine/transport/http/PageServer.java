// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.disk.Descriptors;
import io.tidemark.engine.transport.pending.PendingConnections;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves pages by path. An unfinished request holds no thread. Probes, open pages and pages behind a login have separate threads,
 * so a slow reader of one kind delays no other.
 */
public final class PageServer implements AutoCloseable {
    private static final int WAITING_MAX = 64;
    private static final int QUEUED_MAX = 32;

    /** What the peer of one connection may read. */
    public interface Access {
        /** Whether the page needs no login. */
        boolean isOpen(String path);

        /** The refusal, if the caller may not read the other pages. Takes the {@code authorization} header, and never fails. */
        CompletionStage<Optional<Page>> check(@Nullable String authorization);
    }

    /** Identifies the peer of a new connection. */
    public interface Entrance {
        /** The connection's first handler, which must add {@code protocol}'s handler once the peer is known. */
        ChannelHandler open(Channel connection, Function<Access, ChannelHandler> protocol);
    }

    private static final Access EVERYONE = new Access() {
        @Override
        public boolean isOpen(String path) {
            return true;
        }

        @Override
        public CompletionStage<Optional<Page>> check(@Nullable String authorization) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    };

    @SuppressWarnings("deprecation") // Netty 4.1 has only this event loop group.
    private final EventLoopGroup loop = new NioEventLoopGroup(1, new DefaultThreadFactory("tidemark-http-net", true));

    private final ExecutorService probeThreads = pool("tidemark-http-probe");
    private final ExecutorService openThreads = pool("tidemark-http-open");
    private final ExecutorService loginThreads = pool("tidemark-http");
    private final int connectionsMax = Descriptors.ofProcess().others();
    private final PendingConnections waiting =
            new PendingConnections(Math.min(WAITING_MAX, connectionsMax / 2), () -> {});
    private final Map<String, SharedProbe> probes = new HashMap<>();
    private final NavigableMap<String, Supplier<Page>> pages;
    private final boolean byPrefix;
    private @Nullable InetSocketAddress address;
    private int connections;

    private PageServer(Map<String, Supplier<Page>> pages, boolean byPrefix) {
        this.pages = new TreeMap<>(pages);
        this.byPrefix = byPrefix;
    }

    /** Serves everyone. A path also matches the longer ones that start with it. A page's supplier must not throw. */
    public static PageServer start(InetSocketAddress address, Map<String, Supplier<Page>> pages) throws IOException {
        return new PageServer(pages, true).listen(address, (connection, protocol) -> protocol.apply(EVERYONE));
    }

    /** Serves exactly these paths to the callers that the entrance authorizes. */
    public static PageServer start(InetSocketAddress address, Map<String, Supplier<Page>> pages, Entrance entrance)
            throws IOException {
        return new PageServer(pages, false).listen(address, entrance);
    }

    /** Whether this is the path of a probe, whose page must be small and complete in memory. */
    public static boolean isProbe(String path) {
        return path.equals("/ready") || path.equals("/in-sync") || path.equals("/joined");
    }

    private PageServer listen(InetSocketAddress wanted, Entrance entrance) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (!admit(channel)) {
                            return;
                        }
                        channel.pipeline()
                                .addLast(entrance.open(channel, access -> new HttpConnection(PageServer.this, access)));
                    }
                })
                .bind(wanted)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw bound.cause() instanceof IOException taken
                    ? taken
                    : new IOException("Unresolved address", bound.cause());
        }
        address = (InetSocketAddress) bound.channel().localAddress();
        return this;
    }

    // A failed close leaves nothing to be done.
    @SuppressWarnings("FutureReturnValueIgnored")
    private boolean admit(Channel channel) {
        if (connections >= connectionsMax && !waiting.evict()) {
            channel.close();
            return false;
        }
        connections++;
        channel.closeFuture().addListener(closed -> connections--);
        waiting.add(channel);
        return true;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return Objects.requireNonNull(address);
    }

    Set<String> paths() {
        return pages.keySet();
    }

    /** The path of the page that a request means; null if there is none. */
    @Nullable
    String find(String requested) {
        return pages.descendingKeySet().stream()
                .filter(path ->
                        byPrefix ? requested.startsWith(path) : requested.equals(path) || requested.equals(path + "/"))
                .findFirst()
                .orElse(null);
    }

    void serve(Channel channel, HttpReply reply, String path, boolean open) {
        Supplier<Page> page = Objects.requireNonNull(pages.get(path));
        waiting.remove(channel);
        if (isProbe(path)) {
            probes.computeIfAbsent(path, first -> new SharedProbe(path, page, probeThreads))
                    .serve(channel, reply);
            return;
        }
        try {
            (open ? openThreads : loginThreads).execute(() -> reply.send(page.get()));
        } catch (RejectedExecutionException full) {
            reply.send(Page.error(503, "too many HTTP requests are waiting; retry with back-off"));
        }
    }

    private static ExecutorService pool(String name) {
        return new ThreadPoolExecutor(
                2, 2, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUED_MAX), new DefaultThreadFactory(name, true));
    }

    @Override
    public void close() {
        probeThreads.shutdown();
        openThreads.shutdown();
        loginThreads.shutdown();
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
