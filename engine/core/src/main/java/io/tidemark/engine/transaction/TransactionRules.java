// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TRANSACTION_TIMEOUT;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_PRODUCER_FENCED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTION_TOO_LARGE;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_COMPLETE_ABORT;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_COMPLETE_COMMIT;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_EMPTY;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_ONGOING;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_PREPARE_ABORT;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_PREPARE_COMMIT;

import io.tidemark.record.CommitTimes;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The transitions of one transactional id, in both versions of Kafka's transaction protocol (KIP-98, KIP-360, KIP-890). */
final class TransactionRules {
    /** Each change rewrites the list of participants, so their number is limited even if the batch is not. */
    static final int PARTICIPANTS_MAX = 10_000;

    /** No producer gets this epoch. It is left for the markers that fence the last one. */
    private static final int LAST_EPOCH = Short.MAX_VALUE;

    /** Room in the batch for the key and for the fields that an outcome adds. */
    private static final int RECORD_SLACK_BYTES = 128;

    private final TransactionSettings settings;
    private final LongSupplier producerIds;

    /**
     * What follows from a request.
     *
     * @param record the id's next state; null if it does not change
     * @param result null if the request must be decided again later
     */
    record Step(
            @Nullable TransactionRecord record, @Nullable TransactionResult result) {
        static final Step WAIT = new Step(null, null);

        static Step reply(TransactionResult result) {
            return new Step(null, result);
        }

        static Step refuse(ErrorCode error, String message) {
            return reply(Results.failed(error, message));
        }
    }

    TransactionRules(TransactionSettings settings, LongSupplier producerIds) {
        this.settings = settings;
        this.producerIds = producerIds;
    }

    Step decide(@Nullable TransactionRecord record, TransactionRequest request, long wallMs) {
        if (request instanceof TransactionRequest.Init init) {
            return init(record, init, wallMs);
        } else if (record == null) {
            return Step.refuse(
                    request instanceof TransactionRequest.Abort
                            ? ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND
                            : ERROR_CODE_INVALID_PRODUCER_ID_MAPPING,
                    "the transactional id has expired or was never initialized in this cluster; initialize a new producer");
        } else if (request instanceof TransactionRequest.Add add) {
            return add(record, add, wallMs);
        } else if (request instanceof TransactionRequest.Verify verify) {
            return verify(record, verify);
        } else if (request instanceof TransactionRequest.End end) {
            return end(record, end, wallMs);
        }
        return abort(record, (TransactionRequest.Abort) request, wallMs);
    }

    private Step init(@Nullable TransactionRecord record, TransactionRequest.Init request, long wallMs) {
        if (request.timeoutMs() < 1 || request.timeoutMs() > settings.maxTimeoutMs()) {
            return Step.refuse(
                    ERROR_CODE_INVALID_TRANSACTION_TIMEOUT,
                    "the transaction timeout of " + request.timeoutMs() + " ms is not between 1 ms and the broker's"
                            + " transaction.max.timeout.ms of " + settings.maxTimeoutMs() + " ms");
        }
        ProducerEpoch caller = request.producer();
        if (record == null) {
            return started(TransactionRecord.newBuilder().setUser(request.user()), request, newProducer());
        }
        boolean continues = caller != null && !caller.equals(record.getProducer());
        if (caller != null && continues && !isPrevious(record, caller)) {
            return fenced();
        }
        if (Transactions.isEnding(record)) {
            return Step.WAIT;
        }
        if (isOpen(record)) {
            return new Step(forceAbort(record, caller != null, wallMs), null);
        }
        // No transaction has used the current epoch as long as the previous pair is known.
        return started(record.toBuilder(), request, continues ? record.getProducer() : raised(record.getProducer()));
    }

    private static Step started(
            TransactionRecord.Builder record, TransactionRequest.Init request, @Nullable ProducerEpoch next) {
        if (next == null) {
            return Step.WAIT;
        }
        record.setProducer(next)
                .clearPrevious()
                .setState(TRANSACTION_STATE_EMPTY)
                .setTimeoutMs(request.timeoutMs())
                .setStartTimeMs(-1)
                .setForced(false);
        if (request.producer() != null) {
            record.setPrevious(request.producer());
        }
        return new Step(record.build(), Results.of(next));
    }

    private Step add(TransactionRecord record, TransactionRequest.Add request, long wallMs) {
        if (!request.producer().equals(record.getProducer())) {
            return outdated(record, request.producer());
        }
        if (Transactions.isEnding(record)) {
            return Step.WAIT;
        }
        Set<TransactionParticipant> fresh = new LinkedHashSet<>(request.participants());
        record.getParticipantsList().forEach(fresh::remove);
        if (isOpen(record) && fresh.isEmpty()) {
            return Step.reply(Results.granted(record.getNumber()));
        }
        if (record.getDeferredList().stream()
                .flatMap(each -> each.getParticipantsList().stream())
                .anyMatch(fresh::contains)) {
            return Step.WAIT;
        }
        TransactionRecord.Builder next = record.toBuilder().addAllParticipants(fresh);
        if (!isOpen(record)) {
            // Participants refuse a number that has ended, so it must rise even if this record's successors were lost.
            next.setState(TRANSACTION_STATE_ONGOING)
                    .setNumber(Math.max(record.getNumber() + 1, wallMs))
                    .setStartTimeMs(wallMs)
                    .clearPrevious()
                    .setForced(false);
        }
        TransactionRecord added = next.build();
        if (added.getParticipantsCount() > PARTICIPANTS_MAX
                || sizeBytes(request.transactionalId(), added) > settings.maxBatchBytes()) {
            return Step.refuse(
                    ERROR_CODE_TRANSACTION_TOO_LARGE,
                    "a transaction can have " + PARTICIPANTS_MAX + " partitions and groups, and their list must fit"
                            + " message.max.bytes; use smaller transactions");
        }
        return new Step(added, Results.granted(added.getNumber()));
    }

    /** An upper bound of the record's size in a batch. */
    static int sizeBytes(String transactionalId, @Nullable TransactionRecord record) {
        return RECORD_SLACK_BYTES + 3 * transactionalId.length() + (record == null ? 0 : record.getSerializedSize());
    }

    private static Step verify(TransactionRecord record, TransactionRequest.Verify request) {
        if (!request.producer().equals(record.getProducer())) {
            return outdated(record, request.producer());
        }
        return isOpen(record) && record.getParticipantsList().contains(request.participant())
                ? Step.reply(Results.granted(record.getNumber()))
                : Step.refuse(
                        ERROR_CODE_INVALID_TRANSACTION_STATE,
                        "the producer has no open transaction that includes this partition or group");
    }

    private Step end(TransactionRecord record, TransactionRequest.End request, long wallMs) {
        ProducerEpoch caller = request.producer();
        boolean isCurrent = caller.equals(record.getProducer());
        if (isCurrent && isOpen(record)) {
            return ended(record, request, wallMs);
        }
        if (isCurrent && raisesEpoch(request) && !request.commit()) {
            // The client cannot know whether a write of its own has begun a transaction, or still will.
            return Transactions.isEnding(record) ? Step.WAIT : ended(record, request, wallMs);
        }
        if (isPrevious(record, caller) && record.getState() != TRANSACTION_STATE_EMPTY) {
            return repeated(record, request);
        }
        if (isCurrent) {
            return Step.refuse(ERROR_CODE_INVALID_TRANSACTION_STATE, "the producer has no open transaction");
        }
        return isPrevious(record, caller) ? fenced() : outdated(record, caller);
    }

    private static boolean raisesEpoch(TransactionRequest.End request) {
        return request.connection() == null;
    }

    private Step ended(TransactionRecord record, TransactionRequest.End request, long wallMs) {
        TransactionRecord.Builder next = outcome(record, request.commit(), raisesEpoch(request), wallMs);
        return next == null
                ? Step.WAIT
                : new Step(next.setPrevious(request.producer()).build(), Results.of(next.getProducer()));
    }

    private static Step repeated(TransactionRecord record, TransactionRequest.End request) {
        if (isCommitted(record) == request.commit()) {
            return Step.reply(Results.of(record.getProducer()));
        }
        return record.getForced()
                ? outdated(record, request.producer())
                : Step.refuse(
                        ERROR_CODE_INVALID_TRANSACTION_STATE,
                        "the transaction is already " + (request.commit() ? "aborted" : "committed"));
    }

    private Step abort(TransactionRecord record, TransactionRequest.Abort request, long wallMs) {
        ProducerEpoch wanted = request.producer();
        if (isOpen(record) && (wanted == null || wanted.equals(record.getProducer()))) {
            TransactionRecord aborted = forceAbort(record, true, wallMs);
            return aborted == null ? Step.WAIT : new Step(aborted, Results.DONE);
        }
        if (record.getForced() && (wanted == null || isPrevious(record, wanted))) {
            return Step.reply(Results.DONE);
        }
        if (isOpen(record)) {
            return Step.refuse(
                    ERROR_CODE_INVALID_PRODUCER_EPOCH, "the open transaction has another producer id or epoch");
        }
        return Step.refuse(
                ERROR_CODE_INVALID_TRANSACTION_STATE,
                Transactions.isEnding(record)
                        ? "the transaction's outcome is final; it ends when its partitions and groups are available"
                        : "the transactional id has no open transaction");
    }

    /**
     * Aborts the open transaction and fences its epoch. Returns null while that needs a producer id and there is none.
     *
     * @param mayResume whether its producer may continue with the next epoch
     */
    @Nullable
    TransactionRecord forceAbort(TransactionRecord record, boolean mayResume, long wallMs) {
        TransactionRecord.Builder next = outcome(record, false, true, wallMs);
        if (next == null) {
            return null;
        }
        return (mayResume ? next.setPrevious(record.getProducer()) : next)
                .setForced(true)
                .build();
    }

    private TransactionRecord.@Nullable Builder outcome(
            TransactionRecord record, boolean commit, boolean raises, long wallMs) {
        ProducerEpoch writer = record.getProducer();
        ProducerEpoch next = raises ? raised(writer) : writer;
        if (next == null) {
            return null;
        }
        long lastMs = record.getCommitTimeMs();
        TransactionRecord.Builder decided = record.toBuilder()
                .setProducer(next)
                .setMarker(
                        raises
                                ? writer.toBuilder()
                                        .setEpoch(writer.getEpoch() + 1)
                                        .build()
                                : writer)
                .setState(commit ? TRANSACTION_STATE_PREPARE_COMMIT : TRANSACTION_STATE_PREPARE_ABORT)
                .setCommitTimeMs(lastMs - wallMs > CommitTimes.AHEAD_MAX_MS ? wallMs : Math.max(wallMs, lastMs))
                .setForced(false);
        return record.getParticipantsCount() == 0 ? completed(decided.build()).toBuilder() : decided;
    }

    /** The record once only the {@code deferred} participants lack the markers of this transaction number. */
    static TransactionRecord delivered(TransactionRecord record, long number, Set<TransactionParticipant> deferred) {
        boolean isLatest = Transactions.isEnding(record) && record.getNumber() == number;
        TransactionRecord.Builder next =
                (isLatest ? completed(record) : record).toBuilder().clearDeferred();
        for (TransactionRecord outcome : Transactions.undelivered(record)) {
            if (outcome.getNumber() == number && !deferred.isEmpty()) {
                List<TransactionParticipant> left = outcome.getParticipantsList().stream()
                        .filter(deferred::contains)
                        .toList();
                next.addDeferred(
                        outcome.toBuilder().clearDeferred().clearParticipants().addAllParticipants(left));
            } else if (outcome.getNumber() != number && record.getDeferredList().contains(outcome)) {
                next.addDeferred(outcome);
            }
        }
        return next.build();
    }

    private static TransactionRecord completed(TransactionRecord record) {
        return record.toBuilder()
                .setState(isCommitted(record) ? TRANSACTION_STATE_COMPLETE_COMMIT : TRANSACTION_STATE_COMPLETE_ABORT)
                .clearParticipants()
                .build();
    }

    private @Nullable ProducerEpoch raised(ProducerEpoch producer) {
        return producer.getEpoch() + 1 < LAST_EPOCH
                ? producer.toBuilder().setEpoch(producer.getEpoch() + 1).build()
                : newProducer();
    }

    private @Nullable ProducerEpoch newProducer() {
        long producerId = producerIds.getAsLong();
        return producerId < 0
                ? null
                : ProducerEpoch.newBuilder().setProducerId(producerId).build();
    }

    private static Step outdated(TransactionRecord record, ProducerEpoch caller) {
        if (isPrevious(record, caller)) {
            return Step.refuse(
                    ERROR_CODE_INVALID_PRODUCER_EPOCH,
                    record.getForced()
                            ? "the transaction was aborted by an operator or its timeout of " + record.getTimeoutMs()
                                    + " ms"
                            : "the transaction of this producer epoch has ended");
        }
        return caller.getProducerId() == record.getProducer().getProducerId()
                        || (record.hasMarker()
                                && caller.getProducerId() == record.getMarker().getProducerId())
                ? fenced()
                : Step.refuse(
                        ERROR_CODE_INVALID_PRODUCER_ID_MAPPING,
                        "the transactional id has another producer id; initialize a new producer");
    }

    private static Step fenced() {
        return Step.refuse(ERROR_CODE_PRODUCER_FENCED, "a newer producer uses the transactional id; close this one");
    }

    private static boolean isPrevious(TransactionRecord record, ProducerEpoch caller) {
        return record.hasPrevious() && record.getPrevious().equals(caller);
    }

    /** Whether the producer ended the transaction without a new epoch. It holds for a record whose markers are due. */
    static boolean keepsEpoch(TransactionRecord record) {
        return isPrevious(record, record.getMarker());
    }

    static boolean isOpen(TransactionRecord record) {
        return record.getState() == TRANSACTION_STATE_ONGOING;
    }

    static boolean isCommitted(TransactionRecord record) {
        return record.getState() == TRANSACTION_STATE_PREPARE_COMMIT
                || record.getState() == TRANSACTION_STATE_COMPLETE_COMMIT;
    }
}
