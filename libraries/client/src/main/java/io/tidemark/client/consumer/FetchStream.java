// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A stream of fetches to one broker, one at a time. The consumer thread sends, and responses arrive on a transport thread. */
final class FetchStream<Q, R> extends ClientCall.Listener<R> {
    private final ClientCall<Q, R> call;
    private @Nullable CompletableFuture<R> waiting;
    private boolean isClosed;

    private FetchStream(ManagedChannel channel, MethodDescriptor<Q, R> method) {
        this.call = channel.newCall(method, CallOptions.DEFAULT);
    }

    /** Opens a stream with its first fetch, which learns why if the stream cannot be opened. */
    static <Q, R> FetchStream<Q, R> open(
            ManagedChannel channel, MethodDescriptor<Q, R> method, Q first, CompletableFuture<R> answer) {
        FetchStream<Q, R> stream = new FetchStream<>(channel, method);
        stream.expect(answer);
        stream.call.start(stream, new Metadata());
        stream.call.request(Integer.MAX_VALUE);
        stream.call.sendMessage(first);
        return stream;
    }

    /** Returns false, and sends nothing, if the stream has ended or is still busy with an abandoned fetch. */
    boolean send(Q request, CompletableFuture<R> answer) {
        if (!expect(answer)) {
            return false;
        }
        call.sendMessage(request);
        return true;
    }

    private synchronized boolean expect(CompletableFuture<R> answer) {
        if (isClosed || waiting != null) {
            return false;
        }
        waiting = answer;
        return true;
    }

    private synchronized @Nullable CompletableFuture<R> takeWaiting(boolean closes) {
        CompletableFuture<R> answer = waiting;
        waiting = null;
        isClosed |= closes;
        return answer;
    }

    /** Whether the stream has ended. */
    synchronized boolean isClosed() {
        return isClosed;
    }

    /** A fetch in flight gets no outcome. */
    void close() {
        synchronized (this) {
            waiting = null;
            isClosed = true;
        }
        call.cancel("no longer wanted", null);
    }

    @Override
    public void onMessage(R response) {
        CompletableFuture<R> answer = takeWaiting(false);
        if (answer != null) {
            answer.complete(response);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        CompletableFuture<R> answer = takeWaiting(true);
        if (answer != null) {
            Status failure = status.isOk() ? Status.UNAVAILABLE.withDescription("the broker ended the stream") : status;
            answer.completeExceptionally(failure.asRuntimeException(trailers));
        }
    }
}
