// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.RequestTimeQuota;
import io.tidemark.engine.request.Responder;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One consumer's stream of fetches. It accepts the next request only when the socket has the previous response, so it holds
 * no more memory than a unary call. It never stops reading, since unread requests would hold receive budget for as long as
 * the fetches before them wait. gRPC runs the listener methods one at a time; responses come from any thread.
 */
final class FetchStream implements StreamObserver<FetchRequest> {
    private final RequestContext context;
    private final FetchRequests fetches;
    private final RequestTimeQuota quota;
    private final ServerCallStreamObserver<FetchResponse> out;
    private final LendingCalls.@Nullable Call<?, ?> lending = LendingCalls.current();

    /** Used only by the listener methods. */
    private FetchRequests.@Nullable Fetch current;

    private boolean isHalfClosed;

    /** Guarded by this, like {@link #isEnded}. */
    private boolean hasResponded;

    private boolean isEnded;

    FetchStream(
            RequestContext context,
            FetchRequests fetches,
            RequestTimeQuota quota,
            ServerCallStreamObserver<FetchResponse> out) {
        this.context = context;
        this.fetches = fetches;
        this.quota = quota;
        this.out = out;
    }

    FetchStream start() {
        // The stream is then ready only while nothing is unsent.
        out.setOnReadyThreshold(1);
        out.setOnReadyHandler(this::finishIfSent);
        out.setOnCancelHandler(this::end);
        out.setOnCloseHandler(this::end);
        return this;
    }

    @Override
    public void onNext(FetchRequest request) {
        finishIfSent();
        if (current != null) {
            refuse("INVALID_PIPELINING", Refusal.invalid("send a fetch only after the response to the last one"));
        } else if (RequestTimeCalls.isFarAhead(quota, context)) {
            refuse("OVERLOADED", Refusal.overloaded(RequestTimeCalls.exceeded(context) + "; retry with back-off"));
        } else if (isOpen()) {
            begin(request);
        }
    }

    private void begin(FetchRequest request) {
        current = lending == null
                ? fetches.fetch(context, request, new Reply<>(out::onNext))
                : fetches.borrow(
                        context, request, new Reply<>(response -> lending.send(response, LentFrames::ofConsumer, out)));
    }

    private final class Reply<R> implements Responder<R> {
        private final Consumer<R> send;

        Reply(Consumer<R> send) {
            this.send = send;
        }

        @Override
        public void respond(R response) {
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
        if (current == null && markEnded()) {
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
