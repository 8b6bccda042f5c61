// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.runtime.coordinator.TransactionPeers;
import io.tidemark.engine.transaction.Results;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionCallBatch;
import io.tidemark.v1.TransactionPeerServiceGrpc;
import io.tidemark.v1.TransactionResult;
import io.tidemark.v1.TransactionResultBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends transaction calls to other brokers, over one stream each. Thread-safe. */
public final class TransactionPeerClient implements TransactionPeers, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionPeerClient.class);
    private static final int RESPONSE_MAX_BYTES = 16 << 20;
    private static final TransactionResult BROKEN =
            Results.failed(ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the connection to another broker failed; retry");

    private final EventLoops loops;
    private final Executor sender;
    private final Map<Integer, Exchange> exchanges = new HashMap<>();
    private boolean isClosed;

    /**
     * Connects on first use.
     *
     * @param sender the thread that makes the calls; those that it makes in one task share a message
     */
    public TransactionPeerClient(EventLoops loops, Executor sender) {
        this.loops = loops;
        this.sender = task -> {
            try {
                sender.execute(task);
            } catch (RejectedExecutionException stopping) {
                task.run();
            }
        };
    }

    @Override
    public void send(BrokerImage broker, TransactionCall call, Consumer<TransactionResult> done) {
        Exchange exchange = exchangeWith(broker);
        if (exchange == null) {
            done.accept(BROKEN);
        } else {
            exchange.send(call, done);
        }
    }

    /** A broken stream gets a new channel, without gRPC's growing back-off. The caller paces its retries. */
    private synchronized @Nullable Exchange exchangeWith(BrokerImage broker) {
        if (isClosed) {
            return null;
        }
        Exchange known = exchanges.get(broker.brokerId());
        if (known != null) {
            if (known.brokerEpoch == broker.brokerEpoch() && !known.channel.isShutdown()) {
                return known;
            }
            known.channel.shutdownNow();
        }
        Exchange fresh =
                new Exchange(broker.brokerEpoch(), loops.channelTo(broker.endpoint(), RESPONSE_MAX_BYTES), sender);
        fresh.start(broker);
        exchanges.put(broker.brokerId(), fresh);
        return fresh;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        exchanges.values().forEach(exchange -> exchange.channel.shutdownNow());
    }

    private static final class Exchange implements StreamObserver<TransactionResultBatch> {
        private final long brokerEpoch;
        private final ManagedChannel channel;
        private final Outbox<TransactionCall> calls;
        private final Map<Long, Consumer<TransactionResult>> open = new ConcurrentHashMap<>();
        private final AtomicLong ids = new AtomicLong();
        private volatile @Nullable StreamObserver<TransactionCallBatch> out;

        Exchange(long brokerEpoch, ManagedChannel channel, Executor sender) {
            this.brokerEpoch = brokerEpoch;
            this.channel = channel;
            this.calls = new Outbox<>(
                    TransactionPeerService.BATCH_MAX, TransactionCall::getSerializedSize, sender, this::write);
        }

        void start(BrokerImage broker) {
            out = TransactionPeerServiceGrpc.newStub(Addressee.only(broker, channel))
                    .exchange(this);
        }

        void send(TransactionCall call, Consumer<TransactionResult> done) {
            if (open.size() >= TransactionPeerService.OPEN_MAX) {
                done.accept(TransactionPeerService.BUSY);
                return;
            }
            long id = ids.incrementAndGet();
            open.put(id, done);
            if (channel.isShutdown()) {
                complete(id, BROKEN);
            } else {
                calls.add(call.toBuilder().setId(id).build());
            }
        }

        private void write(List<TransactionCall> batch) {
            Objects.requireNonNull(out)
                    .onNext(TransactionCallBatch.newBuilder().addAllCalls(batch).build());
        }

        private void complete(long id, TransactionResult result) {
            Consumer<TransactionResult> done = open.remove(id);
            if (done != null) {
                done.accept(result);
            }
        }

        @Override
        public void onNext(TransactionResultBatch batch) {
            batch.getResultsList().forEach(result -> complete(result.getId(), result));
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("A stream of transaction calls failed: {}", Status.fromThrowable(failure));
            onCompleted();
        }

        @Override
        public void onCompleted() {
            channel.shutdownNow();
            open.keySet().forEach(id -> complete(id, BROKEN));
        }
    }
}
