// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.ChangeQuorumResponse;
import io.tidemark.v1.ControllerServiceGrpc.ControllerServiceStub;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Sends unary quorum requests to other nodes. Thread-safe. */
public final class QuorumPeers implements AutoCloseable {
    private static final long CLOSED_GRACE_MS = 5000;

    private final LoopThread loop;
    private final QuorumChannels channels;
    private boolean closed;

    /** With the node's transport security. */
    public QuorumPeers(String name, NodeDialer dialer) {
        loop = new LoopThread(name);
        channels = new QuorumChannels(name, loop, dialer);
    }

    /** Requests a node's own view of the quorum; completes exceptionally if it does not respond in time. */
    public CompletableFuture<DescribeQuorumResponse> describe(Endpoint node, long timeoutMs) {
        return describe(node, DescribeQuorumRequest.getDefaultInstance(), timeoutMs);
    }

    CompletableFuture<DescribeQuorumResponse> describe(Endpoint node, DescribeQuorumRequest request, long timeoutMs) {
        return call(
                node,
                timeoutMs,
                (stub, observer) ->
                        stub.describeQuorum(request.toBuilder().setDirect(true).build(), observer));
    }

    /** Requests a node's own view of the quorum and announces the caller's address to it. */
    public CompletableFuture<DescribeQuorumResponse> announce(Endpoint node, QuorumMember sender, long timeoutMs) {
        return describe(
                node,
                DescribeQuorumRequest.newBuilder()
                        .setSender(QuorumMembers.write(sender))
                        .build(),
                timeoutMs);
    }

    CompletableFuture<ChangeQuorumResponse> change(Endpoint node, ChangeQuorumRequest request, long timeoutMs) {
        return call(
                node,
                timeoutMs,
                (stub, observer) ->
                        stub.changeQuorum(request.toBuilder().setDirect(true).build(), observer));
    }

    private <R> CompletableFuture<R> call(
            Endpoint node, long timeoutMs, BiConsumer<ControllerServiceStub, StreamObserver<R>> method) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        boolean accepted = loop.offer(() -> {
            try {
                method.accept(stub(node).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS), new Answers<>(answer));
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        if (!accepted) {
            answer.completeExceptionally(
                    Status.UNAVAILABLE.withDescription("closed").asException());
        }
        // Closing drops queued tasks, and with them the call's own deadline.
        return answer.orTimeout(timeoutMs + CLOSED_GRACE_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized ControllerServiceStub stub(Endpoint node) {
        if (closed) {
            throw Status.UNAVAILABLE.withDescription("closed").asRuntimeException();
        }
        return channels.stub(node);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        try {
            channels.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        loop.close();
    }

    record Answers<R>(CompletableFuture<R> answer) implements StreamObserver<R> {
        @Override
        public void onNext(R response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            answer.completeExceptionally(new IllegalStateException("the call ended without a response"));
        }
    }
}
