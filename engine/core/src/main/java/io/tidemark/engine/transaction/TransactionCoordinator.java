// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_CONCURRENT_TRANSACTIONS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;

import io.tidemark.engine.transaction.TransactionEffect.Answer;
import io.tidemark.engine.transaction.TransactionRules.Step;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the transactional ids of one partition of the state topic while this broker leads it. A request is
 * decided on the id's newest state and answered once that is committed. Markers are sent only for a committed outcome,
 * and the id's next transaction begins only after all of them are committed.
 *
 * <p>{@code nowMs} is of a clock that never goes back, and {@code wallMs} is the time since 1970.
 */
public final class TransactionCoordinator {
    /** How long a request waits for markers, a producer id or the coordinator's load. */
    public static final int WAIT_MS = 5_000;

    private static final long EXPIRY_CHECK_MS = 60_000;
    private static final int EVICTED_FRACTION = 8;
    private static final TransactionResult READ_ONLY =
            Results.failed(ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the coordinator cannot replicate its state; retry");

    private final TransactionSettings settings;
    private final TransactionBudget budget;
    private final TransactionRules rules;
    private final TransactionWrites writes;
    private final OpenTransactions open = new OpenTransactions();
    private final FloorOffsets floors = new FloorOffsets();
    private final Map<Outcome, Delivery> deliveries = new LinkedHashMap<>();
    private final Map<String, List<Parked>> parked = new LinkedHashMap<>();
    private boolean isLoaded;
    private boolean isWritable;
    private long nextExpiryMs = Long.MIN_VALUE;

    private record Parked(long token, TransactionRequest request, long deadlineMs) {}

    private record Outcome(String id, long number) {}

    /** The participants that lack an outcome's marker, and those of them that the id's next transaction need not wait for. */
    private record Delivery(Set<TransactionParticipant> missing, Set<TransactionParticipant> deferred) {}

    /**
     * A coordinator that must be loaded first.
     *
     * @param budget shared with the other coordinators on its thread
     * @param producerIds returns an unused producer id, or -1 if there is none at the moment
     */
    public TransactionCoordinator(TransactionSettings settings, TransactionBudget budget, LongSupplier producerIds) {
        this.settings = settings;
        this.budget = budget;
        this.rules = new TransactionRules(settings, producerIds);
        this.writes = new TransactionWrites(settings.maxBatchBytes(), budget);
    }

    /** The committed state; null until it is loaded. */
    public @Nullable Transactions committed() {
        return isLoaded ? writes.committed() : null;
    }

    /** The committed state was read, but the partition accepts no writes. Markers need none. */
    public void onReadable(Transactions read, Consumer<TransactionEffect> out) {
        writes.restart(read);
        floors.clear();
        isLoaded = true;
        read.byId().forEach((id, record) -> Transactions.undelivered(record)
                .forEach(outcome -> sendMarkers(id, outcome, out)));
    }

    /** The state was read: all of it committed, and nothing else can be. */
    public void onLoaded(Transactions read, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        onReadable(read, out);
        isWritable = true;
        open.restart(read, nowMs, wallMs);
        List.copyOf(deliveries.keySet()).forEach(outcome -> completeIfDelivered(outcome, nowMs, wallMs, out));
        onTick(nowMs, wallMs, out);
    }

    /** Answered by an {@link Answer} with the token, once. */
    public void onRequest(
            long token, TransactionRequest request, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        decide(new Parked(token, request, nowMs + WAIT_MS), nowMs, wallMs, out);
        writes.flush(out);
    }

    private void decide(Parked asked, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        TransactionRequest request = asked.request();
        String id = request.transactionalId();
        if (isLoaded && !isWritable) {
            out.accept(new Answer(asked.token(), READ_ONLY, false));
            return;
        }
        Step step = isLoaded ? step(request, wallMs) : Step.WAIT;
        TransactionRecord changed = step.record();
        TransactionResult result = followFloors(request, step);
        if (changed != null) {
            put(id, changed, nowMs, wallMs);
            writes.hurry();
        }
        if (result == null) {
            park(asked, nowMs, out);
            return;
        }
        if (Results.isOk(result) && request instanceof TransactionRequest.Add add && !isGrant(request)) {
            open.onAdded(id, add.connection());
        }
        // A grant from a deposed coordinator is harmless: its number has a marker, or will get one. Its floor is not,
        // because it has missed its successor's grants.
        boolean isHarmless = Results.isOk(result) && isGrant(request) && result.getFloorOffset() == 0;
        boolean isProven = changed != null || Results.isRetriable(result) || isHarmless;
        writes.answer(id, new Answer(asked.token(), result, !isProven), out);
    }

    /** Returns the step's result. Must precede the step's change. */
    private @Nullable TransactionResult followFloors(TransactionRequest request, Step step) {
        TransactionResult result = step.result();
        if (result == null || !Results.isOk(result)) {
            return result;
        }
        if (request instanceof TransactionRequest.Add add) {
            TransactionRecord before = writes.latest(add.transactionalId());
            List<TransactionParticipant> fresh = List.of();
            if (step.record() != null) {
                List<TransactionParticipant> all = step.record().getParticipantsList();
                fresh = all.subList(before == null ? 0 : before.getParticipantsCount(), all.size());
            }
            floors.onAdded(add, fresh);
        }
        return request instanceof TransactionRequest.Verify verify ? floors.onGranted(verify, result) : result;
    }

    private Step step(TransactionRequest request, long wallMs) {
        String id = request.transactionalId();
        TransactionRecord before = writes.latest(id);
        TransactionRecord known = before == null ? writes.packed(id, wallMs - settings.idExpirationMs()) : before;
        Step step = rules.decide(known, request, wallMs);
        TransactionRecord after = step.record();
        if (after == null) {
            return step;
        }
        if (request instanceof TransactionRequest.End end && mayBeDelayed(end)) {
            return Step.refuse(
                    ERROR_CODE_CONCURRENT_TRANSACTIONS,
                    "the transaction began on another connection; repeat the request");
        }
        return budget.allows(id, known != null, before, after) ? step : Step.reply(TransactionBudget.FULL);
    }

    private boolean mayBeDelayed(TransactionRequest.End end) {
        String connection = end.connection();
        return connection != null && end.checksConnection() && !open.isMeant(end.transactionalId(), connection);
    }

    private static boolean isGrant(TransactionRequest request) {
        return request instanceof TransactionRequest.Verify
                || (request instanceof TransactionRequest.Add add
                        && add.connection().isEmpty());
    }

    private void put(String id, TransactionRecord record, long nowMs, long wallMs) {
        writes.put(id, record.toBuilder().setUpdateTimeMs(wallMs).build());
        open.follow(id, record, nowMs, wallMs);
    }

    private void park(Parked asked, long nowMs, Consumer<TransactionEffect> out) {
        String id = asked.request().transactionalId();
        if (nowMs < asked.deadlineMs()) {
            parked.computeIfAbsent(id, any -> new ArrayList<>()).add(asked);
            return;
        }
        TransactionRecord record = writes.latest(id);
        TransactionResult late;
        if (!isLoaded) {
            late = Results.LOADING;
        } else if (record != null && !Transactions.undelivered(record).isEmpty()) {
            late = Results.failed(
                    ERROR_CODE_CONCURRENT_TRANSACTIONS,
                    "a partition or group of the previous transaction has not stored its marker yet; retry");
        } else {
            late = Results.failed(
                    ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the metadata quorum gave no producer id; retry");
        }
        out.accept(new Answer(asked.token(), late, false));
    }

    private void unpark(String id, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        List<Parked> waiting = parked.remove(id);
        if (waiting != null) {
            waiting.forEach(asked -> decide(asked, nowMs, wallMs, out));
        }
    }

    /** The last append is committed. */
    public void onAppended(Consumer<TransactionEffect> out) {
        for (StateRecord.Id written : writes.onAppended(out)) {
            TransactionRecord record = written.value();
            if (record != null && sendMarkers(written.transactionalId(), record, out)) {
                out.accept(new TransactionEffect.Decided(written.transactionalId(), record));
            }
        }
        writes.flush(out);
    }

    /** Takes a committed record. Returns whether its markers are sent now. */
    private boolean sendMarkers(String id, TransactionRecord record, Consumer<TransactionEffect> out) {
        Outcome outcome = new Outcome(id, record.getNumber());
        if (!Transactions.isEnding(record) || deliveries.containsKey(outcome)) {
            return false;
        }
        deliveries.put(outcome, new Delivery(new HashSet<>(record.getParticipantsList()), new HashSet<>()));
        TransactionMarker.Builder marker = TransactionMarker.newBuilder()
                .setProducer(record.getMarker())
                .setNumber(record.getNumber())
                .setCommit(TransactionRules.isCommitted(record))
                .setKeepsEpoch(TransactionRules.keepsEpoch(record))
                .setCommitTimeMs(record.getCommitTimeMs());
        Map<TransactionParticipant, Long> known = floors.remove(id);
        for (TransactionParticipant participant : record.getParticipantsList()) {
            marker.setFloorOffset(known.getOrDefault(participant, 0L));
            out.accept(new TransactionEffect.SendMarker(
                    id, marker.setParticipant(participant).build()));
        }
        return true;
    }

    /** The participant has committed the marker, or no longer exists. */
    public void onMarkerWritten(
            String id, TransactionMarker marker, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        Outcome outcome = new Outcome(id, marker.getNumber());
        Delivery delivery = deliveries.get(outcome);
        if (delivery != null) {
            delivery.missing().remove(marker.getParticipant());
            delivery.deferred().remove(marker.getParticipant());
            completeIfDelivered(outcome, nowMs, wallMs, out);
            writes.flush(out);
        }
    }

    /**
     * The participant's topic is deleted, but can be restored. The marker is still due, and until it is written only
     * this participant is closed to the id's later transactions.
     */
    public void onMarkerDeferred(
            String id, TransactionMarker marker, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        Outcome outcome = new Outcome(id, marker.getNumber());
        Delivery delivery = deliveries.get(outcome);
        if (delivery != null && delivery.missing().contains(marker.getParticipant())) {
            delivery.deferred().add(marker.getParticipant());
            completeIfDelivered(outcome, nowMs, wallMs, out);
            writes.flush(out);
        }
    }

    /** The completion is written with the next change, so that it does not delay the producer's next transaction. */
    private void completeIfDelivered(Outcome outcome, long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        Delivery delivery = deliveries.get(outcome);
        if (!isWritable
                || delivery == null
                || delivery.missing().size() > delivery.deferred().size()) {
            return;
        }
        if (delivery.missing().isEmpty()) {
            deliveries.remove(outcome);
        }
        TransactionRecord record = writes.latest(outcome.id());
        if (record != null) {
            TransactionRecord next = TransactionRules.delivered(record, outcome.number(), delivery.missing());
            boolean fits = next.getDeferredCount() <= record.getDeferredCount()
                    || TransactionRules.sizeBytes(outcome.id(), next) <= settings.maxBatchBytes();
            if (fits && !next.equals(record)) {
                put(outcome.id(), next, nowMs, wallMs);
                unpark(outcome.id(), nowMs, wallMs, out);
            }
        }
    }

    /** The last append failed, but may still be committed. The coordinator is read-only until it is loaded again. */
    public void onAppendFailed(Consumer<TransactionEffect> out) {
        stopWriting(READ_ONLY, out);
    }

    /** The broker no longer leads the partition. Only a new load may follow. */
    public void onResigned(Consumer<TransactionEffect> out) {
        stopWriting(Results.NOT_COORDINATOR, out);
        writes.restart(Transactions.NONE);
        deliveries.clear();
        isLoaded = false;
    }

    private void stopWriting(TransactionResult error, Consumer<TransactionEffect> out) {
        isWritable = false;
        writes.revert().forEach(token -> out.accept(new Answer(token, error, false)));
        parked.values().forEach(all -> all.forEach(asked -> out.accept(new Answer(asked.token(), error, false))));
        parked.clear();
    }

    /** Time has passed. */
    public void onTick(long nowMs, long wallMs, Consumer<TransactionEffect> out) {
        if (isWritable) {
            for (String id : open.timedOut(nowMs)) {
                TransactionRecord aborted = rules.forceAbort(Objects.requireNonNull(writes.latest(id)), true, wallMs);
                if (aborted != null) {
                    put(id, aborted, nowMs, wallMs);
                }
            }
            if (nowMs >= nextExpiryMs) {
                nextExpiryMs = nowMs + Math.min(EXPIRY_CHECK_MS, settings.idExpirationMs());
                idleSince(wallMs - settings.idExpirationMs()).forEach(idle -> writes.put(idle.getKey(), null));
                expirePacks(wallMs - settings.idExpirationMs());
            }
        }
        List.copyOf(parked.keySet()).forEach(id -> unpark(id, nowMs, wallMs, out));
        writes.hurry();
        writes.flush(out);
    }

    /** {@link #onTick} does nothing before this time, unless another input comes first. It may lie in the past. */
    public long nextTickMs() {
        if (!parked.isEmpty() || writes.hasWaiting()) {
            return Long.MIN_VALUE;
        }
        return isWritable ? Math.min(open.nextDueMs(), nextExpiryMs) : Long.MAX_VALUE;
    }

    private void expirePacks(long idleSinceMs) {
        if (writes.arePacksSettled()) {
            writes.committed().packs().forEach((number, pack) -> {
                if (PackedIds.isIdleSince(pack, idleSinceMs)) {
                    writes.putPack(number, null);
                }
            });
        }
    }

    /** A user was refused for memory. Its oldest idle ids are packed, and keep working until they expire. */
    public void pack(String user, long wallMs) {
        if (!writes.arePacksSettled()) {
            return;
        }
        List<Map.Entry<String, TransactionRecord>> idle = oldestIdle(user, wallMs).stream()
                .filter(entry -> PackedIds.canHold(entry.getValue()))
                .toList();
        PackedIds.add(writes.committed().packs(), user, idle, settings.maxBatchBytes())
                .forEach(writes::putPack);
        idle.forEach(entry -> writes.put(entry.getKey(), null));
    }

    private List<Map.Entry<String, TransactionRecord>> oldestIdle(String user, long wallMs) {
        return !isWritable
                ? List.of()
                : idleSince(wallMs - settings.maxTimeoutMs()).stream()
                        .filter(idle -> idle.getValue().getUser().equals(user))
                        .sorted(Comparator.comparingLong(idle -> idle.getValue().getUpdateTimeMs()))
                        .limit(1 + writes.committed().byId().size() / EVICTED_FRACTION)
                        .toList();
    }

    private List<Map.Entry<String, TransactionRecord>> idleSince(long wallMs) {
        return writes.committed().byId().entrySet().stream()
                .filter(entry -> entry.getValue().getUpdateTimeMs() < wallMs
                        && !Transactions.isUnfinished(entry.getValue())
                        && entry.getValue().getDeferredCount() == 0
                        && entry.getValue().equals(writes.latest(entry.getKey())))
                .toList();
    }
}
