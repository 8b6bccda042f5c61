// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.transaction;

import io.tidemark.client.TidemarkException;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.isolation.Read;
import io.tidemark.simulator.isolation.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * One application with its own transactional id, group and input partition. In each transaction it polls, writes unique values
 * to any partitions and commits its position. Some transactions abort, outlast their timeout, or are overtaken by a new
 * producer and then try to commit. One thread runs it.
 */
final class Worker implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final long PAUSE_NANOS = 100_000_000;

    private final Library library;
    private final int partition;
    private final Random random;
    private final AtomicLong values;
    private final Library.Reader reader;
    private final List<Transaction> history = new ArrayList<>();
    private final SortedMap<String, Long> errors = new TreeMap<>();
    private Library.@Nullable Writer writer;
    private int writers;
    private boolean isPositioned;

    /** A transaction that is still open. */
    private final class Attempt {
        private final String producer = id() + "/" + writers;
        private final List<Sent> sent = new ArrayList<>();
        private final List<Read> reads = new ArrayList<>();
        private Transaction.@Nullable Progress progress;
        /** It is aborted unless a commit is requested. */
        private Outcome outcome = Outcome.FAIL;

        private Transaction toTransaction() {
            return new Transaction(
                    producer, outcome, sent.stream().map(Sent::toWrite).toList(), reads, progress);
        }
    }

    private record Sent(int partition, long value, CompletableFuture<Long> offset) {
        Transaction.Write toWrite() {
            return new Transaction.Write(
                    TransactionWorkload.nameOf(partition),
                    value,
                    offset.exceptionally(failure -> -1L).getNow(-1L));
        }
    }

    Worker(Library library, int partition, Random random, AtomicLong values) {
        this.library = library;
        this.partition = partition;
        this.random = random;
        this.values = values;
        this.reader = library.reader(id(), partition);
    }

    /** Both the transactional id and the group. */
    String id() {
        return library.name() + "-" + partition;
    }

    List<Transaction> history() {
        return history;
    }

    /** How often each kind of exception made it start a new producer. */
    SortedMap<String, Long> errors() {
        return errors;
    }

    long committedOffset() {
        return reader.committed();
    }

    /** Works until stopped, and then leaves a transaction open for the cluster to abort. */
    void run(BooleanSupplier isStopping) {
        while (!isStopping.getAsBoolean()) {
            attempt(this::transact);
            LockSupport.parkNanos(random.nextLong(PAUSE_NANOS));
        }
        attempt((current, attempt) -> {
            current.begin();
            write(current, attempt);
            awaitWrites(attempt);
        });
    }

    private void attempt(BiConsumer<Library.Writer, Attempt> work) {
        Attempt attempt = null;
        try {
            Library.Writer current = writer == null ? newWriter() : writer;
            if (!isPositioned || random.nextInt(10) == 0) {
                reader.seek(reader.committed());
            }
            attempt = new Attempt();
            work.accept(current, attempt);
            if (attempt.outcome == Outcome.INFO && current.equals(writer)) {
                dropWriter();
            }
        } catch (TidemarkException | KafkaException | IllegalStateException failed) {
            String kind = failed instanceof TidemarkException ours
                    ? ours.code().name()
                    : failed.getClass().getSimpleName();
            errors.merge(kind, 1L, Long::sum);
            dropWriter();
        } finally {
            isPositioned = attempt != null && attempt.outcome == Outcome.OK;
            if (attempt != null) {
                history.add(attempt.toTransaction());
            }
        }
    }

    private void transact(Library.Writer current, Attempt attempt) {
        long from = reader.position();
        current.begin();
        write(current, attempt);
        List<Seen> seen = reader.poll(POLL);
        long to = reader.position();
        attempt.reads.add(new Read(TransactionWorkload.nameOf(partition), from, to, seen, true));
        write(current, attempt);
        if (to > from) {
            attempt.progress = new Transaction.Progress(id(), from, to);
            current.sendOffset(id(), partition, to);
        }
        int dice = random.nextInt(200);
        if (dice < 30) {
            if (dice < 20) {
                awaitWrites(attempt);
            }
            current.abort();
        } else if (dice < 36) {
            commitAsZombie(current, attempt);
        } else {
            if (dice == 36) {
                LockSupport.parkNanos(Duration.ofMillis(TransactionWorkload.TIMEOUT_MS + random.nextInt(-300, 300))
                        .toNanos());
            }
            attempt.outcome = Outcome.INFO;
            attempt.outcome = current.commit();
        }
    }

    private void commitAsZombie(Library.Writer zombie, Attempt attempt) {
        Library.Writer unused = newWriter();
        try (zombie) {
            if (zombie.commit() == Outcome.OK) {
                throw new AssertionError(attempt.producer + " committed after a new producer had started");
            }
        }
    }

    private void write(Library.Writer current, Attempt attempt) {
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            int target = random.nextInt(TransactionWorkload.PARTITIONS);
            long value = values.incrementAndGet();
            // Recorded first: a send that throws may still have been queued.
            Sent sent = new Sent(target, value, new CompletableFuture<>());
            attempt.sent.add(sent);
            var unused = current.send(target, value)
                    .whenComplete((offset, failure) -> sent.offset().complete(failure == null ? offset : -1));
        }
    }

    private static void awaitWrites(Attempt attempt) {
        attempt.sent.forEach(sent -> sent.offset()
                .completeOnTimeout(-1L, TransactionWorkload.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .join());
    }

    private Library.Writer newWriter() {
        Library.Writer created = library.writer(id());
        writer = created;
        writers++;
        return created;
    }

    private void dropWriter() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    @Override
    public void close() {
        dropWriter();
        reader.close();
    }
}
