// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.grpc.ManagedChannel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.wire.ConnectionKind;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One channel per quorum node, all on one event loop. Calls run on the owner's thread, which is also the only one that may
 * use this.
 */
final class QuorumChannels {
    private static final int MESSAGE_MAX_BYTES = 64 << 20;
    private static final int CHANNELS_MAX = 64;
    private static final long REDIAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final Logger LOG = LoggerFactory.getLogger(QuorumChannels.class);

    private final Map<Endpoint, ManagedChannel> channels = new LinkedHashMap<>(16, 0.75f, true);
    private final EventLoopGroup eventLoop;
    private final Executor owner;
    private final NodeDialer dialer;
    private final Map<Endpoint, Long> redialedNanos = new HashMap<>();

    @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 pins, has only these event loop groups.
    QuorumChannels(String name, Executor owner, NodeDialer dialer) {
        this.dialer = dialer;
        this.owner = owner;
        this.eventLoop = new NioEventLoopGroup(1, new DefaultThreadFactory(name + "-io", true));
    }

    /** Calls to a node. The channel's reconnect backoff is reset, since the caller paces itself. */
    synchronized ControllerServiceGrpc.ControllerServiceStub stub(Endpoint endpoint) {
        ManagedChannel channel = channels.computeIfAbsent(endpoint, this::open);
        if (channels.size() > CHANNELS_MAX) {
            Iterator<ManagedChannel> leastRecentlyUsed = channels.values().iterator();
            leastRecentlyUsed.next().shutdownNow();
            leastRecentlyUsed.remove();
        }
        channel.resetConnectBackoff();
        return ControllerServiceGrpc.newStub(channel);
    }

    /** A node of another cluster has responded at this address. */
    void onOtherCluster(Endpoint endpoint) {
        if (redial(endpoint)) {
            LOG.warn(
                    "The node at {} belongs to another cluster; trying the other voters."
                            + " Check controller.quorum.voters and the name server",
                    endpoint);
        }
    }

    /**
     * Makes the next call look up the name and connect again, because another node may have taken the address. gRPC would keep
     * a working connection to it. Open calls continue. Returns false if that was done just before.
     */
    synchronized boolean redial(Endpoint endpoint) {
        long nowNanos = System.nanoTime();
        redialedNanos.values().removeIf(nanos -> nowNanos - nanos >= REDIAL_NANOS);
        ManagedChannel channel = channels.get(endpoint);
        if (channel == null || redialedNanos.putIfAbsent(endpoint, nowNanos) != null) {
            return false;
        }
        channel.enterIdle();
        return true;
    }

    /** Ends every call at once and waits, within bounds, until nothing is left. Not on the owner's thread. */
    void close() throws InterruptedException {
        List<ManagedChannel> open;
        synchronized (this) {
            open = List.copyOf(channels.values());
        }
        open.forEach(ManagedChannel::shutdownNow);
        for (ManagedChannel channel : open) {
            channel.awaitTermination(2, TimeUnit.SECONDS);
        }
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(3, TimeUnit.SECONDS);
    }

    private ManagedChannel open(Endpoint endpoint) {
        return dialer.channelTo(endpoint.host(), endpoint.port())
                .eventLoopGroup(eventLoop)
                .channelType(NioSocketChannel.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 1000)
                .executor(owner)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(3, TimeUnit.SECONDS)
                .maxInboundMetadataSize(ConnectionKind.CONTROL.headerListBytes())
                .maxInboundMessageSize(MESSAGE_MAX_BYTES)
                .build();
    }
}
