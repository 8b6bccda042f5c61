// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.TransactionRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The committed state, the uncommitted changes, and the responses that wait for them. One batch is in flight at a time. Ids
 * are independent, so a response waits only for its own id, and only the latest pending change of an id is written.
 */
final class TransactionWrites {
    private final int maxBatchBytes;
    private final TransactionBudget budget;
    private final Map<String, Change> waiting = new LinkedHashMap<>();
    private final Map<String, Change> inFlight = new LinkedHashMap<>();
    /** Written before all waiting changes, so that no id is deleted before its pack is stored. */
    private final Deque<StateRecord.Pack> waitingPacks = new ArrayDeque<>();

    private final List<StateRecord.Pack> packsInFlight = new ArrayList<>();
    private final PackIndex index = new PackIndex();
    private Transactions committed = Transactions.NONE;
    private boolean isUrgent;

    private record Change(StateRecord.Id record, List<TransactionEffect.Answer> answers) {}

    TransactionWrites(int maxBatchBytes, TransactionBudget budget) {
        this.maxBatchBytes = maxBatchBytes;
        this.budget = budget;
    }

    Transactions committed() {
        return committed;
    }

    /** The newest state of an id, committed or not. */
    @Nullable
    TransactionRecord latest(String id) {
        Change change = uncommitted(id);
        return change == null ? committed.byId().get(id) : change.record().value();
    }

    /** The id's newest packed record, committed or not, unless it last changed before {@code sinceMs}. */
    @Nullable
    TransactionRecord packed(String id, long sinceMs) {
        Stream<PackedTransactionalIds> uncommitted = Stream.concat(packsInFlight.stream(), waitingPacks.stream())
                .flatMap(pack -> Stream.ofNullable(pack.value()));
        return PackedIds.find(
                Stream.concat(index.candidates(id).stream(), uncommitted).toList(), id, sinceMs);
    }

    private @Nullable Change uncommitted(String id) {
        return waiting.getOrDefault(id, inFlight.get(id));
    }

    /** Changes or deletes an id. The change is not written before an answer waits for it, or {@link #hurry}. */
    void put(String id, @Nullable TransactionRecord record) {
        budget.add(id, latest(id), -1);
        budget.add(id, record, 1);
        Change earlier = waiting.get(id);
        waiting.put(
                id,
                new Change(new StateRecord.Id(id, record), earlier == null ? new ArrayList<>() : earlier.answers()));
    }

    /** Whether the committed packs are the newest ones. Only then may they be changed. */
    boolean arePacksSettled() {
        return waitingPacks.isEmpty() && packsInFlight.isEmpty();
    }

    /** Changes or deletes a pack. It counts towards the budget once it is committed. */
    void putPack(long number, @Nullable PackedTransactionalIds pack) {
        waitingPacks.add(new StateRecord.Pack(number, pack));
    }

    /** The next {@link #flush} writes all changes. */
    void hurry() {
        isUrgent = hasWaiting();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty() || !waitingPacks.isEmpty();
    }

    /** Gives the answer once the id's newest state is committed. */
    void answer(String id, TransactionEffect.Answer answer, Consumer<TransactionEffect> out) {
        Change change = uncommitted(id);
        if (change == null) {
            out.accept(answer);
        } else {
            change.answers().add(answer);
            isUrgent |= waiting.containsKey(id);
        }
    }

    void flush(Consumer<TransactionEffect> out) {
        if (!isUrgent || !inFlight.isEmpty() || !packsInFlight.isEmpty()) {
            return;
        }
        List<StateRecord> records = new ArrayList<>();
        long sizeBytes = 0;
        while (!waitingPacks.isEmpty()) {
            PackedTransactionalIds pack = waitingPacks.getFirst().value();
            sizeBytes += TransactionBudget.sizeOf(pack == null ? PackedTransactionalIds.getDefaultInstance() : pack);
            if (sizeBytes > maxBatchBytes && !records.isEmpty()) {
                break;
            }
            packsInFlight.add(waitingPacks.getFirst());
            records.add(waitingPacks.removeFirst());
        }
        for (Iterator<Change> changes = waiting.values().iterator(); changes.hasNext(); ) {
            Change change = changes.next();
            StateRecord.Id record = change.record();
            sizeBytes += TransactionRules.sizeBytes(record.transactionalId(), record.value());
            if (sizeBytes > maxBatchBytes && !records.isEmpty()) {
                break;
            }
            changes.remove();
            inFlight.put(record.transactionalId(), change);
            records.add(record);
        }
        hurry();
        out.accept(new TransactionEffect.Append(records));
    }

    /** Returns the records of the batch, which is now committed. */
    List<StateRecord.Id> onAppended(Consumer<TransactionEffect> out) {
        for (StateRecord.Pack pack : packsInFlight) {
            budget.add(committed.packs().get(pack.number()), -1);
            budget.add(pack.value(), 1);
            committed = committed.with(pack);
            index.follow(committed.packs(), pack.number());
        }
        packsInFlight.clear();
        List<StateRecord.Id> records = new ArrayList<>();
        for (Change change : inFlight.values()) {
            committed = committed.with(change.record());
            records.add(change.record());
            change.answers().forEach(out);
        }
        inFlight.clear();
        return records;
    }

    /** Falls back to the committed state. Returns the tokens of the requests that were waiting. */
    List<Long> revert() {
        List<Long> tokens = new ArrayList<>();
        for (Map<String, Change> changes : List.of(waiting, inFlight)) {
            for (String id : List.copyOf(changes.keySet())) {
                budget.add(id, latest(id), -1);
                changes.remove(id).answers().forEach(answer -> tokens.add(answer.token()));
                budget.add(id, latest(id), 1);
            }
        }
        waitingPacks.clear();
        packsInFlight.clear();
        isUrgent = false;
        return tokens;
    }

    /** Replaces the committed state. No change may be waiting. */
    void restart(Transactions read) {
        committed.byId().forEach((id, record) -> budget.add(id, record, -1));
        read.byId().forEach((id, record) -> budget.add(id, record, 1));
        committed.packs().values().forEach(pack -> budget.add(pack, -1));
        read.packs().values().forEach(pack -> budget.add(pack, 1));
        committed = read;
        index.rebuild(read.packs());
    }
}
