// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.Ledger;
import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A canary's load, and what became of it. Record {@code n} goes to partition {@code n % partitions}, and its value is the time at
 * which it was sent. Thread-safe.
 */
final class CanaryLoad implements WriteLoad {
    private final List<TopicPartition> partitions;
    private final Ledger written = new Ledger(0);
    private final DeliveryProof delivered = new DeliveryProof(written);
    private final DeliveryProof stored = new DeliveryProof(written);
    private int measuredFrom = Integer.MAX_VALUE;
    private long writePauseMs;
    private long readPauseMs;
    private int errors;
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

    CanaryLoad(List<TopicPartition> partitions) {
        this.partitions = partitions;
    }

    /** The load for the writer. */
    WriteLoad recorded() {
        return written.recording(this);
    }

    /** What the consumer read while the writer ran. */
    DeliveryProof delivered() {
        return delivered;
    }

    /** What the final pass over the log found. */
    DeliveryProof stored() {
        return stored;
    }

    int sent() {
        return written.sentCount();
    }

    /** Earlier records waited for connections and logs to open, which is no pause. */
    synchronized void startMeasuring() {
        measuredFrom = sent();
    }

    @Override
    public ProducerRecord next(long number) {
        TopicPartition target = partitions.get((int) (number % partitions.size()));
        byte[] value =
                ByteBuffer.allocate(Long.BYTES).putLong(MonotonicClock.nowMs()).array();
        return new ProducerRecord(
                target.topic(), OptionalInt.of(target.partition()), OptionalLong.empty(), null, value, List.of());
    }

    @Override
    public synchronized void onAcknowledged(long number, long sentNanos, RecordMetadata metadata) {
        if (number >= measuredFrom) {
            writePauseMs = Math.max(writePauseMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos));
        }
    }

    @Override
    public void onFailed(Throwable failure) {
        onError(String.valueOf(failure.getMessage()));
    }

    /** {@code number} is negative for a record that the canary did not write. */
    synchronized void onDelivered(ConsumerRecord record, int number, long nowMs) {
        onRead(record, number);
        if (number >= measuredFrom) {
            long sentMs =
                    ByteBuffer.wrap(Objects.requireNonNull(record.value())).getLong();
            readPauseMs = Math.max(readPauseMs, nowMs - sentMs);
        }
    }

    void onRead(ConsumerRecord record, int number) {
        if (number < 0) {
            onError("the canary topic has a foreign record at offset " + record.offset());
        }
    }

    synchronized void onError(String message) {
        if (errors++ == 0) {
            firstError = message;
        }
    }

    /** Whether every partition has acknowledged and delivered a record, from this number on. */
    boolean flowsSince(int number) {
        return IntStream.range(number, sent())
                        .filter(later -> written.isAcknowledged(later) && delivered.hasRead(later))
                        .map(later -> later % partitions.size())
                        .distinct()
                        .count()
                == partitions.size();
    }

    synchronized Result result() {
        long lost = IntStream.range(0, sent())
                .filter(number -> delivered.hasRead(number) ? !stored.hasRead(number) : written.isAcknowledged(number))
                .count();
        DeliveryProof.Verdict live = delivered.verdict();
        DeliveryProof.Verdict last = stored.verdict();
        return new Result(
                writePauseMs,
                readPauseMs,
                (int) written.acknowledgedFrom(0),
                errors,
                firstError,
                (int) lost,
                (int) Math.max(live.duplicates(), last.duplicates()),
                (int) Math.max(live.outOfOrder(), last.outOfOrder()));
    }
}
