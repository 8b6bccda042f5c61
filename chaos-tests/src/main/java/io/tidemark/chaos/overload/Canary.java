// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A bystander that writes ten records a second to its own topic while a load runs, one at a time. */
final class Canary implements WriteLoad, AutoCloseable {
    private static final int RECORDS_PER_SECOND = 10;

    private final Target target;
    private final AtomicLong slowestNanos = new AtomicLong();
    private final PacedWriter writer;
    private final CompletableFuture<Long> written;

    Canary(Target target) {
        this.target = target;
        target.createTopic(1);
        Producer producer = Producer.create(target.config());
        writer = new PacedWriter(producer, RECORDS_PER_SECOND, this).withWindow(1);
        written = writer.start("canary", Long.MAX_VALUE).thenApply(stopped -> {
            try (producer) {
                return writer.requireAllAcknowledged();
            }
        });
    }

    @Override
    public ProducerRecord next(long number) {
        return target.record(0, number, 100);
    }

    @Override
    public void onAcknowledged(long number, long sentNanos, RecordMetadata metadata) {
        slowestNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
    }

    /** Stops, checks that every write succeeded and can be read, and returns the duration of the slowest. */
    Duration finish() {
        close();
        target.readAll(written.join());
        return Duration.ofNanos(slowestNanos.get());
    }

    @Override
    public void close() {
        writer.stop();
    }
}
