// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a transaction from hanging in a leader's log. A producer's batches wait, in order, until its coordinator has granted
 * the transaction's number in this leader epoch. A grant or marker whose number is not above the producer's last marker has no
 * effect. So whatever opens has a marker coming, and a delayed message cannot touch the next transaction.
 */
final class LeaderTransactions {
    private static final long RETRY_WITHIN_MS = 60_000;

    private final Leadership leadership;
    private final ReplicaLog log;
    private final RequestIds numbering;
    private final HeldRefusals refusals;
    private final LeaderWrites writes;
    private final Map<Long, Claim> grants = new HashMap<>();
    private final Map<Long, Parked> parked = new LinkedHashMap<>();
    /** When each marker that will be skipped was first received. */
    private final Map<TransactionMarker, Long> skipping = new HashMap<>();

    /** What a grant is valid for, besides the producer id. */
    private record Claim(short producerEpoch, ProduceInput.@Nullable Transaction transaction) {
        static Claim of(ProduceInput input) {
            return new Claim(RecordBatch.producerEpoch(input.batch()), input.transaction());
        }

        /** In version 2 a marker has the epoch of the next transaction, whose batches may be waiting already. */
        boolean isEndedBy(TransactionMarker marker) {
            boolean raisesEpoch = transaction != null && transaction.addsPartition();
            return producerEpoch < marker.producerEpoch() + (raisesEpoch ? 0 : 1);
        }
    }

    /** One producer's batches, of which the one with the reply token {@code askedFor} asked for a grant. The produce budget bounds them. */
    private record Parked(long requestId, long askedFor, Claim claim, List<ProduceInput> inputs) {}

    LeaderTransactions(Leadership leadership, RequestIds numbering, HeldRefusals refusals) {
        this.leadership = leadership;
        this.log = leadership.log;
        this.numbering = numbering;
        this.refusals = refusals;
        this.writes = new LeaderWrites(leadership, refusals, this::mayAppend);
    }

    LeaderWrites writes() {
        return writes;
    }

    int pending() {
        return parked.values().stream()
                .mapToInt(waiting -> waiting.inputs.size())
                .sum();
    }

    void onProduce(ProduceInput input, long nowMs, Effects out) {
        Parked waiting = parked.isEmpty() ? null : parked.get(RecordBatch.producerId(input.batch()));
        if (waiting == null) {
            if (!mayFollowLostMarker(input) || mayAppend(input, out)) {
                writes.onProduce(input, nowMs, out);
            }
        } else {
            // The batches before it may still be refused, and it must not be written in their place.
            waiting.inputs.add(input.withoutResume());
        }
    }

    /**
     * If so, even a duplicate needs a grant. A deposed leader may have appended the original to an earlier transaction, with
     * which it would be aborted after this acknowledgement.
     */
    private boolean mayFollowLostMarker(ProduceInput input) {
        ProduceInput.Transaction transaction = input.transaction();
        if (transaction == null || transaction.addsPartition()) {
            return false;
        }
        ProducerTransaction known = log.producers().transactionOf(RecordBatch.producerId(input.batch()));
        return known.isOpen()
                && log.epochs().leaderEpochAt(known.openOffset())
                        < leadership.assignment().lastUncleanLeaderEpoch();
    }

    /** Whether a batch that passed all other checks is appended now. If not, it was parked or refused. */
    private boolean mayAppend(ProduceInput input, Effects out) {
        ProduceInput.Transaction transaction = input.transaction();
        long producerId = RecordBatch.producerId(input.batch());
        if (transaction == null) {
            boolean isInTransaction = RecordBatch.isTransactional(input.batch())
                    || (log.producers().hasOpenTransactions()
                            && log.producers().transactionOf(producerId).isOpen());
            if (isInTransaction) {
                refusals.refuse(input, ReplicaError.INVALID_TRANSACTION_STATE, out);
            }
            return !isInTransaction;
        }
        Claim claim = Claim.of(input);
        if (hasGrant(producerId, claim)) {
            return true;
        }
        long requestId = numbering.next();
        parked.put(producerId, new Parked(requestId, input.replyToken(), claim, new ArrayList<>(List.of(input))));
        GrantPosition position = transaction.addsPartition()
                ? GrantPosition.UNKNOWN
                : new GrantPosition(
                        log.logEndOffset(),
                        log.producers().transactionOf(producerId).openOffset());
        out.emit(new Effect.RequestGrant(requestId, producerId, claim.producerEpoch, transaction, position));
        return false;
    }

    private boolean hasGrant(long producerId, Claim claim) {
        return claim.equals(grants.get(producerId));
    }

    /** @param number the granted number; negative for a refusal */
    void onGrant(Effect.RequestGrant request, long number, long floorOffset, long nowMs, Effects out) {
        long producerId = request.producerId();
        Parked waiting = parked.get(producerId);
        if (waiting == null || waiting.requestId != request.requestId()) {
            return;
        }
        if (number < 0) {
            // A batch that arrived later may belong to a transaction that has begun since, so it asks again.
            refuse(
                    producerId,
                    input -> input.replyToken() == waiting.askedFor,
                    ReplicaError.INVALID_TRANSACTION_STATE,
                    nowMs,
                    out);
        } else if (isAboveLastMarker(producerId, number)) {
            if (hasLostMarker(producerId, waiting.claim.producerEpoch, floorOffset)) {
                if (!leadership.isWritable() || leadership.isBelowMinimum()) {
                    // A grant would let the transaction join those records once the partition takes writes again.
                    ReplicaError error = leadership.isWritable()
                            ? ReplicaError.NOT_ENOUGH_REPLICAS
                            : ReplicaError.TOPIC_NOT_WRITABLE;
                    refuse(producerId, input -> true, error, nowMs, out);
                    return;
                }
                abortBefore(producerId, number, nowMs, out);
            }
            grants.put(producerId, waiting.claim);
            parked.remove(producerId);
            waiting.inputs.forEach(input -> resume(input, nowMs, out));
            if (log.producers().transactionOf(producerId).isOpen()) {
                log.transactions().onOpened(producerId, number);
            } else {
                grants.remove(producerId);
            }
        } else {
            // A deposed coordinator may have answered, so the producer retries.
            refuse(
                    producerId,
                    input -> Claim.of(input).equals(waiting.claim),
                    ReplicaError.NOT_ENOUGH_REPLICAS,
                    nowMs,
                    out);
        }
    }

    /**
     * Whether the producer has open records that are older than its current transaction.
     *
     * @param lowestEpoch the lowest producer epoch that the transaction's own records can have
     * @param floorOffset the lowest offset that they can have, for version 1, whose transactions share an epoch
     */
    private boolean hasLostMarker(long producerId, int lowestEpoch, long floorOffset) {
        ProducerTransaction known = log.producers().transactionOf(producerId);
        return known.isOpen()
                && (log.producers().epochOf(producerId) < lowestEpoch || known.openOffset() < floorOffset);
    }

    /** The outcome of the open records is unknown, and must not become that of the transaction with this number. */
    private void abortBefore(long producerId, long number, long nowMs, Effects out) {
        if (number > 0) {
            TransactionMarker abort = new TransactionMarker(
                    producerId,
                    log.producers().epochOf(producerId),
                    number - 1,
                    false,
                    log.arrivals().wallMs());
            writes.append(
                    abort.toBatch(log.producers().transactionOf(producerId).openOffset()), nowMs, out);
        }
    }

    private boolean isAboveLastMarker(long producerId, long number) {
        return number > log.transactions().lastEndedNumber(producerId);
    }

    /** Refuses some of a producer's parked batches. The others start again. */
    private void refuse(long producerId, Predicate<ProduceInput> refused, ReplicaError error, long nowMs, Effects out) {
        for (ProduceInput input : Objects.requireNonNull(parked.remove(producerId)).inputs) {
            if (refused.test(input)) {
                leadership.reject(input.replyToken(), error, false, out);
            } else {
                resume(input, nowMs, out);
            }
        }
    }

    private void resume(ProduceInput input, long nowMs, Effects out) {
        if (RecordBatch.isLogAppendTime(input.batch())) {
            // Other batches may have been appended meanwhile.
            RecordBatch.setLogAppendTime(input.batch(), log.arrivals().wallMs());
        }
        onProduce(input, nowMs, out);
    }

    void onMarker(MarkerInput input, long nowMs, Effects out) {
        TransactionMarker marker = input.marker();
        ProducerTransaction known = log.producers().transactionOf(marker.producerId());
        // Only the leader that granted the open transaction knows its number, and can tell a delayed marker from its
        // own.
        ReplicaError fenced = LeaderWrites.fence(input.leaderEpoch(), leadership.leaderEpoch);
        if (fenced != null) {
            leadership.reject(input.replyToken(), fenced, false, out);
        } else if (!isAboveLastMarker(marker.producerId(), marker.number())) {
            acknowledge(writeOf(input), known.markerOffset(), true, out);
        } else if (!mayBeOpen(known) && !(leadership.isWritable() && input.hasRoom())) {
            refuseOvertaken(marker, nowMs, out);
            skip(input, nowMs, out);
        } else if (leadership.assignment().access().mode().followsSource()) {
            // The offset belongs to the source's next record.
            leadership.reject(input.replyToken(), ReplicaError.TOPIC_NOT_WRITABLE, false, out);
        } else if (leadership.isBelowMinimum() && !log.transactions().isOpen(known)) {
            leadership.reject(input.replyToken(), ReplicaError.NOT_ENOUGH_REPLICAS, false, out);
        } else {
            grants.remove(marker.producerId());
            // In version 2 the marker's epoch is one above that of its records.
            int lowestEpoch = marker.producerEpoch() - (input.keepsEpoch() ? 0 : 1);
            if (marker.isCommit() && hasLostMarker(marker.producerId(), lowestEpoch, input.floorOffset())) {
                abortBefore(marker.producerId(), marker.number(), nowMs, out);
            }
            ProduceInput write = writeOf(input);
            writes.append(write.batch(), nowMs, out);
            acknowledge(write, log.nextOffset() - 1, false, out);
            refuseOvertaken(marker, nowMs, out);
        }
    }

    /** An unreadable batch may have opened it, unless a link has taken the log over. */
    private boolean mayBeOpen(ProducerTransaction known) {
        return log.transactions().isOpen(known)
                || (log.transactions().mayHaveGaps()
                        && !leadership.assignment().access().mode().followsSource());
    }

    /**
     * Responds once the marker is committed, which the original of a duplicate may not be yet (guard G11). Below the minimum ISR
     * the coordinator has to repeat it, but the marker in the log already lets {@link LeaderTrims} free the followers' disks.
     */
    private void acknowledge(ProduceInput write, long markerOffset, boolean isDuplicate, Effects out) {
        if (leadership.isBelowMinimum()) {
            leadership.reject(write.replyToken(), ReplicaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND, true, out);
        } else {
            writes.await(write, markerOffset, markerOffset + 1, isDuplicate, out);
        }
    }

    private ProduceInput writeOf(MarkerInput input) {
        long firstOffset =
                log.producers().transactionOf(input.marker().producerId()).openOffset();
        return new ProduceInput(
                input.replyToken(),
                input.marker().toBatch(firstOffset),
                ProduceInput.ACKS_ALL,
                OptionalInt.empty(),
                input.deadlineMs());
    }

    /**
     * Acknowledges a marker that closes nothing here, without writing it. A successor may have records that need it, so it is
     * refused until the lease is newer than its first attempt, which proves that there was no successor then.
     */
    private void skip(MarkerInput input, long nowMs, Effects out) {
        long firstAttemptMs = skipping.computeIfAbsent(input.marker(), marker -> nowMs);
        if (leadership.isLeaseValid() && nowMs - firstAttemptMs >= leadership.config.leaseMs()) {
            skipping.remove(input.marker());
            out.emit(new Effect.CompleteProduce(input.replyToken(), -1, log.firstOffset(), 0, false, false));
        } else {
            leadership.reject(input.replyToken(), ReplicaError.OFFSET_NOT_AVAILABLE, false, out);
        }
    }

    /** Without this, a late grant could put the batches of the ended transaction into the next one. */
    private void refuseOvertaken(TransactionMarker marker, long nowMs, Effects out) {
        Parked waiting = parked.get(marker.producerId());
        if (waiting != null && waiting.claim.isEndedBy(marker)) {
            // A deposed leader, even with a lease, can get the previous transaction's marker after this one's batches.
            // Only the coordinator can tell the two apart, and it decides the retry.
            ReplicaError error = waiting.claim.producerEpoch < marker.producerEpoch()
                    ? ReplicaError.INVALID_PRODUCER_EPOCH
                    : ReplicaError.NOT_ENOUGH_REPLICAS;
            refuse(marker.producerId(), input -> Claim.of(input).isEndedBy(marker), error, nowMs, out);
        }
    }

    /** A grant must not outlive the batch that opened its transaction, because that transaction's marker may be skipped. */
    void onAppendRefused(Effects out) {
        grants.clear();
        writes.onAppendRefused(out);
    }

    boolean isSkipping() {
        return !skipping.isEmpty();
    }

    void onTick(long nowMs, Effects out) {
        if (!skipping.isEmpty()) {
            skipping.values().removeIf(sinceMs -> nowMs - sinceMs > leadership.config.leaseMs() + RETRY_WITHIN_MS);
        }
        if (!parked.isEmpty()) {
            fail(input -> input.deadlineMs() <= nowMs, ReplicaError.REQUEST_TIMED_OUT, out);
        }
    }

    void resign(ReplicaError error, Effects out) {
        fail(input -> true, error, out);
    }

    /** A producer's batches fail together, so that none is written without those before it. */
    private void fail(Predicate<ProduceInput> condition, ReplicaError error, Effects out) {
        for (Iterator<Parked> all = parked.values().iterator(); all.hasNext(); ) {
            List<ProduceInput> inputs = all.next().inputs;
            if (inputs.stream().anyMatch(condition)) {
                all.remove();
                inputs.forEach(input -> leadership.reject(input.replyToken(), error, false, out));
            }
        }
    }
}
