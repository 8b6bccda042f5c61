// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.transaction.Results;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionCallBatch;
import io.tidemark.v1.TransactionPeerServiceGrpc;
import io.tidemark.v1.TransactionResult;
import io.tidemark.v1.TransactionResultBatch;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Serves the transaction calls of other brokers. The server's interceptors reserve it for nodes. */
public final class TransactionPeerService extends TransactionPeerServiceGrpc.TransactionPeerServiceImplBase {
    /** Calls or results in one message. */
    static final int BATCH_MAX = 256;

    /** Unanswered calls on one stream. */
    static final int OPEN_MAX = 8_192;

    static final TransactionResult BUSY =
            Results.failed(ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "too many transaction calls between brokers; retry");

    private final BiConsumer<TransactionCall, Consumer<TransactionResult>> host;

    /** {@code host} must not block, and may respond on any thread. */
    public TransactionPeerService(BiConsumer<TransactionCall, Consumer<TransactionResult>> host) {
        this.host = host;
    }

    @Override
    public StreamObserver<TransactionCallBatch> exchange(StreamObserver<TransactionResultBatch> observer) {
        return new Exchange((ServerCallStreamObserver<TransactionResultBatch>) observer).start();
    }

    /** Reads no more calls while the peer does not read its results. */
    private final class Exchange implements StreamObserver<TransactionCallBatch> {
        private final ServerCallStreamObserver<TransactionResultBatch> out;
        private final AtomicInteger open = new AtomicInteger();
        private final Outbox<TransactionResult> results =
                new Outbox<>(BATCH_MAX, TransactionResult::getSerializedSize, Runnable::run, this::send);
        private boolean isClosed;
        /** Used only by the call's listener methods, which gRPC runs one at a time. */
        private boolean isPaused;

        Exchange(ServerCallStreamObserver<TransactionResultBatch> out) {
            this.out = out;
        }

        Exchange start() {
            out.disableAutoRequest();
            out.setOnReadyHandler(this::resume);
            out.setOnCancelHandler(this::close);
            out.request(1);
            return this;
        }

        @Override
        public void onNext(TransactionCallBatch batch) {
            if (batch.getCallsCount() > BATCH_MAX) {
                if (close()) {
                    out.onError(
                            Faults.refused("TOO_LARGE", Refusal.invalid("a message can hold " + BATCH_MAX + " calls")));
                }
                return;
            }
            for (TransactionCall call : batch.getCallsList()) {
                long id = call.getId();
                Consumer<TransactionResult> done = result -> {
                    open.decrementAndGet();
                    results.add(result.toBuilder().setId(id).build());
                };
                if (open.incrementAndGet() > OPEN_MAX) {
                    done.accept(BUSY);
                } else {
                    host.accept(call, done);
                }
            }
            isPaused = true;
            resume();
        }

        private void resume() {
            if (isPaused && out.isReady()) {
                isPaused = false;
                out.request(1);
            }
        }

        private synchronized void send(List<TransactionResult> batch) {
            if (!isClosed) {
                out.onNext(
                        TransactionResultBatch.newBuilder().addAllResults(batch).build());
            }
        }

        /** Returns whether the stream was open. */
        private synchronized boolean close() {
            boolean wasOpen = !isClosed;
            isClosed = true;
            return wasOpen;
        }

        @Override
        public void onError(Throwable failure) {
            close();
        }

        @Override
        public void onCompleted() {
            if (close()) {
                out.onCompleted();
            }
        }
    }
}
