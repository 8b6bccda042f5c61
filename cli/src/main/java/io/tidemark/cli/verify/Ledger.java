// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import io.tidemark.client.Header;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of each record that one writer sent to a new topic, and where and when it was acknowledged. Records are numbered from 0,
 * and take 16 bytes each. Thread-safe.
 */
public final class Ledger {
    /** A partition or offset that the ledger does not check. */
    public static final int UNKNOWN = -1;

    private static final String NUMBER_HEADER = "line";
    private static final int UNACKNOWLEDGED = -1;

    private final IntSupplier clockMs;
    private int[] checksums;
    private int[] partitions;
    private int[] offsets;
    private int[] acknowledgedMs;
    private int sentCount;

    /** Without times. It grows if there are more records than {@code expected}. */
    public Ledger(int expected) {
        this(expected, () -> 0);
    }

    /** {@code clockMs} times the acknowledgements, and is never negative. */
    public Ledger(int expected, IntSupplier clockMs) {
        this.clockMs = clockMs;
        checksums = new int[expected];
        partitions = new int[expected];
        offsets = new int[expected];
        acknowledgedMs = new int[expected];
    }

    /** Returns a load that enters the records of another one here, and adds a header with its number to each. */
    public WriteLoad recording(WriteLoad load) {
        return new WriteLoad() {
            @Override
            public ProducerRecord next(long number) throws Exception {
                return enter(load.next(number));
            }

            @Override
            public void onAcknowledged(long number, long sentNanos, RecordMetadata written) {
                acknowledged(Math.toIntExact(number), written.partition(), written.offset());
                load.onAcknowledged(number, sentNanos, written);
            }

            @Override
            public void onFailed(Throwable failure) {
                load.onFailed(failure);
            }
        };
    }

    private ProducerRecord enter(ProducerRecord record) {
        int number = sent(record.value(), record.partition().orElse(UNKNOWN));
        List<Header> headers = new ArrayList<>(record.headers());
        headers.add(new Header(
                NUMBER_HEADER, ByteBuffer.allocate(Integer.BYTES).putInt(number).array()));
        return new ProducerRecord(
                record.topic(), record.partition(), record.timestampMs(), record.key(), record.value(), headers);
    }

    /** The number that a record carries; -1, which was never sent, if it has none. */
    static int numberOf(ConsumerRecord record) {
        for (Header header : record.headers()) {
            byte[] value = header.value();
            if (header.key().equals(NUMBER_HEADER) && value != null && value.length == Integer.BYTES) {
                return ByteBuffer.wrap(value).getInt();
            }
        }
        return UNKNOWN;
    }

    /** Enters the next record and returns its number. {@code partition} is {@link #UNKNOWN} if the producer chooses it. */
    public synchronized int sent(byte @Nullable [] value, int partition) {
        if (sentCount == checksums.length) {
            int capacity = sentCount + sentCount / 2 + 1;
            checksums = Arrays.copyOf(checksums, capacity);
            partitions = Arrays.copyOf(partitions, capacity);
            offsets = Arrays.copyOf(offsets, capacity);
            acknowledgedMs = Arrays.copyOf(acknowledgedMs, capacity);
        }
        checksums[sentCount] = checksum(value);
        partitions[sentCount] = partition;
        offsets[sentCount] = UNKNOWN;
        acknowledgedMs[sentCount] = UNACKNOWLEDGED;
        return sentCount++;
    }

    /** Enters a record's acknowledgement. */
    public synchronized void acknowledged(int number, int partition, long recordOffset) {
        if (partitions[number] == UNKNOWN) {
            partitions[number] = partition;
        }
        offsets[number] = Math.toIntExact(recordOffset);
        acknowledgedMs[number] = clockMs.getAsInt();
    }

    /** Forgets the records from this number on, which a failover left behind. */
    public synchronized void truncate(long number) {
        sentCount = (int) Math.min(sentCount, number);
    }

    /** The number of records so far. */
    public synchronized int sentCount() {
        return sentCount;
    }

    /** Whether a record was acknowledged. */
    public synchronized boolean isAcknowledged(long number) {
        return number < sentCount && acknowledgedMs[(int) number] != UNACKNOWLEDGED;
    }

    /** How many records were acknowledged, from this number on. */
    public synchronized long acknowledgedFrom(long number) {
        return LongStream.range(number, sentCount).filter(this::isAcknowledged).count();
    }

    /** How long before {@code nowMs} a record was acknowledged; 0 if it was not. */
    public synchronized int ageMs(long number, int nowMs) {
        return isAcknowledged(number) ? Math.max(0, nowMs - acknowledgedMs[(int) number]) : 0;
    }

    /** Whether a record with this number and value was sent. */
    public synchronized boolean matches(long number, byte @Nullable [] value) {
        return number < sentCount && checksums[(int) number] == checksum(value);
    }

    private static int checksum(byte @Nullable [] value) {
        CRC32C crc = new CRC32C();
        if (value != null) {
            crc.update(value);
        }
        return (int) crc.getValue();
    }

    /** Whether a position agrees with the partition that the record was sent to, and with its acknowledgement. */
    synchronized boolean mayStandAt(int number, int partition, long recordOffset) {
        return (partitions[number] == UNKNOWN || partitions[number] == partition)
                && (offsets[number] < 0 || offsets[number] == recordOffset);
    }
}
