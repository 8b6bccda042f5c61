// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.engine.health.PeerProbe;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.tls.NodeDialer;
import io.tidemark.tls.NodeTls;
import io.tidemark.wire.ConnectionKind;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Probes other brokers with the standard gRPC health check. It has its own thread and connections, because the fetch
 * event loop also appends to logs: a slow local disk must not make a peer look unreachable. Thread-safe.
 */
public final class PeerProbeClient implements PeerProbe, AutoCloseable {
    private static final long IDLE_SECONDS = 60;

    private final long timeoutMs;
    private final NodeDialer dialer;
    private final PeerExits exits = new PeerExits();

    @SuppressWarnings("deprecation") // The replacement does not exist in Netty 4.1, which the testkit supports.
    private final EventLoopGroup loop = new NioEventLoopGroup(1, new DefaultThreadFactory("tidemark-peer-probe", true));

    /** At most one per broker id; used on the event loop only. */
    private final Map<Integer, Connection> connections = new HashMap<>();

    private boolean closed;

    private record Connection(long brokerEpoch, ManagedChannel channel) {}

    /** With the node's transport security. A probe that has to connect gets at least the time limit of a TLS handshake. */
    public PeerProbeClient(long timeoutMs, NodeDialer dialer) {
        this.dialer = dialer;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public synchronized CompletableFuture<Boolean> probe(BrokerImage peer) {
        return closed
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.completedFuture(peer).thenComposeAsync(this::send, loop);
    }

    /** Probes the peer too, because the health checks cover only a few. */
    @Override
    public boolean hasExited(BrokerImage peer) {
        if (exits.takeTurn(peer.brokerId(), System.nanoTime())) {
            var unused = probe(peer);
        }
        return exits.hasExited(peer.brokerId());
    }

    @Override
    public boolean responds(BrokerImage peer) {
        return exits.responds(peer.brokerId(), System.nanoTime());
    }

    private CompletableFuture<Boolean> send(BrokerImage peer) {
        ManagedChannel channel = channelTo(peer);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        HealthGrpc.newStub(channel)
                .withDeadlineAfter(timeoutMsOn(channel), TimeUnit.MILLISECONDS)
                .check(HealthCheckRequest.getDefaultInstance(), new Response(channel, result, peer.brokerId(), exits));
        return result;
    }

    /**
     * A peer computes handshakes in turn, so one that is abandoned and restarted may never finish on a busy peer. Waiting does
     * not delay detection: the caller grades a peer by how long it has been silent, even while a probe is in flight.
     */
    private long timeoutMsOn(ManagedChannel channel) {
        boolean needsHandshake =
                !dialer.equals(NodeDialer.PLAINTEXT) && channel.getState(false) != ConnectivityState.READY;
        return needsHandshake ? Math.max(timeoutMs, NodeTls.HANDSHAKE_TIMEOUT_MS) : timeoutMs;
    }

    private ManagedChannel channelTo(BrokerImage peer) {
        Connection known = connections.get(peer.brokerId());
        if (known != null) {
            if (known.brokerEpoch() == peer.brokerEpoch() && !known.channel().isShutdown()) {
                return known.channel();
            }
            known.channel().shutdownNow();
        }
        ManagedChannel channel = dialer.channelTo(
                        peer.endpoint().host(), peer.endpoint().port())
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(loop)
                .directExecutor()
                .disableRetry()
                .maxInboundMetadataSize(ConnectionKind.REPLICA.headerListBytes())
                .idleTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
                .build();
        connections.put(peer.brokerId(), new Connection(peer.brokerEpoch(), channel));
        return channel;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            loop.execute(() -> connections
                    .values()
                    .forEach(connection -> connection.channel().shutdownNow()));
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
        }
    }

    private record Response(ManagedChannel channel, CompletableFuture<Boolean> result, int brokerId, PeerExits exits)
            implements StreamObserver<HealthCheckResponse> {
        @Override
        public void onNext(HealthCheckResponse response) {
            exits.onResponse(brokerId, System.nanoTime());
            result.complete(true);
        }

        @Override
        public void onError(Throwable failure) {
            // A peer that sheds load has responded.
            boolean responded = Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED;
            if (responded) {
                exits.onResponse(brokerId, System.nanoTime());
            } else {
                exits.onFailure(brokerId, Status.fromThrowable(failure));
                // The next probe connects again at once: this connection may be dead without ever being reset.
                channel.shutdownNow();
            }
            result.complete(responded);
        }

        @Override
        public void onCompleted() {
            result.complete(true);
        }
    }
}
