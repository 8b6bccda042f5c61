// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The states of a transaction, over a {@link GrpcProducer} that batches and retries its records. Every transaction has its
 * own producer epoch (KIP-890), so a delayed request cannot join the next one.
 */
final class GrpcTransactionalProducer
        implements TransactionalProducer, EncodingProducer<ProducerRecord, RecordMetadata> {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcTransactionalProducer.class);

    /** Closing waits no longer for an abort, because the transaction's timeout aborts it too. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private enum State {
        READY,
        OPEN,
        /** No commit can have been applied, but the coordinator has not confirmed the abort. */
        ABORTING,
        /** A commit may have been applied. */
        IN_DOUBT,
        FENCED,
        CLOSED
    }

    private final GrpcProducer records;
    private final TransactionCalls calls;
    private final String transactionalId;
    private final int maxBlockMs;
    /** Sent once, by the commit, so that a delayed attempt cannot overwrite a later offset of the same transaction. */
    private final Map<ConsumerGroupMetadata, Map<TopicPartition, OffsetAndMetadata>> offsets = new LinkedHashMap<>();
    /** Its parties are the thread that ends the transaction, and the threads that are queuing a record. */
    private final Phaser senders = new Phaser(1);

    private volatile State state = State.READY;
    private volatile boolean hasRecords;
    private volatile TransactionSends sends = new TransactionSends();
    private ProducerEpoch epoch;
    /** The outcome of the last transaction, once the producer is fenced. */
    private volatile Outcome lastOutcome = Outcome.NOT_WRITTEN;

    GrpcTransactionalProducer(ClientConfig config) {
        this.transactionalId = config.get(ClientKeys.TRANSACTIONAL_ID);
        if (transactionalId.isEmpty()) {
            throw new IllegalArgumentException("transactional.id is not set: a transactional producer needs one");
        }
        if (!config.idempotence()) {
            throw new IllegalArgumentException("transactions need acks=all and enable.idempotence=true");
        }
        this.maxBlockMs = config.get(ClientKeys.MAX_BLOCK_MS);
        this.records = new GrpcProducer(config);
        this.calls = new TransactionCalls(config, records.metadata(), records.connections());
        try {
            this.epoch = calls.init(null, deadlineMs());
        } catch (RuntimeException e) {
            records.close();
            throw e;
        }
    }

    @Override
    public void begin() {
        records.rejectInCallback("begin");
        if (state == State.ABORTING) {
            finishAbort(deadlineMs());
        }
        require(State.READY, "begin");
        offsets.clear();
        hasRecords = false;
        sends = new TransactionSends();
        records.startTransaction(epoch);
        state = State.OPEN;
    }

    @Override
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        return sendEncoded(() -> record);
    }

    @Override
    public CompletableFuture<RecordMetadata> sendEncoded(Supplier<ProducerRecord> encoder) {
        TransactionSends own = sends;
        boolean isAdmitted = false;
        own.onStarted();
        try {
            ProducerRecord record = encoder.get();
            admit(own);
            isAdmitted = true;
            hasRecords = true;
            return records.send(record);
        } catch (Throwable e) {
            own.onFailure(e);
            throw e;
        } finally {
            own.onEnded();
            if (isAdmitted) {
                senders.arriveAndDeregister();
            }
        }
    }

    private synchronized void admit(TransactionSends own) {
        require(State.OPEN, "send");
        if (!own.equals(sends)) {
            throw new IllegalStateException("cannot send: another thread has ended the record's transaction");
        }
        senders.register();
    }

    @Override
    public void sendOffsets(Map<TopicPartition, OffsetAndMetadata> more, ConsumerGroupMetadata member) {
        try {
            require(State.OPEN, "sendOffsets");
            if (!more.isEmpty()) {
                offsets.computeIfAbsent(Objects.requireNonNull(member, "member"), unused -> new LinkedHashMap<>())
                        .putAll(more);
            }
        } catch (Throwable e) {
            sends.onFailure(e);
            throw e;
        }
    }

    @Override
    public void flush() {
        Throwable failure = FailureRelay.receive();
        if (failure == null) {
            records.flush();
        } else {
            sends.onFailure(failure);
        }
    }

    @Override
    public void commit() {
        records.rejectInCallback("commit");
        long deadlineMs = deadlineMs();
        if (state != State.IN_DOUBT) {
            require(State.OPEN, "commit");
            boolean hasContent = stopSending();
            try {
                sends.requireComplete();
                if (!hasContent) {
                    return;
                }
                records.flushTransaction(
                        deadlineMs,
                        () -> offsets.forEach((member, each) -> calls.commitOffsets(epoch, member, each, deadlineMs)));
                // A callback may have tried to send another record, and its future hides the refusal.
                sends.requireComplete();
            } catch (RuntimeException e) {
                throw abortAfter(TransactionSends.asException(e), deadlineMs);
            }
        }
        decide(deadlineMs);
    }

    private void decide(long deadlineMs) {
        boolean wasInDoubt = state == State.IN_DOUBT;
        state = State.IN_DOUBT;
        try {
            epoch = calls.end(epoch, true, deadlineMs);
            state = State.READY;
        } catch (TidemarkException e) {
            if (provesAbort(e.code()) || (!wasInDoubt && e.outcome() == Outcome.NOT_WRITTEN)) {
                throw abortAfter(e, deadlineMs);
            }
            // The coordinator keeps the outcome only for the id's current producer.
            boolean isLost = isFenced(e) || e.code() == ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
            if (isLost) {
                lastOutcome = Outcome.UNKNOWN;
                state = State.FENCED;
            }
            throw new TidemarkException(
                    isLost ? ErrorCode.ERROR_CODE_PRODUCER_FENCED : e.code(),
                    e.getMessage() + "; the transaction may be committed: "
                            + (isLost ? "close the producer" : "call commit again to find out"),
                    Outcome.UNKNOWN);
        }
    }

    /** A repeated commit succeeds if the first was applied, so these errors settle every earlier attempt too. */
    private static boolean provesAbort(ErrorCode error) {
        return error == ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH
                || error == ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE;
    }

    /** Aborts as far as the deadline allows, and returns the exception for the commit. */
    private TidemarkException abortAfter(TidemarkException cause, long deadlineMs) {
        state = State.ABORTING;
        try {
            finishAbort(deadlineMs);
        } catch (TidemarkException e) {
            LOG.debug("The abort of {} is not confirmed: {}", transactionalId, e.getMessage());
        }
        if (state == State.FENCED || isFenced(cause)) {
            state = State.FENCED;
            return fenced("commit");
        }
        TidemarkException aborted = new TidemarkException(
                cause.code(), "the transaction is aborted: " + cause.getMessage(), Outcome.NOT_WRITTEN);
        aborted.initCause(cause);
        return aborted;
    }

    @Override
    public void abort() {
        records.rejectInCallback("abort");
        if (state == State.IN_DOUBT) {
            require(State.OPEN, "abort");
        }
        abortIfOpen(deadlineMs());
    }

    private void abortIfOpen(long deadlineMs) {
        if (state == State.OPEN) {
            offsets.clear();
            stopSending();
        }
        if (state == State.ABORTING) {
            finishAbort(deadlineMs);
        }
    }

    /** Refuses further records and waits for those being queued. Returns false if the transaction is empty, and thus over. */
    private boolean stopSending() {
        synchronized (this) {
            state = State.ABORTING;
        }
        senders.arriveAndAwaitAdvance();
        if (!hasRecords && offsets.isEmpty()) {
            state = State.READY;
        }
        return state != State.READY;
    }

    private void finishAbort(long deadlineMs) {
        try {
            records.discardTransaction(deadlineMs());
            epoch = abortAtCoordinator(deadlineMs);
            state = State.READY;
        } catch (TidemarkException e) {
            if (isFenced(e)) {
                state = State.FENCED;
                throw fenced("abort");
            }
            throw new TidemarkException(e.code(), String.valueOf(e.getMessage()), Outcome.NOT_WRITTEN);
        }
    }

    private ProducerEpoch abortAtCoordinator(long deadlineMs) {
        try {
            return calls.end(epoch, false, deadlineMs);
        } catch (TidemarkException e) {
            // The cluster has already aborted the transaction, or the idle id has expired.
            if (provesAbort(e.code()) || e.code() == ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING) {
                return calls.init(epoch, deadlineMs);
            }
            throw e;
        }
    }

    private void require(State wanted, String method) {
        State current = state;
        if (current == State.FENCED) {
            throw fenced(method);
        }
        if (current != wanted) {
            throw new IllegalStateException("cannot " + method + ": "
                    + switch (current) {
                        case OPEN -> "a transaction is open; commit or abort it first";
                        case IN_DOUBT ->
                            "the outcome of the last commit is unknown; call commit again, or close the producer";
                        case CLOSED -> "the producer is closed";
                        default -> "no transaction is open; call begin first";
                    });
        }
    }

    private static boolean isFenced(TidemarkException failure) {
        return failure.code() == ErrorCode.ERROR_CODE_PRODUCER_FENCED;
    }

    private TidemarkException fenced(String method) {
        return new TidemarkException(
                ErrorCode.ERROR_CODE_PRODUCER_FENCED,
                "cannot " + method + ": a newer producer has taken transactional id " + transactionalId
                        + "; close this one",
                lastOutcome);
    }

    private long deadlineMs() {
        return MonotonicClock.nowMs() + maxBlockMs;
    }

    @Override
    public Map<String, Long> metrics() {
        return records.metrics();
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    @Override
    public void close(Duration timeout) {
        long deadlineMs = Math.min(deadlineMs(), MonotonicClock.deadlineMs(timeout));
        records.rejectInCallback("close");
        try {
            abortIfOpen(deadlineMs);
        } catch (TidemarkException e) {
            LOG.warn("Failed to abort the transaction of {} on close: {}", transactionalId, e.getMessage());
        } finally {
            state = State.CLOSED;
            records.close(Duration.ZERO);
        }
    }
}
