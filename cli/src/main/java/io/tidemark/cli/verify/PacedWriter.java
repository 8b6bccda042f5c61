// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a load at a fixed rate and counts the outcomes. After a delay it catches up with its schedule, and after a failed write it
 * continues. One thread sends at a time; any thread may stop it or read its totals. The caller closes the producer.
 */
public final class PacedWriter {
    private final Producer producer;
    private final int perSecond;
    private final WriteLoad load;
    private int window = Integer.MAX_VALUE;
    private int burst;

    // Guarded by this.
    private long sent;
    private long acknowledged;
    private long failed;
    private @Nullable Throwable firstFailure;
    private boolean isStopped;

    /**
     * Counts of records. An outcome is counted only after the load was notified of it.
     *
     * @param firstFailure why the first write failed, or why sending ended; null if neither happened
     */
    public record Totals(
            long sent,
            long acknowledged,
            long failed,
            @Nullable Throwable firstFailure) {}

    /** A {@code perSecond} of 0 sends as fast as the producer accepts. */
    public PacedWriter(Producer producer, int perSecond, WriteLoad load) {
        this.producer = producer;
        this.perSecond = perSecond;
        this.load = load;
    }

    /** Limits the records in flight, to at least 1. Without it, only the producer's buffer does. Call it before sending. */
    public PacedWriter withWindow(int records) {
        window = Math.max(1, records);
        return this;
    }

    /** Sends this many records at once when sending begins; later ones keep their times. Call it before sending. */
    public PacedWriter withBurst(int records) {
        burst = records;
        return this;
    }

    /**
     * Sends {@code count} further records, unless it is stopped or interrupted.
     *
     * @throws IllegalStateException if the load throws or the producer is closed
     */
    public void send(long count) {
        send(count, Long.MAX_VALUE);
    }

    /** Like {@link #send(long)}, for a time. */
    public void sendFor(Duration duration) {
        send(Long.MAX_VALUE, duration.toNanos());
    }

    /** Runs {@link #send(long)} on a new thread. The result always completes normally; {@link #totals} has any failure. */
    public CompletableFuture<Void> start(String threadName, long count) {
        return CompletableFuture.runAsync(() -> send(count), task -> new Thread(task, threadName).start())
                .exceptionally(failure -> {
                    noteFailure(failure);
                    return null;
                });
    }

    private void send(long count, long limitNanos) {
        long startNanos = System.nanoTime();
        for (long index = 0; index < count; index++) {
            if (perSecond > 0 && index >= burst) {
                awaitTime(startNanos + TimeUnit.SECONDS.toNanos(index) / perSecond);
            }
            if (!awaitWindow() || System.nanoTime() - startNanos >= limitNanos) {
                return;
            }
            try {
                sendNext();
            } catch (Exception e) {
                noteFailure(e);
                throw new IllegalStateException(e.getMessage(), e);
            }
        }
    }

    private static void awaitTime(long dueNanos) {
        while (dueNanos - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }

    /** Returns whether to send another record. */
    private synchronized boolean awaitWindow() {
        awaitOutcomes(() -> isStopped || inFlight() < window);
        return !Thread.currentThread().isInterrupted() && (!isStopped || sent == 0);
    }

    private synchronized long inFlight() {
        return sent - acknowledged - failed;
    }

    private synchronized void awaitOutcomes(BooleanSupplier isOver) {
        try {
            while (!isOver.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sendNext() throws Exception {
        long number = totals().sent();
        ProducerRecord record = load.next(number);
        long sentNanos = System.nanoTime();
        CompletableFuture<RecordMetadata> write = producer.send(record);
        synchronized (this) {
            sent++;
        }
        var unused = write.whenComplete((written, failure) -> onOutcome(number, sentNanos, written, failure));
    }

    private void onOutcome(long number, long sentNanos, RecordMetadata written, @Nullable Throwable failure) {
        Throwable outcome = failure;
        try {
            if (failure == null) {
                load.onAcknowledged(number, sentNanos, written);
            } else {
                load.onFailed(failure);
            }
        } catch (RuntimeException e) {
            // The future would hide it, and the record would count as verified.
            outcome = e;
        }
        synchronized (this) {
            if (outcome == null) {
                acknowledged++;
            } else {
                failed++;
                noteFailure(outcome);
            }
            notifyAll();
        }
    }

    private synchronized void noteFailure(Throwable failure) {
        if (firstFailure == null) {
            firstFailure = failure;
        }
    }

    /** Waits until the outcome of every record is counted, or this thread is interrupted. */
    public void flush() {
        producer.flush();
        awaitOutcomes(() -> inFlight() == 0);
    }

    /** Ends sending permanently, but not before the first record, so that no verification passes on an empty load. */
    public synchronized void stop() {
        isStopped = true;
        notifyAll();
    }

    /** The counts so far. */
    public synchronized Totals totals() {
        return new Totals(sent, acknowledged, failed, firstFailure);
    }

    /**
     * Flushes, and returns the number of records.
     *
     * @throws IllegalStateException unless every record was acknowledged
     */
    public long requireAllAcknowledged() {
        flush();
        Totals totals = totals();
        if (totals.firstFailure() != null || totals.acknowledged() != totals.sent()) {
            throw new IllegalStateException(
                    totals.acknowledged() + " of " + totals.sent() + " writes were acknowledged: "
                            + totals.firstFailure(),
                    totals.firstFailure());
        }
        return totals.sent();
    }
}
