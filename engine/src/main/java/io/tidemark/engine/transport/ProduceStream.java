// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.memory.PooledBytes;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceStreamRequest;
import io.tidemark.v1.ProduceStreamResponse;
import java.util.function.Consumer;

/**
 * One client's stream of writes. It reads the next message only while its unacknowledged bytes are within the window and the
 * client reads its acknowledgements. A client that outruns either fills its own send buffer and nothing else. Thread-safe.
 */
final class ProduceStream implements StreamObserver<ProduceStreamRequest> {
    /** An unsent acknowledgement takes about ten times its size on the heap. */
    private static final int UNSENT_BYTES = 4 << 10;

    private final RequestContext context;
    private final ProduceRequests writes;
    private final ServerCallStreamObserver<ProduceStreamResponse> out;
    private long unansweredBytes;
    private int openWrites;
    private boolean paused;
    private boolean halfClosed;
    private boolean ended;

    ProduceStream(RequestContext context, ProduceRequests writes, ServerCallStreamObserver<ProduceStreamResponse> out) {
        this.context = context;
        this.writes = writes;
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
        PooledBytes batch = PooledWrites.currentBatch();
        int sizeBytes = message.getSerializedSize()
                + (batch == null ? 0 : batch.sizeBytes())
                + ProduceRequests.WRITE_OVERHEAD_BYTES;
        Write write = new Write(message.getSequence(), sizeBytes);
        begin(sizeBytes);
        writes.produce(context, new ProduceRequests.Write(message.getProduce(), batch), write, write);
    }

    /** A write whose response is delayed by a quota leaves the window: a paused stream would hold receive budget. */
    private final class Write implements Runnable, Consumer<ProduceResponse> {
        final long sequence;
        int heldBytes;

        Write(long sequence, int heldBytes) {
            this.sequence = sequence;
            this.heldBytes = heldBytes;
        }

        @Override
        public void run() {
            leaveWindow(this);
        }

        @Override
        public void accept(ProduceResponse response) {
            answer(this, response);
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
        paused = true;
        resume();
    }

    private synchronized void resume() {
        if (paused && !ended && unansweredBytes < writes.windowBytes() && out.isReady()) {
            paused = false;
            out.request(1);
        }
    }

    private synchronized void answer(Write write, ProduceResponse response) {
        unansweredBytes -= write.heldBytes;
        openWrites--;
        if (ended) {
            return;
        }
        out.onNext(ProduceStreamResponse.newBuilder()
                .setSequence(write.sequence)
                .setProduce(response)
                .build());
        resume();
        completeWhenDone();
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
