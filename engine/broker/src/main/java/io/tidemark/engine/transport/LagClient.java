// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.monitor.LagQueries;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.v1.LagServiceGrpc;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Calls the {@link LagService} of other brokers, over one connection each. Thread-safe. */
public final class LagClient implements LagQueries.Transport, AutoCloseable {
    private static final int RESPONSE_MAX_BYTES = 1 << 20;

    private final EventLoops loops;
    private final long timeoutMs;
    private final Map<Integer, Connection> connections = new HashMap<>();
    private boolean closed;

    private record Connection(long brokerEpoch, ManagedChannel channel) {}

    /** Connects on first use. */
    public LagClient(EventLoops loops) {
        this(loops, LagQueries.ROUND_MS);
    }

    LagClient(EventLoops loops, long timeoutMs) {
        this.loops = loops;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public CompletableFuture<ReadLagResponse> send(BrokerImage broker, ReadLagRequest request) {
        ManagedChannel channel = channelTo(broker);
        if (channel == null) {
            return CompletableFuture.failedFuture(new IOException("the broker is stopping"));
        }
        CompletableFuture<ReadLagResponse> result = new CompletableFuture<>();
        LagServiceGrpc.newStub(Addressee.only(broker, channel))
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .readLag(request, new Response(channel, result));
        return result;
    }

    private synchronized @Nullable ManagedChannel channelTo(BrokerImage broker) {
        if (closed) {
            return null;
        }
        Connection known = connections.get(broker.brokerId());
        if (known != null) {
            if (known.brokerEpoch() == broker.brokerEpoch() && !known.channel().isShutdown()) {
                return known.channel();
            }
            known.channel().shutdownNow();
        }
        ManagedChannel channel = loops.channelTo(broker.endpoint(), RESPONSE_MAX_BYTES);
        connections.put(broker.brokerId(), new Connection(broker.brokerEpoch(), channel));
        return channel;
    }

    @Override
    public synchronized void close() {
        closed = true;
        connections.values().forEach(connection -> connection.channel().shutdownNow());
    }

    private record Response(ManagedChannel channel, CompletableFuture<ReadLagResponse> result)
            implements StreamObserver<ReadLagResponse> {
        @Override
        public void onNext(ReadLagResponse response) {
            result.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            if (Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE) {
                // The next scrape connects again, without gRPC's growing back-off.
                channel.shutdownNow();
            }
            result.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            // A unary call has delivered its response or failed by now.
        }
    }
}
