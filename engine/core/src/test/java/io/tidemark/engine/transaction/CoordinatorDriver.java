// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One coordinator with its log and its participants. Appends and markers complete only when the test says so. */
final class CoordinatorDriver {
    static final String ID = "app";
    static final long START_MS = 1_000_000_000;
    static final int TIMEOUT_MS = 10_000;
    static final int MAX_TIMEOUT_MS = 60_000;
    static final long EXPIRATION_MS = 600_000;

    final TransactionBudget budget;
    final List<TransactionMarker> sent = new ArrayList<>();
    final List<List<StateRecord>> batches = new ArrayList<>();
    long nextProducerId = 100;
    long wallMs = START_MS;

    private final Map<Long, Reply> replies = new HashMap<>();
    private final Deque<TransactionEffect.SendMarker> undelivered = new ArrayDeque<>();
    private TransactionCoordinator coordinator;
    private Transactions stored = Transactions.NONE;
    private @Nullable List<StateRecord> inFlight;
    private long nowMs;
    private long nextToken;

    /** The answer to one request, once there is one. */
    static final class Reply {
        TransactionEffect.@Nullable Answer answer;

        boolean isWaiting() {
            return answer == null;
        }

        TransactionResult result() {
            return Objects.requireNonNull(answer, "no answer yet").result();
        }

        boolean needsLeadership() {
            return Objects.requireNonNull(answer, "no answer yet").needsLeadership();
        }
    }

    CoordinatorDriver() {
        this(1 << 30);
    }

    CoordinatorDriver(long memoryBytes) {
        this(new TransactionBudget(memoryBytes, Account.ALONE));
    }

    CoordinatorDriver(TransactionBudget budget) {
        this.budget = budget;
        coordinator = newCoordinator();
        load();
    }

    private TransactionCoordinator newCoordinator() {
        return new TransactionCoordinator(
                new TransactionSettings(MAX_TIMEOUT_MS, EXPIRATION_MS, 1 << 20),
                budget,
                () -> nextProducerId < 0 ? -1 : nextProducerId++);
    }

    static TransactionParticipant partition(int number) {
        return Participants.of(new PartitionKey(new UUID(1, 1), number));
    }

    static ProducerEpoch pair(long producerId, int epoch) {
        return ProducerEpoch.newBuilder()
                .setProducerId(producerId)
                .setEpoch(epoch)
                .build();
    }

    static TransactionRequest init(@Nullable ProducerEpoch producer) {
        return new TransactionRequest.Init(ID, TIMEOUT_MS, producer, "");
    }

    /** A grant of version 2. */
    static TransactionRequest grant(ProducerEpoch producer, TransactionParticipant participant) {
        return new TransactionRequest.Add(ID, producer, List.of(participant), "");
    }

    /** An end of version 2. */
    static TransactionRequest end(ProducerEpoch producer, boolean commit) {
        return new TransactionRequest.End(ID, producer, commit, null, true);
    }

    static TransactionRequest addOn(int connection, ProducerEpoch producer, List<TransactionParticipant> participants) {
        return new TransactionRequest.Add(ID, producer, participants, "client:" + connection);
    }

    static TransactionRequest endOn(int connection, ProducerEpoch producer, boolean commit) {
        return new TransactionRequest.End(ID, producer, commit, "client:" + connection, true);
    }

    Reply send(TransactionRequest request) {
        Reply reply = new Reply();
        replies.put(nextToken, reply);
        coordinator.onRequest(nextToken++, request, nowMs, wallMs, this::take);
        return reply;
    }

    /** Sends a request, and completes all appends and markers. */
    TransactionResult call(TransactionRequest request) {
        Reply reply = send(request);
        settle();
        return reply.result();
    }

    ErrorCode errorOf(TransactionRequest request) {
        return call(request).getError();
    }

    ProducerEpoch start() {
        return call(init(null)).getProducer();
    }

    private void take(TransactionEffect effect) {
        if (effect instanceof TransactionEffect.Answer answer) {
            Objects.requireNonNull(replies.remove(answer.token()), "answered twice").answer = answer;
        } else if (effect instanceof TransactionEffect.Append append) {
            assertThat(inFlight).as("the batch in flight").isNull();
            inFlight = append.records();
            batches.add(append.records());
        } else if (effect instanceof TransactionEffect.SendMarker send) {
            sent.add(send.marker());
            undelivered.add(send);
        }
    }

    /** Commits the batch in flight, and those that follow it. */
    void commitAppends() {
        while (inFlight != null) {
            store();
            coordinator.onAppended(this::take);
        }
    }

    private void store() {
        for (StateRecord record : Objects.requireNonNull(inFlight)) {
            stored = stored.with(StateRecord.decode(record.key().toByteArray(), record.encodeValue()));
        }
        inFlight = null;
    }

    /** Fails the batch in flight. It may have reached the log. */
    void failAppend(boolean isStored) {
        if (isStored) {
            store();
        }
        inFlight = null;
        coordinator.onAppendFailed(this::take);
    }

    void deliverMarker() {
        TransactionEffect.SendMarker send = undelivered.remove();
        coordinator.onMarkerWritten(send.transactionalId(), send.marker(), nowMs, wallMs, this::take);
    }

    /** Reports the next marker's topic as deleted. Returns the action that writes the marker later. */
    Runnable deferMarker() {
        TransactionEffect.SendMarker send = undelivered.remove();
        coordinator.onMarkerDeferred(send.transactionalId(), send.marker(), nowMs, wallMs, this::take);
        return () -> undelivered.add(send);
    }

    void settle() {
        commitAppends();
        while (!undelivered.isEmpty()) {
            deliverMarker();
            commitAppends();
        }
    }

    void pass(long ms) {
        nowMs += ms;
        wallMs += ms;
        long dueMs = coordinator.nextTickMs();
        if (dueMs > nowMs) {
            // A host would sleep through this tick.
            coordinator.onTick(nowMs, wallMs, effect -> {
                throw new AssertionError(effect + " at " + nowMs + ", before the announced " + dueMs);
            });
            assertThat(coordinator.nextTickMs()).isEqualTo(dueMs);
        } else {
            coordinator.onTick(nowMs, wallMs, this::take);
        }
    }

    /** Starts packing. The records are in flight. */
    void pack(String user) {
        coordinator.pack(user, wallMs);
        pass(0);
    }

    /** Replaces the coordinator with one that is not loaded yet. Whatever is in flight is lost. */
    void resign() {
        coordinator.onResigned(this::take);
        inFlight = null;
        undelivered.clear();
        coordinator = newCoordinator();
    }

    void load() {
        coordinator.onLoaded(stored, nowMs, wallMs, this::take);
    }

    void loadReadOnly() {
        coordinator.onReadable(stored, this::take);
    }

    void failOver() {
        resign();
        load();
    }

    /** Changes the stored record, as if its producer had run for a long time. */
    void storeEpoch(int epoch) {
        TransactionRecord.Builder record = record().toBuilder();
        record.getProducerBuilder().setEpoch(epoch);
        stored = stored.with(new StateRecord.Id(ID, record.build()));
        failOver();
    }

    /** Loses everything that was stored after this state. */
    void rollBack(Transactions earlier) {
        stored = earlier;
        failOver();
    }

    Transactions stored() {
        return stored;
    }

    TransactionRecord record() {
        return Objects.requireNonNull(stored.byId().get(ID));
    }
}
