// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Records that do not compress, for a topic's partitions in turn, and the pauses in each partition's acknowledgements. Thread-safe. */
public final class EvenLoad implements WriteLoad {
    private final String topic;
    private final int recordBytes;
    private final long[] lastNanos;
    private final long[] longestNanos;

    /** It measures from now on. */
    public EvenLoad(String topic, int partitions, int recordBytes) {
        this.topic = topic;
        this.recordBytes = recordBytes;
        this.lastNanos = new long[partitions];
        this.longestNanos = new long[partitions];
        startMeasuring();
    }

    @Override
    public ProducerRecord next(long number) {
        byte[] value = new byte[recordBytes];
        new Random(number).nextBytes(value);
        return new ProducerRecord(
                topic, OptionalInt.of((int) (number % lastNanos.length)), OptionalLong.empty(), null, value, List.of());
    }

    @Override
    public synchronized void onAcknowledged(long number, long sentNanos, RecordMetadata written) {
        int partition = written.partition();
        long nowNanos = System.nanoTime();
        longestNanos[partition] = Math.max(longestNanos[partition], nowNanos - lastNanos[partition]);
        lastNanos[partition] = nowNanos;
    }

    /** Forgets earlier pauses. */
    public synchronized void startMeasuring() {
        Arrays.fill(lastNanos, System.nanoTime());
        Arrays.fill(longestNanos, 0);
    }

    /** A partition's longest pause that an acknowledgement has ended. */
    public synchronized long longestPauseMs(int partition) {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos[partition]);
    }
}
