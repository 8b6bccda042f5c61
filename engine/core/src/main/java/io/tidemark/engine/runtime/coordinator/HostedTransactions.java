// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;

import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.StateRecord;
import io.tidemark.engine.transaction.TransactionCoordinator;
import io.tidemark.engine.transaction.TransactionEffect;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the effects of the coordinator of one partition of the transaction state topic. Its thread only. */
final class HostedTransactions extends HostedCoordinator<StateRecord, Transactions> {
    private static final Logger LOG = LoggerFactory.getLogger(HostedTransactions.class);
    private static final TransactionResult UNCONFIRMED = Results.failed(
            ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the coordinator cannot confirm its leadership; retry");

    private final TransactionCoordinator coordinator;
    private final Markers markers;
    private final Consumer<TransactionRecord> onDecided;
    private final Map<Long, Consumer<TransactionResult>> replies = new HashMap<>();
    private final List<TransactionEffect> effects = new ArrayList<>();
    private long nextToken;
    /** Rises when the coordinator drops its state, which cancels the markers that it has sent. */
    private int generation;

    private static final class Format implements CoordinatorFormat<StateRecord, Transactions> {
        @Override
        public Transactions empty() {
            return Transactions.NONE;
        }

        @Override
        public byte[] key(StateRecord record) {
            return record.key().toByteArray();
        }

        @Override
        public byte @Nullable [] value(StateRecord record) {
            return record.encodeValue();
        }

        @Override
        public Transactions with(Transactions state, byte[] key, byte @Nullable [] value) {
            return state.with(StateRecord.decode(key, value));
        }

        @Override
        public StateRecord mark(int brokerId, int leaderEpoch) {
            return new StateRecord.Leadership();
        }
    }

    /** Sends markers to their participants. */
    @FunctionalInterface
    interface Markers {
        /**
         * Repeats a marker until it is written or no longer wanted.
         *
         * @param deferred runs once if the topic is deleted and can still be restored
         */
        void deliver(TransactionMarker marker, BooleanSupplier isWanted, Runnable written, Runnable deferred);
    }

    HostedTransactions(
            CoordinatorParts parts,
            PartitionKey key,
            int leaderEpoch,
            TransactionCoordinator coordinator,
            Markers markers,
            Consumer<TransactionRecord> onDecided) {
        super(parts, key, leaderEpoch, new Format());
        this.coordinator = coordinator;
        this.markers = markers;
        this.onDecided = onDecided;
    }

    @Override
    public @Nullable Transactions known() {
        return coordinator.committed();
    }

    @Override
    void onLoaded(Transactions state) {
        LOG.info(
                "Coordinating {} transactional ids of {} in leader epoch {}",
                state.byId().size(),
                key,
                log().leaderEpoch());
        coordinator.onLoaded(state, nowMs(), wallMs(), effects::add);
    }

    @Override
    void onReadable(Transactions state) {
        coordinator.onReadable(state, effects::add);
    }

    @Override
    void onResigned() {
        generation++;
        coordinator.onResigned(effects::add);
        failWaiting();
    }

    /** Sends the callers of all waiting requests to look for the coordinator. Their outcome is unknown. */
    void failWaiting() {
        List.copyOf(replies.keySet()).forEach(token -> answer(token, Results.NOT_COORDINATOR));
    }

    @Override
    void reset() {
        onResigned();
        effects.clear();
    }

    void onRequest(TransactionRequest request, Consumer<TransactionResult> reply) {
        if (FullDiskRules.refuses(request, known()) && parts.isDiskFull()) {
            reply.accept(FullDiskRules.TRANSACTION_REFUSAL);
            return;
        }
        long token = register(reply);
        guarded(() -> coordinator.onRequest(token, request, nowMs(), wallMs(), effects::add));
    }

    /** Reads the committed state, once the partition has confirmed that no other coordinator can have changed it. */
    void read(Consumer<TransactionHost.Read> reply) {
        long token = register(result -> {
            Transactions state = known();
            reply.accept(new TransactionHost.Read(
                    result, state != null && Results.isOk(result) ? List.of(state) : List.of()));
        });
        if (known() == null) {
            answer(token, Results.LOADING);
        } else {
            log().confirm(isLeader -> answer(token, isLeader ? Results.DONE : UNCONFIRMED));
        }
    }

    private long register(Consumer<TransactionResult> reply) {
        replies.put(nextToken, reply);
        return nextToken++;
    }

    /** While a request waits, each tick checks whether the broker has withdrawn from the partition. */
    long nextTickMs() {
        return replies.isEmpty() ? coordinator.nextTickMs() : Long.MIN_VALUE;
    }

    void tick() {
        guarded(() -> coordinator.onTick(nowMs(), wallMs(), effects::add));
    }

    void pack(String user) {
        guarded(() -> coordinator.pack(user, wallMs()));
    }

    @Override
    void carryOutEffects() {
        List<TransactionEffect> wanted = List.copyOf(effects);
        effects.clear();
        wanted.forEach(this::carryOut);
    }

    private void carryOut(TransactionEffect effect) {
        if (effect instanceof TransactionEffect.Answer answer) {
            if (answer.needsLeadership()) {
                answerAsLeader(answer.token(), answer.result());
            } else {
                answer(answer.token(), answer.result());
            }
        } else if (effect instanceof TransactionEffect.Append append) {
            append(append.records(), () -> coordinator.onAppended(effects::add), failure -> {
                LOG.info(
                        "The transaction coordinator of {} is read-only until the partition accepts writes: {}",
                        key,
                        failure.reason());
                coordinator.onAppendFailed(effects::add);
                loadLater(failure.reason());
            });
        } else if (effect instanceof TransactionEffect.SendMarker send) {
            deliver(send.transactionalId(), send.marker());
        } else if (effect instanceof TransactionEffect.Decided decided) {
            onDecided.accept(decided.record());
            if (decided.record().getForced()) {
                LOG.info(
                        "Aborted the transaction of {}: it timed out, its producer restarted, or an operator asked for it",
                        decided.transactionalId());
            }
        }
    }

    private void deliver(String id, TransactionMarker marker) {
        int sentIn = generation;
        markers.deliver(
                marker,
                () -> generation == sentIn,
                () -> guarded(() -> coordinator.onMarkerWritten(id, marker, nowMs(), wallMs(), effects::add)),
                () -> guarded(() -> coordinator.onMarkerDeferred(id, marker, nowMs(), wallMs(), effects::add)));
    }

    /** A producer takes the result for final, so a lease is not enough. */
    private void answerAsLeader(long token, TransactionResult result) {
        log().prove(isLeader -> answer(token, isLeader ? result : UNCONFIRMED));
    }

    private void answer(long token, TransactionResult result) {
        Consumer<TransactionResult> reply = replies.remove(token);
        if (reply != null) {
            reply.accept(result);
        }
    }

    private long nowMs() {
        return parts.clock().monotonicMs();
    }

    private long wallMs() {
        return parts.clock().wallMs();
    }
}
