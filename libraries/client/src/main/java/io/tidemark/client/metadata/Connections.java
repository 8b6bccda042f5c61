// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.client.security.RejectionFilter;
import io.tidemark.names.PeerChannels;
import io.tidemark.socket.SocketSizes;
import io.tidemark.tls.FrameLogs;
import io.tidemark.wire.ClientIdHeader;
import io.tidemark.wire.ClusterIdHeader;
import io.tidemark.wire.FollowerHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The client's connections, one per node and lane, opened on first use. A lost connection is replaced by its next user,
 * because gRPC's own reconnect waits a second or more. Replacement backs off while a node stays down, and calls fail
 * immediately in the meantime. Thread-safe. Callbacks run on the two event loop threads and must not block.
 */
public final class Connections implements AutoCloseable {
    private static final int EVENT_LOOP_THREADS = 2;
    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int REDIAL_FIRST_MS = 20;
    private static final int REDIAL_MAX_MS = 500;
    private static final int BUFFER_PAGE_BYTES = 8 << 10;

    /** Chunks of 16 MiB, or of 1 MiB in a small JVM such as a broker that mirrors with 64 MiB of direct memory. */
    private static final int BUFFER_PAGES_LOG_2 = Runtime.getRuntime().maxMemory() > 128 << 20 ? 11 : 7;

    private static final int KEEP_ALIVE_MS = 10_000;
    private static final int KEEP_ALIVE_TIMEOUT_MS = 3_000;
    private static final int FLOW_CONTROL_WINDOW_BYTES = 4 << 20;
    /** A broker may exceed the asked bound by one batch, and a batch may be as large as a topic allows. */
    private static final int INBOUND_MAX_BYTES = 128 << 20;

    /**
     * The pool frees a chunk that becomes empty after a quarter of it was in use. gRPC's own 2 MiB chunks would be
     * allocated, zeroed and freed for each large response; these 16 MiB chunks stay.
     */
    private static final ByteBufAllocator BUFFERS = new PooledByteBufAllocator(
            true,
            0,
            EVENT_LOOP_THREADS,
            BUFFER_PAGE_BYTES,
            BUFFER_PAGES_LOG_2,
            PooledByteBufAllocator.defaultSmallCacheSize(),
            PooledByteBufAllocator.defaultNormalCacheSize(),
            PooledByteBufAllocator.defaultUseCacheForAllThreads());

    private final Map<Destination, ManagedChannel> channels = new HashMap<>();
    private final Map<Destination, Backoff> redials = new HashMap<>();
    private final Map<Destination, RejectionFilter> rejections = new HashMap<>();
    private final AtomicBoolean wasAccepted = new AtomicBoolean();
    private final Function<NodeAddress, NettyChannelBuilder> builders;
    private final LongSupplier nowMs;
    private final int windowBytes;
    private final EventLoopGroup eventLoops;
    private final Supplier<Channel> sockets;
    private boolean closed;

    private record Destination(NodeAddress address, Lane lane) {}

    /**
     * Connections with a client's security settings.
     *
     * @throws IllegalArgumentException if those are invalid
     */
    public static Connections of(ClientConfig config) {
        return of(config, FLOW_CONTROL_WINDOW_BYTES);
    }

    /** Like {@link #of(ClientConfig)}, with another HTTP/2 flow control window. */
    public static Connections of(ClientConfig config, int windowBytes) {
        Metadata headers = new Metadata();
        if (config.get(ClientKeys.FOLLOW_REDIRECTS)) {
            FollowerHeader.addTo(headers);
        }
        ClusterIdHeader.addTo(headers, config.get(ClientKeys.CLUSTER_ID));
        ClientInterceptor following = MetadataUtils.newAttachHeadersInterceptor(headers);
        return new Connections(
                config.get(ClientKeys.CLIENT_ID),
                MonotonicClock::nowMs,
                windowBytes,
                builders(new ClientSecurity(config).channelCredentials())
                        .andThen(builder -> builder.intercept(following)));
    }

    /** Connections that take their transport security from {@code builders}. */
    public static Connections using(String clientId, Function<NodeAddress, NettyChannelBuilder> builders) {
        return new Connections(clientId, MonotonicClock::nowMs, FLOW_CONTROL_WINDOW_BYTES, builders);
    }

    private static Function<NodeAddress, NettyChannelBuilder> builders(ChannelCredentials credentials) {
        return node -> PeerChannels.resolving(
                node.host(), node.port(), NettyChannelBuilder.forAddress(node.host(), node.port(), credentials));
    }

    /** Plaintext connections of the client with this id. */
    public Connections(String clientId) {
        this(clientId, MonotonicClock::nowMs);
    }

    /** Plaintext connections with another HTTP/2 flow control window, which limits the bytes received per round trip. */
    public Connections(String clientId, int windowBytes) {
        this(clientId, MonotonicClock::nowMs, windowBytes, builders(InsecureChannelCredentials.create()));
    }

    Connections(String clientId, LongSupplier nowMs) {
        this(clientId, nowMs, FLOW_CONTROL_WINDOW_BYTES, builders(InsecureChannelCredentials.create()));
    }

    @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 pins, has only these event loop groups.
    private Connections(
            String clientId, LongSupplier nowMs, int windowBytes, Function<NodeAddress, NettyChannelBuilder> builders) {
        FrameLogs.disable();
        ClientInterceptor naming = MetadataUtils.newAttachHeadersInterceptor(ClientIdHeader.of(clientId));
        this.builders = node -> builders.apply(node).intercept(naming);
        this.nowMs = nowMs;
        this.windowBytes = windowBytes;
        boolean hasEpoll = Epoll.isAvailable();
        String threadName = clientId.isEmpty() ? "tidemark-io" : "tidemark-io-" + clientId;
        var threads = new DefaultThreadFactory(threadName, true);
        this.eventLoops = hasEpoll
                ? new EpollEventLoopGroup(EVENT_LOOP_THREADS, threads)
                : new NioEventLoopGroup(EVENT_LOOP_THREADS, threads);
        this.sockets = hasEpoll ? EpollSocketChannel::new : NioSocketChannel::new;
    }

    /** The connection to a node; dials it when there is none. */
    public synchronized ManagedChannel channel(NodeAddress address, Lane lane) {
        if (closed) {
            throw new IllegalStateException("this client is closed");
        }
        return channels.computeIfAbsent(new Destination(address, lane), this::dial);
    }

    /**
     * Makes one attempt of a call at one node, and waits for it. A connection that has failed is dropped.
     *
     * @param waiting the call's description, and its outcome if the thread is interrupted
     * @throws ExecutionException when there was no answer; see {@link CallFault}
     * @throws io.tidemark.client.TidemarkException if the thread is interrupted; the interrupt flag stays set
     */
    public <Q, R> R ask(NodeAddress node, MethodDescriptor<Q, R> method, Q request, long timeoutMs, Pause waiting)
            throws ExecutionException {
        return start(node, method, request, timeoutMs).await(waiting);
    }

    /** A call that has been sent. */
    public interface Attempt<R> {
        /** Waits and fails like {@link #ask}. */
        R await(Pause waiting) throws ExecutionException;
    }

    /** Like {@link #ask}, for a caller that asks several nodes at once. */
    public <Q, R> Attempt<R> start(NodeAddress node, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        ManagedChannel channel = channel(node, Lane.CONTROL);
        CompletableFuture<R> answer = UnaryCall.start(channel, method, request, timeoutMs);
        return waiting -> {
            try {
                return answer.get();
            } catch (InterruptedException e) {
                answer.cancel(true);
                throw waiting.interrupted();
            } catch (ExecutionException e) {
                if (CallFault.of(e).isConnectionFault()) {
                    drop(node, Lane.CONTROL, channel);
                }
                throw e;
            }
        };
    }

    /** Drops a failed connection, subject to the reconnect backoff. Calls in flight are allowed to finish. */
    public synchronized void drop(NodeAddress address, Lane lane, ManagedChannel lost) {
        Destination destination = new Destination(address, lane);
        Backoff redial = redialOf(destination);
        if (redial.isOver(nowMs.getAsLong()) && channels.remove(destination, lost)) {
            redial.onFailure(nowMs.getAsLong());
            lost.shutdown();
        }
    }

    private Backoff redialOf(Destination destination) {
        Backoff redial = redials.computeIfAbsent(destination, unused -> new Backoff(REDIAL_FIRST_MS, REDIAL_MAX_MS));
        if (redial.isOver(nowMs.getAsLong() - REDIAL_MAX_MS)) {
            // The last connection stayed up long enough.
            redial.reset();
        }
        return redial;
    }

    @Override
    public void close() {
        List<ManagedChannel> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(channels.values());
            channels.clear();
        }
        open.forEach(ManagedChannel::shutdownNow);
        awaitEnd(open);
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }

    private static void awaitEnd(List<ManagedChannel> open) {
        try {
            for (ManagedChannel channel : open) {
                channel.awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ManagedChannel dial(Destination destination) {
        return SocketSizes.enlarge(builders.apply(destination.address()), sockets)
                .intercept(rejections.computeIfAbsent(destination, unused -> new RejectionFilter(wasAccepted, nowMs)))
                .eventLoopGroup(eventLoops)
                .directExecutor()
                .disableRetry()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .withOption(ChannelOption.ALLOCATOR, BUFFERS)
                .keepAliveTime(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .flowControlWindow(windowBytes)
                .maxInboundMessageSize(INBOUND_MAX_BYTES)
                .build();
    }
}
