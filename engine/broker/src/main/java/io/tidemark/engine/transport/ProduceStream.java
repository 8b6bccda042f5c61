// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.util.internal.ThreadExecutorMap;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.RequestTimeQuota;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceStreamRequest;
import io.tidemark.v1.ProduceStreamResponse;
import io.tidemark.v1.WriteOutcome;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of writes. It reads the next message only while its unacknowledged bytes are within the window and the
 * client reads its acknowledgements. A client that outruns either fills its own send buffer and nothing else. Thread-safe.
 */
final class ProduceStream implements StreamObserver<ProduceStreamRequest> {
    /** The writes of one request, which is admitted as a whole, and the outcomes of one response. */
    static final int WRITES_MAX = 64;

    /** An unsent acknowledgement takes about ten times its size on the heap. */
    private static final int UNSENT_BYTES = 4 << 10;

    private static final ProduceResponse NOT_SHARED = ProduceResponse.newBuilder()
            .setError(ErrorCode.ERROR_CODE_OVERLOADED)
            .setErrorMessage("the caller has a request quota; send this write in a message of its own")
            .setBaseOffset(-1)
            .setLogStartOffset(-1)
            .build();

    private final RequestContext context;
    private final ProduceRequests writes;
    private final RequestTimeQuota quota;
    private final ServerCallStreamObserver<ProduceStreamResponse> out;
    /** Null until the client has shown that it reads several outcomes from one response. */
    private volatile @Nullable Outbox<Write> outcomes;

    /** The outcomes in {@link #outcomes}, which the transport's readiness does not reflect yet. */
    private final AtomicInteger waitingOutcomes = new AtomicInteger();

    private int announcedWritesMax;
    private long unansweredBytes;
    private int openWrites;
    private boolean paused;
    private boolean halfClosed;
    private boolean ended;

    ProduceStream(
            RequestContext context,
            ProduceRequests writes,
            RequestTimeQuota quota,
            ServerCallStreamObserver<ProduceStreamResponse> out) {
        this.context = context;
        this.writes = writes;
        this.quota = quota;
        this.out = out;
    }

    ProduceStream start() {
        out.disableAutoRequest();
        out.setOnReadyThreshold(UNSENT_BYTES);
        out.setOnReadyHandler(this::resume);
        out.setOnCancelHandler(this::end);
        out.request(1);
        return this;
    }

    @Override
    public void onNext(ProduceStreamRequest message) {
        if (message.getWritesCount() == 0) {
            write(message.getSequence(), message.getProduce());
        } else if (message.hasProduce() || message.getWritesCount() > WRITES_MAX) {
            refuse("a request has either produce or at most " + WRITES_MAX + " writes; nothing of it was written");
        } else {
            shareResponses();
            writeAll(message);
        }
        pause();
    }

    /** The request quota delays messages, so a caller that has one may not put several writes into each. */
    private int writesMax() {
        return quota.limits(context) ? 1 : WRITES_MAX;
    }

    private void writeAll(ProduceStreamRequest message) {
        int writesMax = writesMax();
        for (int i = 0; i < message.getWritesCount(); i++) {
            long sequence = message.getSequence() + i;
            if (i < writesMax) {
                writeShared(sequence, message.getWrites(i));
            } else {
                begin(0);
                new Write(sequence, 0).accept(NOT_SHARED);
            }
        }
    }

    /** The batch gets its own array, or it would keep the whole message alive and be charged for that. */
    private void writeShared(long sequence, ProduceRequest request) {
        ByteString own = ByteString.copyFrom(request.getBatch().asReadOnlyByteBuffer());
        write(sequence, request.toBuilder().setBatch(own).build());
    }

    /** The connection's thread has to wake up for a response anyway. It takes the outcomes that are ready by then. */
    private void shareResponses() {
        if (outcomes == null) {
            Executor connection =
                    Objects.<Executor>requireNonNullElse(ThreadExecutorMap.currentExecutor(), Runnable::run);
            outcomes = new Outbox<>(WRITES_MAX, task -> runUnlessStopped(connection, task), this::answerWaiting);
        }
    }

    private void runUnlessStopped(Executor connection, Runnable task) {
        try {
            connection.execute(task);
        } catch (RejectedExecutionException stopped) {
            end();
        }
    }

    private void write(long sequence, ProduceRequest request) {
        int sizeBytes = request.getSerializedSize() + ProduceRequests.WRITE_OVERHEAD_BYTES;
        Write write = new Write(sequence, sizeBytes);
        begin(sizeBytes);
        writes.produce(context, request, write, write);
    }

    /** A write whose response is delayed by a quota leaves the window: a paused stream would hold receive budget. */
    private final class Write implements Runnable, Consumer<ProduceResponse> {
        final long sequence;
        int heldBytes;
        ProduceResponse response = ProduceResponse.getDefaultInstance();

        Write(long sequence, int heldBytes) {
            this.sequence = sequence;
            this.heldBytes = heldBytes;
        }

        @Override
        public void run() {
            leaveWindow(this);
        }

        @Override
        public void accept(ProduceResponse outcome) {
            response = outcome;
            Outbox<Write> shared = outcomes;
            if (shared == null) {
                answer(List.of(this));
            } else {
                waitingOutcomes.incrementAndGet();
                shared.add(this);
            }
        }
    }

    private synchronized void leaveWindow(Write write) {
        unansweredBytes -= write.heldBytes;
        write.heldBytes = 0;
        resume();
    }

    private synchronized void begin(int sizeBytes) {
        unansweredBytes += sizeBytes;
        openWrites++;
    }

    private synchronized void pause() {
        paused = true;
        resume();
    }

    private synchronized void resume() {
        if (paused
                && !ended
                && unansweredBytes < writes.windowBytes()
                && waitingOutcomes.get() < WRITES_MAX
                && out.isReady()) {
            paused = false;
            out.request(1);
        }
    }

    private void answerWaiting(List<Write> done) {
        waitingOutcomes.addAndGet(-done.size());
        answer(done);
    }

    private synchronized void answer(List<Write> done) {
        for (Write write : done) {
            unansweredBytes -= write.heldBytes;
            openWrites--;
        }
        if (ended) {
            return;
        }
        int writesMax = writesMax();
        ProduceStreamResponse.Builder response = ProduceStreamResponse.newBuilder()
                .setSequence(done.get(0).sequence)
                .setProduce(done.get(0).response)
                .setWritesMax(writesMax == announcedWritesMax ? 0 : writesMax);
        for (Write write : done.subList(1, done.size())) {
            response.addMore(
                    WriteOutcome.newBuilder().setSequence(write.sequence).setProduce(write.response));
        }
        announcedWritesMax = writesMax;
        out.onNext(response.build());
        resume();
        completeWhenDone();
    }

    private synchronized void refuse(String problem) {
        if (!ended) {
            ended = true;
            out.onError(Faults.refused("INVALID_WRITES", Refusal.invalid(problem)));
        }
    }

    @Override
    public synchronized void onCompleted() {
        halfClosed = true;
        completeWhenDone();
    }

    private void completeWhenDone() {
        if (halfClosed && openWrites == 0 && !ended) {
            ended = true;
            out.onCompleted();
        }
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    private synchronized void end() {
        ended = true;
    }
}
