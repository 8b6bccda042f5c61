// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.verify.Ledger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What happened to each of the mirror demo's records, which are numbered from 0. Times are milliseconds of one clock. Thread-safe. */
final class SwitchAccount {
    private final Ledger written;
    private final BitSet processed = new BitSet();
    private final BitSet stored = new BitSet();
    private final BitSet listed = new BitSet();
    private final int[] lastProcessed = new int[DemoPlan.PARTITION_COUNT];
    private final int[] lastStored = new int[DemoPlan.PARTITION_COUNT];
    private int acknowledged;
    private int reread;
    private int misplaced;
    private int altered;
    private int slowestMs;
    private @Nullable String failure;

    SwitchAccount(int recordCount, IntSupplier clockMs) {
        this.written = new Ledger(recordCount, clockMs);
        Arrays.fill(lastProcessed, -1);
        Arrays.fill(lastStored, -1);
    }

    static int partitionOf(int number) {
        return number % DemoPlan.PARTITION_COUNT;
    }

    /** Enters the next record. */
    void onSent(byte[] value) {
        written.sent(value, Ledger.UNKNOWN);
    }

    synchronized void onAcknowledged(int number, int waitedMs) {
        written.acknowledged(number, partitionOf(number), Ledger.UNKNOWN);
        acknowledged++;
        slowestMs = Math.max(slowestMs, waitedMs);
    }

    synchronized void onProcessed(int number) {
        reread += processed.get(number) ? 1 : 0;
        processed.set(number);
        lastProcessed[partitionOf(number)] = Math.max(lastProcessed[partitionOf(number)], number);
    }

    synchronized void onFailure(String cause) {
        failure = failure == null ? cause : failure;
    }

    /** A record of the final log, in that log's order. */
    synchronized void onStored(int number, byte[] value) {
        misplaced += number <= lastStored[partitionOf(number)] ? 1 : 0;
        altered += written.matches(number, value) ? 0 : 1;
        lastStored[partitionOf(number)] = number;
        stored.set(number);
    }

    /** A record that the failback has listed as unmirrored. */
    synchronized void onListed(int number) {
        listed.set(number);
    }

    /** Why a client gave up; null if none has. */
    synchronized @Nullable String failure() {
        return failure;
    }

    int sent() {
        return written.sentCount();
    }

    synchronized int acknowledged() {
        return acknowledged;
    }

    synchronized int stored() {
        return stored.cardinality();
    }

    synchronized int reread() {
        return reread;
    }

    /** Whether the group has processed, in every partition, a record with at least this number. */
    synchronized boolean hasProcessedFrom(int number) {
        return Arrays.stream(lastProcessed).allMatch(last -> last >= number);
    }

    /** The longest wait for an acknowledgement since the last call. */
    synchronized int takeSlowestMs() {
        int slowest = slowestMs;
        slowestMs = 0;
        return slowest;
    }

    synchronized int lost() {
        return (int) missing().count();
    }

    /** The age of the oldest acknowledged record that the final log lacks; 0 if there is none. */
    synchronized int oldestLostMs(int atMs) {
        return missing().map(number -> written.ageMs(number, atMs)).max().orElse(0);
    }

    private IntStream missing() {
        return IntStream.range(0, sent()).filter(number -> written.isAcknowledged(number) && !stored.get(number));
    }

    /** The broken promises, once the final log and the listed records have been read. */
    synchronized List<String> violations() {
        List<String> found = new ArrayList<>();
        add(found, misplaced, "are stored twice or out of order");
        add(found, altered, "are stored with another value");
        add(
                found,
                missing().filter(number -> !listed.get(number)).count(),
                "were acknowledged, but are neither stored nor listed by the failback");
        add(found, stored.stream().filter(number -> !processed.get(number)).count(), "were skipped by the group");
        return found;
    }

    private static void add(List<String> found, long count, String fault) {
        if (count > 0) {
            found.add(count + " records " + fault);
        }
    }
}
