// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import io.tidemark.client.Header;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** The fingerprint of each record of one writer, and where it was acknowledged. A record takes 20 bytes. Thread-safe. */
public final class Ledger {
    private static final String NUMBER_HEADER = "line";
    private static final int UNKNOWN = -1;

    private final BitSet acknowledged = new BitSet();
    private long[] fingerprints;
    private int[] partitions;
    private long[] offsets;
    private int sentCount;

    /** It grows if there are more records than {@code expected}. */
    public Ledger(int expected) {
        fingerprints = new long[expected];
        partitions = new int[expected];
        offsets = new long[expected];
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
        int number = sent(Fingerprint.of(record.value()), record.partition().orElse(UNKNOWN));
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

    /** Enters the next record and returns its number. {@code partition} is -1 if the producer chooses it. */
    synchronized int sent(long fingerprint, int partition) {
        if (sentCount == fingerprints.length) {
            int capacity = sentCount + sentCount / 2 + 1;
            fingerprints = Arrays.copyOf(fingerprints, capacity);
            partitions = Arrays.copyOf(partitions, capacity);
            offsets = Arrays.copyOf(offsets, capacity);
        }
        fingerprints[sentCount] = fingerprint;
        partitions[sentCount] = partition;
        offsets[sentCount] = UNKNOWN;
        return sentCount++;
    }

    synchronized void acknowledged(int number, int partition, long recordOffset) {
        acknowledged.set(number);
        if (partitions[number] == UNKNOWN) {
            partitions[number] = partition;
        }
        offsets[number] = recordOffset;
    }

    /** The number of records so far. */
    public synchronized int sentCount() {
        return sentCount;
    }

    /** Whether a record was acknowledged. */
    public synchronized boolean isAcknowledged(int number) {
        return acknowledged.get(number);
    }

    synchronized long fingerprint(int number) {
        return fingerprints[number];
    }

    /** Whether a position agrees with the partition that the record was sent to, and with its acknowledgement. */
    synchronized boolean mayStandAt(int number, int partition, long recordOffset) {
        return (partitions[number] == UNKNOWN || partitions[number] == partition)
                && (offsets[number] < 0 || offsets[number] == recordOffset);
    }
}
