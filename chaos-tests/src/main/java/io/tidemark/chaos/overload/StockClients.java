// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.rate.ExponentialBackoff;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Plain gRPC clients of the first node, as a program without Tidemark's client library would have them. */
final class StockClients implements AutoCloseable {
    private static final int SMALL_WINDOW_BYTES = 64 * 1024;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(100, 2_000);

    private final Target target;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private volatile boolean closed;

    StockClients(Target target) {
        this.target = target;
    }

    /** A new connection that accepts responses of any size, so that RESOURCE_EXHAUSTED always comes from the node. */
    ManagedChannel connect() {
        return open(builder().maxInboundMessageSize(Integer.MAX_VALUE));
    }

    /** Sends requests on a new connection and never reads a response. Completes when the node starts to respond. */
    <Q, R> CompletableFuture<Boolean> sendWithoutReading(MethodDescriptor<Q, R> method, Stream<Q> requests) {
        CompletableFuture<Boolean> noticed = new CompletableFuture<>();
        ClientCall<Q, R> call =
                open(builder().flowControlWindow(SMALL_WINDOW_BYTES)).newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        noticed.complete(true);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        noticed.complete(true);
                    }
                },
                new Metadata());
        requests.forEach(call::sendMessage);
        call.halfClose();
        return noticed;
    }

    /**
     * Repeats a unary call with backoff while it fails with UNAVAILABLE or RESOURCE_EXHAUSTED, or {@code isDone}
     * rejects its response. Any other status, or an exception from {@code isDone}, fails the result.
     */
    <Q, R> CompletableFuture<R> callUntil(BiConsumer<Q, StreamObserver<R>> method, Q request, Predicate<R> isDone) {
        Retry<Q, R> retry = new Retry<>(method, request, isDone);
        method.accept(request, retry);
        return retry.result;
    }

    /** Whether a response succeeded; throws unless its error comes from overload or from a log that is still opening. */
    static boolean succeeded(ErrorCode error) {
        if (error != ErrorCode.ERROR_CODE_UNSPECIFIED
                && error != ErrorCode.ERROR_CODE_OVERLOADED
                && error != ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER) {
            throw new IllegalStateException("a well-behaved client got " + error);
        }
        return error == ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    void awaitAll(List<? extends CompletableFuture<?>> calls) {
        CompletableFuture<Void> all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
        ProcessCluster.await("every call completes", Target.LIMIT, () -> {
            target.requireAlive();
            return all.isDone();
        });
        all.join();
    }

    private NettyChannelBuilder builder() {
        return NettyChannelBuilder.forTarget(target.cluster().plan(1).address())
                .usePlaintext()
                .directExecutor();
    }

    private ManagedChannel open(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    @Override
    public void close() {
        closed = true;
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private final class Retry<Q, R> implements StreamObserver<R> {
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final BiConsumer<Q, StreamObserver<R>> method;
        private final Q request;
        private final Predicate<R> isDone;
        private long backoffMs = BACKOFF.firstMs();

        Retry(BiConsumer<Q, StreamObserver<R>> method, Q request, Predicate<R> isDone) {
            this.method = method;
            this.request = request;
            this.isDone = isDone;
        }

        @Override
        public void onNext(R response) {
            try {
                if (isDone.test(response)) {
                    result.complete(response);
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }

        @Override
        public void onError(Throwable failure) {
            Status.Code code = Status.fromThrowable(failure).getCode();
            if (code != Status.Code.UNAVAILABLE && code != Status.Code.RESOURCE_EXHAUSTED) {
                result.completeExceptionally(failure);
            }
            onCompleted();
        }

        @Override
        public void onCompleted() {
            if (!result.isDone() && !closed) {
                long delayMs = backoffMs;
                backoffMs = BACKOFF.nextMs(backoffMs);
                CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> method.accept(request, this));
            }
        }
    }
}
