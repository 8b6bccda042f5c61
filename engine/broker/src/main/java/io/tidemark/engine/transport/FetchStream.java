// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.util.internal.ThreadExecutorMap;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.RequestTimeQuota;
import io.tidemark.engine.request.Responder;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One consumer's stream of fetches. It accepts the next request only when the socket has the previous response, so it holds
 * no more memory than a unary call. It never stops reading, since unread requests would hold receive budget for as long as
 * the fetches before them wait. gRPC runs the listener methods one at a time; responses come from any thread.
 */
final class FetchStream<Q, R> implements StreamObserver<Q> {
    private final RequestContext context;
    private final Fetches<Q, R> fetches;
    private final RequestTimeQuota quota;
    private final ServerCallStreamObserver<R> out;

    /** Used only by the listener methods. */
    private FetchRequests.@Nullable Fetch current;

    private boolean isHalfClosed;
    private boolean isDeferring;

    /** Guarded by this, like {@link #isEnded}. */
    private boolean hasResponded;

    private boolean isEnded;

    /** The operation behind a stream. */
    interface Fetches<Q, R> {
        /** Starts a fetch that responds through the stream's {@link FetchStream#reply}. */
        FetchRequests.Fetch begin(Q request, FetchStream<Q, R> stream);

        /** The stream has ended. This may be called more than once. */
        default void close() {}
    }

    FetchStream(
            RequestContext context, Fetches<Q, R> fetches, RequestTimeQuota quota, ServerCallStreamObserver<R> out) {
        this.context = context;
        this.fetches = fetches;
        this.quota = quota;
        this.out = out;
    }

    FetchStream<Q, R> start() {
        // The stream is then ready only while nothing is unsent.
        out.setOnReadyThreshold(1);
        out.setOnReadyHandler(this::finishIfSent);
        out.setOnCancelHandler(this::end);
        out.setOnCloseHandler(this::end);
        return this;
    }

    @Override
    public void onNext(Q request) {
        finishIfSent();
        Executor loop = ThreadExecutorMap.currentExecutor();
        if (current != null && !isDeferring && loop != null && hasResponded()) {
            // If another thread has sent the response, gRPC may report that write in a task that is still queued on
            // this loop.
            isDeferring = true;
            loop.execute(Context.current().wrap(() -> {
                finishIfSent();
                isDeferring = false;
                begin(request);
            }));
        } else {
            begin(request);
        }
    }

    private void begin(Q request) {
        if (current != null || isDeferring) {
            refuse("INVALID_PIPELINING", Refusal.invalid("send a fetch only after the response to the last one"));
        } else if (RequestTimeCalls.isFarAhead(quota, context)) {
            refuse("OVERLOADED", Refusal.overloaded(RequestTimeCalls.exceeded(context) + "; retry with back-off"));
        } else if (isOpen()) {
            current = fetches.begin(request, this);
        }
    }

    /** A responder that calls {@code send} unless the stream has ended. */
    <T> Responder<T> reply(Consumer<T> send) {
        return new Reply<>(send);
    }

    private final class Reply<T> implements Responder<T> {
        private final Consumer<T> send;

        Reply(Consumer<T> send) {
            this.send = send;
        }

        @Override
        public void respond(T response) {
            synchronized (FetchStream.this) {
                if (!isEnded) {
                    hasResponded = true;
                    send.accept(response);
                }
            }
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            refuse(reason, refusal);
        }
    }

    private void refuse(String reason, Refusal refusal) {
        if (markEnded()) {
            out.onError(Faults.refused(reason, refusal));
        }
    }

    private synchronized boolean hasResponded() {
        return hasResponded;
    }

    private synchronized boolean isOpen() {
        return !isEnded;
    }

    private void finishIfSent() {
        if (takeSent()) {
            closeCurrent();
            if (isHalfClosed) {
                onCompleted();
            }
        }
    }

    private synchronized boolean takeSent() {
        boolean isSent = hasResponded && !isEnded && out.isReady();
        hasResponded &= !isSent;
        return isSent;
    }

    @Override
    public void onCompleted() {
        isHalfClosed = true;
        if (current == null && !isDeferring && markEnded()) {
            out.onCompleted();
        }
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    private void end() {
        markEnded();
        closeCurrent();
        fetches.close();
    }

    /** Returns whether the stream was still open. */
    private synchronized boolean markEnded() {
        boolean wasOpen = !isEnded;
        isEnded = true;
        return wasOpen;
    }

    private void closeCurrent() {
        FetchRequests.Fetch fetch = current;
        current = null;
        if (fetch != null) {
            fetch.close();
        }
    }
}
