// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The writer and final offset of each value, and the outcome of each transaction. Transactions are numbered by position. */
final class Outcomes {
    private final TransactionHistory history;
    private final Map<Long, Origin> origins = new HashMap<>();
    private final Map<Long, Long> finalOffsets = new HashMap<>();
    private final List<Outcome> outcomes = new ArrayList<>();

    /** A write, its transaction, and its rank among all writes of the history. */
    record Origin(int transaction, int rank, Transaction.Write write) {}

    Outcomes(TransactionHistory history) {
        this.history = history;
        for (int number = 0; number < history.transactions().size(); number++) {
            for (Transaction.Write write : history.transactions().get(number).writes()) {
                if (origins.put(write.value(), new Origin(number, origins.size(), write)) != null) {
                    throw new IllegalArgumentException("value " + write.value() + " was written twice");
                }
            }
        }
        history.partitions().forEach((partition, read) -> read.records().stream()
                .filter(seen -> origin(partition, seen.value()) != null)
                .forEach(seen -> finalOffsets.putIfAbsent(seen.value(), seen.offset())));
        history.transactions().forEach(transaction -> outcomes.add(infer(transaction)));
    }

    private Outcome infer(Transaction transaction) {
        List<Transaction.Write> checked = checkedWrites(transaction);
        if (transaction.outcome() != Outcome.INFO || checked.isEmpty()) {
            return transaction.outcome();
        }
        return checked.stream().anyMatch(write -> finalOffset(write.value()) >= 0) ? Outcome.OK : Outcome.FAIL;
    }

    /** Its writes to partitions that have a final read. */
    List<Transaction.Write> checkedWrites(Transaction transaction) {
        return transaction.writes().stream()
                .filter(write -> history.partitions().containsKey(write.partition()))
                .toList();
    }

    /** Null if nobody wrote the value to this partition. */
    @Nullable
    Origin origin(String partition, long value) {
        Origin origin = origins.get(value);
        return origin != null && origin.write().partition().equals(partition) ? origin : null;
    }

    /** The first offset of a value in the final read; -1 if it is not there. */
    long finalOffset(long value) {
        return finalOffsets.getOrDefault(value, -1L);
    }

    /** Unknown only if the client did not know and no final read decides it. */
    Outcome of(int transaction) {
        return outcomes.get(transaction);
    }

    String describe(int transaction) {
        Transaction described = history.transactions().get(transaction);
        return "transaction " + transaction + " of " + described.producer() + " (" + described.outcome() + ", "
                + described.writes() + (described.progress() == null ? "" : ", " + described.progress()) + ")";
    }
}
