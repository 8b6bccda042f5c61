// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.Polling;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PacedWriterTest {
    private static final RecordMetadata WRITTEN = new RecordMetadata("orders", 0, 0, 0, 3, false);
    private static final WriteLoad LOAD = number -> ProducerRecord.of("orders", null, new byte[1]);

    private final BlockingQueue<CompletableFuture<RecordMetadata>> writes = new LinkedBlockingQueue<>();
    private final Producer producer = new Producer() {
        @Override
        public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
            CompletableFuture<RecordMetadata> write = new CompletableFuture<>();
            writes.add(write);
            return write;
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @Test
    void continuesAfterAFailedWriteAndReportsTheFirstFailure() throws InterruptedException {
        PacedWriter writer = new PacedWriter(producer, 0, LOAD);
        RuntimeException first = new RuntimeException("not enough replicas");

        writer.send(1);
        writes.take().completeExceptionally(first);
        writer.send(2);
        writes.take().completeExceptionally(new RuntimeException("timed out"));
        writes.take().complete(WRITTEN);

        assertThat(writer.totals()).isEqualTo(new PacedWriter.Totals(3, 1, 2, first));
        assertThatThrownBy(writer::requireAllAcknowledged)
                .hasMessageContaining("1 of 3")
                .hasCause(first);
    }

    @Test
    void aFullWindowHoldsBackRecordsUntilAnOutcomeOrAStop() throws InterruptedException {
        PacedWriter writer = new PacedWriter(producer, 0, LOAD).withWindow(2);
        CompletableFuture<Void> sending = writer.start("writer", 100);

        writes.take().complete(WRITTEN);
        Polling.await().until(() -> writer.totals().sent() >= 3);
        writer.stop();
        sending.join();

        assertThat(writer.totals()).isEqualTo(new PacedWriter.Totals(3, 1, 0, null));
    }

    @Test
    void aStoppedWriterStillSendsItsFirstRecord() {
        PacedWriter writer = new PacedWriter(producer, 0, LOAD);

        writer.stop();
        writer.send(100);

        assertThat(writes).hasSize(1);
    }

    @Test
    void theRateLimitsTheRecordsOfAPeriod() {
        new PacedWriter(producer, 100, LOAD).sendFor(Duration.ofMillis(30));

        assertThat(writes).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void aLoadThatThrowsIsAFailure() {
        IOException unreadable = new IOException("the input is gone");
        PacedWriter writer = new PacedWriter(producer, 0, number -> {
            throw unreadable;
        });

        writer.start("writer", 100).join();

        assertThat(writer.totals()).isEqualTo(new PacedWriter.Totals(0, 0, 0, unreadable));
    }
}
