// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares what a canary wrote with what it read. Each round writes one record to every partition, and records are numbered
 * across partitions from 0. Thread-safe.
 */
final class CanaryLedger {
    private final int partitions;
    private final BitSet acknowledged = new BitSet();
    private final BitSet delivered = new BitSet();
    private final BitSet stored = new BitSet();
    private final int[] lastDelivered;
    private int sent;
    private int measuredFrom = Integer.MAX_VALUE;
    private long writePauseMs;
    private long readPauseMs;
    private int errors;
    private int duplicated;
    private int reordered;
    private @Nullable String firstError;

    /**
     * The outcome.
     *
     * @param writePauseMs the longest time from sending a record to its acknowledgement
     * @param readPauseMs the longest time from sending a record to its delivery
     * @param errors failures that the clients reported to the application
     * @param lost records that were acknowledged or delivered, but are not in the log or were skipped by the consumer
     */
    record Result(
            long writePauseMs,
            long readPauseMs,
            int acknowledged,
            int errors,
            @Nullable String firstError,
            int lost,
            int duplicated,
            int reordered) {
        long pauseMs() {
            return Math.max(writePauseMs, readPauseMs);
        }

        boolean isIntact() {
            return lost + duplicated + reordered == 0;
        }
    }

    CanaryLedger(int partitions) {
        this.partitions = partitions;
        this.lastDelivered = new int[partitions];
    }

    synchronized int nextNumber() {
        return sent++;
    }

    synchronized int sent() {
        return sent;
    }

    /** Earlier records waited for connections and logs to open, which is no pause. */
    synchronized void startMeasuring() {
        measuredFrom = sent;
    }

    synchronized void onAcknowledged(int number, long delayMs) {
        acknowledged.set(number);
        if (number >= measuredFrom) {
            writePauseMs = Math.max(writePauseMs, delayMs);
        }
    }

    synchronized void onDelivered(int number, long delayMs) {
        if (delivered.get(number)) {
            duplicated++;
        } else if (number < lastDelivered[number % partitions]) {
            reordered++;
        }
        delivered.set(number);
        lastDelivered[number % partitions] = number;
        if (number >= measuredFrom) {
            readPauseMs = Math.max(readPauseMs, delayMs);
        }
    }

    /** The final pass over the log found the record. */
    synchronized void onStored(int number) {
        stored.set(number);
    }

    synchronized void onError(String message) {
        if (errors++ == 0) {
            firstError = message;
        }
    }

    /** Whether every partition has acknowledged and delivered a record, from this number on. */
    synchronized boolean flowsSince(int number) {
        return IntStream.range(number, sent)
                        .filter(later -> acknowledged.get(later) && delivered.get(later))
                        .map(later -> later % partitions)
                        .distinct()
                        .count()
                == partitions;
    }

    synchronized Result result() {
        int lost = (int) IntStream.range(0, sent)
                .filter(number -> delivered.get(number) ? !stored.get(number) : acknowledged.get(number))
                .count();
        return new Result(
                writePauseMs, readPauseMs, acknowledged.cardinality(), errors, firstError, lost, duplicated, reordered);
    }
}
