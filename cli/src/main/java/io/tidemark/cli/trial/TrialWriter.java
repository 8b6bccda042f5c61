// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.trial;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Writes to the partitions in turn on its own thread, so that the load continues while the source is being lost. */
final class TrialWriter implements AutoCloseable {
    private final Producer producer;
    private final TrialPlan plan;
    private final List<WriteLedger> ledgers;
    private final IntSupplier clockMs;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final CompletableFuture<Void> finished;
    private volatile boolean closed;

    TrialWriter(Producer producer, TrialPlan plan, List<WriteLedger> ledgers, IntSupplier clockMs, int count) {
        this.producer = producer;
        this.plan = plan;
        this.ledgers = ledgers;
        this.clockMs = clockMs;
        this.finished =
                CompletableFuture.runAsync(() -> write(count), task -> new Thread(task, "trial-writer").start());
    }

    /** The number of acknowledged records. Throws if a write has failed. */
    int acknowledged() {
        Throwable cause = failure.get();
        if (cause != null) {
            throw CommandException.failed("cannot write to " + plan.name() + ": " + cause.getMessage());
        }
        return acknowledged.get();
    }

    private void write(int count) {
        long startNanos = System.nanoTime();
        try {
            for (int index = 0; index < count && !closed; index++) {
                // The first record of each partition is not paced, as that would add to the recovery time.
                if (plan.recordsPerSecond() > 0 && index >= plan.partitions()) {
                    LockSupport.parkNanos(
                            startNanos + index * 1_000_000_000L / plan.recordsPerSecond() - System.nanoTime());
                }
                send(index % plan.partitions(), plan.values().call());
            }
        } catch (Exception e) {
            failure.compareAndSet(null, e);
        }
    }

    private void send(int partition, byte[] value) {
        WriteLedger ledger = ledgers.get(partition);
        int offset = ledger.sent(value);
        var record = new ProducerRecord(
                plan.name(), OptionalInt.of(partition), OptionalLong.empty(), null, value, List.of());
        var unused = producer.send(record).whenComplete((metadata, error) -> {
            if (error == null) {
                ledger.acknowledged(offset, clockMs.getAsInt());
                acknowledged.incrementAndGet();
            } else {
                failure.compareAndSet(null, error);
            }
        });
    }

    /** Abandons the records in flight. */
    @Override
    public void close() {
        closed = true;
        producer.close(Duration.ZERO);
        finished.join();
    }
}
