// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.isolation.Read;
import io.tidemark.simulator.isolation.Transaction;
import io.tidemark.simulator.isolation.TransactionHistory;
import io.tidemark.simulator.simulation.cluster.SimShares;
import io.tidemark.wire.ReservedNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the operations and observations of a run's transactional clients. */
public final class TransactionJournal {
    /** A topic with one partition that no fault deletes. Groups commit their offsets for it. */
    public static final String LEDGER = "ledger";

    private final Writes values;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final Map<String, Long> groupOffsets = new TreeMap<>();

    /** A transaction or a plain write. It counts as aborted until its client requests the commit. */
    static final class Entry {
        final String producer;
        final List<Batch> batches = new ArrayList<>();
        Transaction.@Nullable Progress progress;
        Outcome outcome = Outcome.FAIL;

        private Entry(String producer) {
            this.producer = producer;
        }
    }

    /** Consecutive values for one partition. */
    static final class Batch {
        final PartitionKey key;
        final long firstValue;
        final int count;
        final ByteBuffer bytes;
        /** -1 until it is acknowledged. */
        long baseOffset = -1;

        private Batch(PartitionKey key, long firstValue, int count, ByteBuffer bytes) {
            this.key = key;
            this.firstValue = firstValue;
            this.count = count;
            this.bytes = bytes;
        }

        private Stream<Transaction.Write> writes() {
            return IntStream.range(0, count)
                    .mapToObj(i ->
                            new Transaction.Write(nameOf(key), firstValue + i, baseOffset < 0 ? -1 : baseOffset + i));
        }
    }

    /** @param hasTombstones false lets markers expire alone, so that no expired tombstone makes a follower copy the log again */
    public TransactionJournal(boolean hasTombstones) {
        this.values = new Writes(true, hasTombstones);
    }

    /** The partition's name in the history. */
    public static String nameOf(PartitionKey key) {
        return Long.toHexString(key.topicId().getMostSignificantBits()) + "-" + key.partition();
    }

    /** The partitions that clients use, the ledger's first. */
    public static List<PartitionKey> partitions(ClusterImage image) {
        List<PartitionKey> keys = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0;
                    number < topic.partitions().size()
                            && !topic.isDeleted()
                            && !ReservedNames.isInternalTopic(topic.name())
                            && !topic.name().equals(SimShares.DEAD_LETTERS);
                    number++) {
                keys.add(topic.name().equals(LEDGER) ? 0 : keys.size(), new PartitionKey(topic.topicId(), number));
            }
        }
        return keys;
    }

    Entry begin(String producer) {
        Entry entry = new Entry(producer);
        entries.add(entry);
        return entry;
    }

    Batch add(Entry entry, PartitionKey key, int count) {
        long first = values.values(count);
        Batch batch = new Batch(key, first, count, values.encode(first, count));
        entry.batches.add(batch);
        return batch;
    }

    long lastTimestampMs() {
        return values.lastTimestampMs();
    }

    void add(Read read) {
        reads.add(read);
    }

    void endsAt(String group, long offset) {
        groupOffsets.put(group, offset);
    }

    /** The history, with these final reads. */
    public TransactionHistory history(Map<String, TransactionHistory.FinalRead> partitions, boolean withOffsets) {
        List<Transaction> transactions = entries.stream()
                .map(entry -> new Transaction(
                        entry.producer,
                        entry.outcome,
                        entry.batches.stream().flatMap(Batch::writes).toList(),
                        List.of(),
                        entry.progress))
                .toList();
        return new TransactionHistory(transactions, reads, partitions, withOffsets ? groupOffsets : Map.of());
    }
}
