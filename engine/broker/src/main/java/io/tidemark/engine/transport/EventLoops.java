// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.tidemark.disk.Descriptors;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.runtime.Helpers;
import io.tidemark.engine.transport.connection.ClientListener;
import io.tidemark.engine.transport.connection.ClientListeners;
import io.tidemark.engine.transport.connection.ConnectionGate;
import io.tidemark.engine.transport.connection.ConnectionLimits;
import io.tidemark.engine.transport.connection.ConnectionObserver;
import io.tidemark.engine.transport.connection.KafkaRoute;
import io.tidemark.engine.transport.connection.RoutingGroup;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.socket.SocketSizes;
import io.tidemark.tls.FrameLogs;
import io.tidemark.tls.NodeDialer;
import io.tidemark.tls.NodeTls;
import io.tidemark.wire.ConnectionKind;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The network threads of a node: some serve clients and followers, one fetches from leaders, and one serves the quorum's
 * connections. That one never runs a shard, so neither client load nor a slow disk delays heartbeats. Uses epoll if available.
 */
public final class EventLoops implements Helpers, AutoCloseable {
    private static final long STOP_SECONDS = 2;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup accepting = group("tidemark-accept", 1);
    private final NodeMemory memory;
    private final @Nullable NodeTls tls;
    private final ConnectionLimits connections;
    private final EventLoopGroup serving;
    private final KafkaRoute kafka;
    private final EventLoopGroup fetching = group("tidemark-fetch", 1);
    private final EventLoopGroup control = group("tidemark-control", 1);
    private final List<EventExecutor> loops = new ArrayList<>();
    private volatile @Nullable Logins logins;
    private volatile ClientListeners listeners = new ClientListeners(List.of());

    /** With TLS for all connections, or with plaintext for null. */
    public EventLoops(int servingThreads, NodeMemory memory, @Nullable NodeTls tls) {
        this.tls = tls;
        this.memory = memory;
        connections = new ConnectionLimits(memory.limits(), tls != null);
        serving = group("tidemark-net", servingThreads);
        kafka = new KafkaRoute(serving);
        serving.forEach(loops::add);
        fetching.forEach(loops::add);
    }

    /** Null if the node has no certificate. */
    public @Nullable NodeTls tls() {
        return tls;
    }

    /** Makes the listeners that start after this call authenticate their callers. */
    public void authenticateWith(Logins logins) {
        this.logins = logins;
        connections.makeRoomWith(logins.unauthenticated()::evict);
    }

    /** Null if the node has no certificate. */
    public @Nullable Logins logins() {
        return logins;
    }

    /** Makes the gRPC server that starts after this call serve these listeners too. */
    public void listenOn(List<ClientListener> named) {
        listeners = new ClientListeners(named);
    }

    /** The node's named listeners. */
    public ClientListeners listeners() {
        return listeners;
    }

    /** Connects to other nodes as this node. */
    public NodeDialer dialer() {
        return NodeDialer.orPlaintext(tls);
    }

    /** Starts or stops dropping all traffic of clients, on every listener. */
    public void silenceClients(boolean silent) {
        connections.silenceClients(silent);
    }

    /** The limits on connections. */
    public ConnectionLimits clients() {
        return connections;
    }

    /** The threads that accept and serve the connections of clients and of other brokers' probes. */
    public List<Executor> listenerThreads() {
        List<Executor> threads = new ArrayList<>();
        accepting.forEach(threads::add);
        serving.forEach(threads::add);
        return threads;
    }

    /** The node's budgets. */
    public NodeMemory memory() {
        return memory;
    }

    @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 pins, has only these event loop groups.
    private EventLoopGroup group(String name, int threads) {
        var factory = new DefaultThreadFactory(name, true);
        return epoll ? new EpollEventLoopGroup(threads, factory) : new NioEventLoopGroup(threads, factory);
    }

    /** A server on this address; its calls run on the network threads by default. */
    NettyServerBuilder serverAt(InetSocketAddress address, int maxMessageBytes) {
        ConnectionObserver observer = logins == null ? ConnectionObserver.NONE : logins.observer();
        FrameLogs.disable();
        NettyServerBuilder server = NettyServerBuilder.forAddress(address);
        listeners.all().forEach(named -> server.addListenAddress(named.bind()));
        return server.channelFactory(() -> {
                    ServerChannel listener = epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
                    listener.pipeline()
                            .addLast(
                                    new ConnectionGate(memory, connections, maxMessageBytes, tls, observer, listeners));
                    kafka.attachTo(listener);
                    return listener;
                })
                .maxInboundMessageSize(maxMessageBytes)
                .bossEventLoopGroup(accepting)
                .workerEventLoopGroup(new RoutingGroup(serving, control))
                .withChildOption(ChannelOption.WRITE_BUFFER_WATER_MARK, SocketSizes.WRITE_MARKS)
                .directExecutor()
                .flowControlWindow(memory.limits().windowBytes())
                .keepAliveTime(30, TimeUnit.SECONDS)
                .keepAliveTimeout(30, TimeUnit.SECONDS)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    /** Makes the gRPC ports pass their Kafka connections to the acceptor. They already count against the limit for clients. */
    public void serveKafkaWith(KafkaRoute.Acceptor acceptor, boolean onNodePort) {
        kafka.serveWith(acceptor, onNodePort);
    }

    /** A listener for another client protocol, on the network threads. It must pass each connection to {@link #admitClient}. */
    public ServerBootstrap clientListener() {
        return new ServerBootstrap()
                .group(accepting, serving)
                .handler(new HandoverLimit(Descriptors.ofProcess().others() / 2))
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    /** Counts a connection against the node's limit for clients. Returns false if it has to be closed. */
    public boolean admitClient(Channel connection) {
        return connections.admit(connection, ConnectionKind.CLIENT);
    }

    /** A channel for fetches to another broker. */
    ManagedChannel channelTo(Endpoint endpoint, int maxMessageBytes) {
        NettyChannelBuilder builder = dialer().channelTo(endpoint.host(), endpoint.port());
        return SocketSizes.enlarge(builder, epoll ? EpollSocketChannel::new : NioSocketChannel::new)
                .eventLoopGroup(fetching)
                .directExecutor()
                .flowControlWindow(memory.limits().windowBytes())
                .maxInboundMessageSize(maxMessageBytes)
                .maxInboundMetadataSize(ConnectionKind.REPLICA.headerListBytes())
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .build();
    }

    @Override
    public boolean runNext(Runnable task) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                // A loop takes no more tasks in the last moments of its thread.
                boolean runs = !loop.isShutdown();
                if (runs) {
                    loop.execute(task);
                }
                return runs;
            }
        }
        return false;
    }

    @Override
    public void close() {
        List<Future<?>> endings = new ArrayList<>();
        for (EventLoopGroup group : List.of(accepting, serving, fetching, control)) {
            endings.add(group.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS));
        }
        endings.forEach(ending -> ending.awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS));
    }
}
