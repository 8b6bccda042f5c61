// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** The demo's load: the lines of its input, whose acknowledgements time the failover. */
final class DemoLines implements WriteLoad, Closeable {
    private final InputFile input;
    private final FailoverClock failover;
    private final AtomicLongArray acknowledgedByPartition = new AtomicLongArray(DemoPlan.PARTITION_COUNT);
    private final AtomicLong flushed = new AtomicLong();

    DemoLines(DemoPlan plan, FailoverClock failover) throws IOException {
        this.input = new InputFile(plan.input());
        this.failover = failover;
    }

    @Override
    public ProducerRecord next(long number) throws IOException {
        byte[] key = DemoPlan.key((int) number).getBytes(StandardCharsets.UTF_8);
        return ProducerRecord.of(DemoPlan.TOPIC, key, input.next());
    }

    @Override
    public void onAcknowledged(long number, long sentNanos, RecordMetadata written) {
        acknowledgedByPartition.incrementAndGet(written.partition());
        if (written.flushed()) {
            flushed.incrementAndGet();
        }
        failover.onAcknowledged(written.partition(), sentNanos, System.nanoTime());
    }

    /** Records that their replicas had fsynced when they were acknowledged. */
    long flushed() {
        return flushed.get();
    }

    /** Records that a partition has acknowledged. */
    long acknowledgedOf(int partition) {
        return acknowledgedByPartition.get(partition);
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
