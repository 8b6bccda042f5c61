// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import io.tidemark.client.consumer.ConsumerRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Compares a {@link Ledger} with one pass over the topic. It proves that every acknowledged record is there exactly once, unchanged
 * and at its acknowledged position, and that the records of each key are in the order in which they were sent. A record whose write
 * failed may be there once or not at all. The examples call a record a line, because the demo prints them. Thread-safe.
 */
public final class DeliveryProof {
    private static final int MOST_EXAMPLES = 5;

    private final Ledger written;
    private final BitSet read = new BitSet();
    private final BitSet intact = new BitSet();
    private final Map<String, Integer> lastLineByKey = new HashMap<>();
    private final List<String> examples = new ArrayList<>();
    private long readCount;
    private long duplicates;
    private long outOfOrder;
    private long wrong;

    /** A proof that has read nothing yet. */
    public DeliveryProof(Ledger written) {
        this.written = written;
    }

    /**
     * Takes the next record of its partition. Records without a key must be in order within their partition.
     *
     * @return the record's number; -1 if it was never sent, differs from what was sent, or is the first copy and misplaced
     */
    public int read(ConsumerRecord record) {
        String key = record.key() == null
                ? "(none) in partition " + record.partition()
                : new String(record.key(), StandardCharsets.UTF_8);
        int number = Ledger.numberOf(record);
        return read(key, number, record.value(), record.partition(), record.offset()) ? number : -1;
    }

    synchronized boolean read(String key, int line, byte @Nullable [] value, int partition, long recordOffset) {
        readCount++;
        String where = "partition " + partition + " offset " + recordOffset;
        if (line < 0 || line >= written.sentCount()) {
            wrong++;
            example(where + " contains line " + line + ", which was never sent");
            return false;
        }
        boolean isUnchanged = written.matches(line, value);
        if (read.get(line)) {
            duplicates++;
            example("line " + line + " is duplicated at " + where);
            return isUnchanged;
        }
        if (!isUnchanged) {
            wrong++;
            example("line " + line + " at " + where + " is not what was sent");
        }
        boolean isInPlace = written.mayStandAt(line, partition, recordOffset);
        if (!isInPlace) {
            wrong++;
            example("line " + line + " is at " + where + ", but was acknowledged elsewhere");
        }
        checkOrder(key, line, where);
        read.set(line);
        intact.set(line, isUnchanged && isInPlace);
        return isUnchanged && isInPlace;
    }

    private void checkOrder(String key, int line, String where) {
        Integer last = lastLineByKey.get(key);
        if (last != null && last > line) {
            outOfOrder++;
            example("line " + line + " of key " + key + " comes after line " + last + " at " + where);
            return;
        }
        lastLineByKey.put(key, line);
    }

    private void example(String text) {
        if (examples.size() < MOST_EXAMPLES) {
            examples.add(text);
        }
    }

    /** The number of records read so far. */
    public synchronized long readCount() {
        return readCount;
    }

    /** Whether a record was read unchanged and at its position. */
    public synchronized boolean hasRead(int number) {
        return intact.get(number);
    }

    /** The result, once everything was read. */
    public synchronized Verdict verdict() {
        long lost = 0;
        List<String> all = new ArrayList<>(examples);
        for (int line = 0; line < written.sentCount(); line++) {
            if (!read.get(line) && written.isAcknowledged(line)) {
                lost++;
                if (all.size() < MOST_EXAMPLES) {
                    all.add("line " + line + " was acknowledged but is missing");
                }
            }
        }
        return new Verdict(read.cardinality(), lost, duplicates, outOfOrder, wrong, List.copyOf(all));
    }

    /**
     * The result of a comparison.
     *
     * @param distinct different lines read
     * @param lost acknowledged lines that were not read
     * @param duplicates records that repeat a line
     * @param outOfOrder records behind a later line of their key
     * @param wrong records that differ from what was sent, were never sent, or stand elsewhere than acknowledged
     * @param examples some of the faults in words
     */
    public record Verdict(
            long distinct, long lost, long duplicates, long outOfOrder, long wrong, List<String> examples) {
        /** Whether no fault was found. */
        public boolean isProven() {
            return lost == 0 && duplicates == 0 && outOfOrder == 0 && wrong == 0;
        }
    }
}
