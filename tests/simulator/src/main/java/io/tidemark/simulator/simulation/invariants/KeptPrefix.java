// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.isolation.Read;
import io.tidemark.simulator.isolation.Transaction;
import io.tidemark.simulator.isolation.TransactionHistory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a partition that no unclean election has touched. It ends before the first transaction whose marker may be lost.
 *
 * @param visible its committed records
 */
record KeptPrefix(String partition, long endOffset, List<Seen> visible) {
    /** Adds the prefix as the partition's final read, and removes the writes and reads beyond it. */
    TransactionHistory addTo(TransactionHistory history) {
        Set<Long> values = visible.stream().map(Seen::value).collect(Collectors.toSet());
        Map<String, TransactionHistory.FinalRead> partitions = new TreeMap<>(history.partitions());
        partitions.put(partition, new TransactionHistory.FinalRead(visible, endOffset, endOffset));
        List<Transaction> transactions = history.transactions().stream()
                .map(each -> new Transaction(
                        each.producer(),
                        each.outcome(),
                        each.writes().stream()
                                .filter(write -> isKept(write, values))
                                .toList(),
                        clip(each.reads()),
                        each.progress()))
                .toList();
        return new TransactionHistory(transactions, clip(history.reads()), partitions, history.groupOffsets());
    }

    private boolean isKept(Transaction.Write write, Set<Long> values) {
        return !write.partition().equals(partition)
                || values.contains(write.value())
                || (write.offset() >= 0 && write.offset() < endOffset);
    }

    private List<Read> clip(List<Read> reads) {
        return reads.stream().flatMap(this::clip).toList();
    }

    private Stream<Read> clip(Read read) {
        if (!read.partition().equals(partition)) {
            return Stream.of(read);
        }
        List<Seen> records = read.records().stream()
                .filter(seen -> seen.offset() < endOffset)
                .toList();
        return read.from() >= endOffset
                ? Stream.empty()
                : Stream.of(
                        new Read(partition, read.from(), Math.min(read.to(), endOffset), records, read.isComplete()));
    }
}
