// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.Ledger;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.ProofReader;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The writer and the reader at work, each on its own thread, and the waiting for what they come to. */
final class DemoStreams implements AutoCloseable {
    private static final long POLL_NANOS = 50_000_000L;

    /** Limits the lines in flight to a fraction of the input, so that the stream does not end before the node is killed. */
    private static final int WINDOW_PARTS = 8;

    private static final int WINDOW_LIMIT = 10_000;

    private final DemoPlan plan;
    private final Narrator narrator;
    private final Ledger ledger;
    private final FailoverClock failover = new FailoverClock();
    private final Producer producer;
    private final Consumer consumer;
    private final DemoLines lines;
    private final PacedWriter writer;
    private final DeliveryProof proof;
    private final ExecutorService threads = Executors.newFixedThreadPool(2, DemoStreams::daemon);
    private final Future<?> writing;
    private final Future<?> reading;

    DemoStreams(DemoPlan plan, Clients clients, String bootstrap, Narrator narrator) throws IOException {
        this.plan = plan;
        this.narrator = narrator;
        this.lines = new DemoLines(plan, failover);
        this.ledger = new Ledger(plan.recordCount());
        this.producer = clients.producer(new ClientConfig(Map.of("bootstrap.servers", bootstrap, "acks", "all")));
        this.consumer = clients.consumer(new ClientConfig(Map.of("bootstrap.servers", bootstrap)));
        this.writer = new PacedWriter(producer, plan.linesPerSecond(), ledger.recording(lines))
                .withWindow(Math.min(plan.recordCount() / WINDOW_PARTS, WINDOW_LIMIT));
        this.proof = new DeliveryProof(ledger);
        this.writing = threads.submit(this::write);
        this.reading = threads.submit(this::read);
    }

    long flushed() {
        return lines.flushed();
    }

    private boolean write() throws IOException {
        try (lines) {
            writer.send(plan.recordCount());
            writer.flush();
            return true;
        }
    }

    private void read() {
        ProofReader reader = new ProofReader(consumer, consumer.partitionsFor(DemoPlan.TOPIC), proof);
        while (!writing.isDone()) {
            reader.poll();
        }
        reader.readToEnd(DemoRun.STREAM_LIMIT);
    }

    private static Thread daemon(Runnable work) {
        Thread thread = new Thread(work, "demo-stream");
        thread.setDaemon(true);
        return thread;
    }

    PacedWriter writer() {
        return writer;
    }

    DemoLines lines() {
        return lines;
    }

    Ledger ledger() {
        return ledger;
    }

    long acknowledged() {
        return writer.totals().acknowledged();
    }

    FailoverClock failover() {
        return failover;
    }

    /** What the reader that read along saw; after {@link #awaitEnd}. */
    DeliveryProof.Verdict readerVerdict() {
        return proof.verdict();
    }

    /** Waits for a condition while telling how far the streams are; a stream that broke ends the wait. */
    void await(String label, String what, Duration limit, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw CommandException.failed("timed out after " + limit.toSeconds() + " s waiting for " + what);
            }
            pause(label);
        }
    }

    /** Waits a little while telling how far the streams are; a stream that broke ends it all. */
    void pause(String label) {
        requireUnbroken(writing, "the writer");
        requireUnbroken(reading, "the reader");
        tellProgress(label);
        LockSupport.parkNanos(POLL_NANOS);
    }

    /** Waits until every line is acknowledged or refused and the reader has read to the end. */
    void awaitEnd(Duration limit) {
        await("stream", "the end of the stream", limit, () -> writing.isDone() && reading.isDone());
        requireUnbroken(writing, "the writer");
        requireUnbroken(reading, "the reader");
    }

    private void tellProgress(String label) {
        narrator.progress(
                label,
                String.format(
                        Locale.ROOT,
                        "%,d of %,d lines acknowledged, %,d read",
                        acknowledged(),
                        plan.recordCount(),
                        proof.readCount()));
    }

    private static void requireUnbroken(Future<?> stream, String who) {
        if (!stream.isDone() || stream.isCancelled()) {
            return;
        }
        try {
            stream.get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw CommandException.failed(who + " failed: " + cause.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandException.failed("interrupted");
        }
    }

    @Override
    public void close() {
        consumer.wakeup();
        threads.shutdownNow();
    }

    /** Releases the connections; only once the streams have ended, for a consumer belongs to one thread. */
    void release() {
        close();
        producer.close();
        consumer.close();
    }
}
