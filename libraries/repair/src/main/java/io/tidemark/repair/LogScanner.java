// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.BatchReader;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Runs {@link LogWalk}s against a cluster. Its memory is one fetch for each broker, and the state of 32 walks. */
public final class LogScanner implements AutoCloseable {
    /** Longer than most transactions last, and short for a person who waits. */
    static final long PATIENCE_MS = 5_000;

    private static final int WALKS_MAX = 32;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long PROGRESS_MS = 500;

    /** A walk that begins at the end of its log must not wait there, because those of all partitions add up. */
    private static final ReadLimits AT_ONCE =
            new ReadLimits(0, ReadLimits.DEFAULT.maxBytes(), ReadLimits.DEFAULT.partitionMaxBytes());

    private static final long PAUSE_NS = 20_000_000;

    private final TransferClient client;
    private final Consumer<String> progress;
    private long bytes;

    /** Whether walks get the records of aborted batches, instead of the commit times of the others. */
    boolean readsAborted;

    private long progressMs = MonotonicClock.nowMs();

    /** A walk, and what to do once it has ended or was given up. */
    record Task(LogWalk walk, Runnable onEnd) {}

    /** The progress line is empty between runs. */
    LogScanner(ClientConfig config, Consumer<String> progress) {
        this.client = TransferClient.create(config);
        this.progress = progress;
    }

    public static List<TransferPartition> partitionsOf(TopicDescription topic) {
        return IntStream.range(0, topic.getPartitionsCount())
                .mapToObj(number -> new TransferPartition(topic.getName(), topic.getTopicId(), number))
                .toList();
    }

    LogWalk run(LogWalk walk, long patienceMs) {
        run(List.of(walk), each -> new Task(each, () -> {}), patienceMs);
        return walk;
    }

    /** Starts a task for each subject, of different partitions. Gives up on a walk that waits for longer than the patience. */
    <T> void run(Collection<T> subjects, Function<T, Task> tasks, long patienceMs) {
        BatchReader reader = readsAborted ? client.storedReader(AT_ONCE) : client.reader(AT_ONCE);
        Map<TransferPartition, Task> running = new HashMap<>();
        Map<TransferPartition, Long> waitingSinceMs = new HashMap<>();
        long waitMs = patienceMs;
        for (Iterator<T> left = subjects.iterator(); left.hasNext() || !running.isEmpty(); ) {
            while (left.hasNext() && running.size() < WALKS_MAX) {
                Task task = tasks.apply(left.next());
                running.put(task.walk().partition(), task);
                reader.seek(
                        new ReadPosition(task.walk().partition(), task.walk().offset()));
            }
            boolean isWaiting = true;
            for (ReadResult result : reader.poll(POLL)) {
                TransferPartition partition = result.partition();
                Task task = Objects.requireNonNull(running.get(partition));
                LogWalk.State state = step(reader, task.walk(), result);
                long nowMs = MonotonicClock.nowMs();
                if (!result.batches().isEmpty() || state == LogWalk.State.SEARCHING || state == LogWalk.State.READING) {
                    waitingSinceMs.remove(partition);
                }
                isWaiting &= result.batches().isEmpty()
                        && (state == LogWalk.State.BLOCKED || state == LogWalk.State.UNCONFIRMED);
                boolean isOverdue = nowMs - waitingSinceMs.computeIfAbsent(partition, unused -> nowMs) > waitMs;
                // One transaction can block any number of partitions, whose waits must not add up.
                waitMs = isOverdue ? patienceMs / 10 : waitMs;
                if (isOverdue || state == LogWalk.State.DONE) {
                    reader.remove(partition);
                    running.remove(partition);
                    waitingSinceMs.remove(partition);
                    task.onEnd().run();
                }
            }
            if (isWaiting) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
        progress.accept("");
    }

    private LogWalk.State step(BatchReader reader, LogWalk walk, ReadResult result) {
        walk.accept(result);
        if (result.status() != ReadResult.Status.OK
                || walk.offset() != result.next().offset()) {
            reader.seek(new ReadPosition(walk.partition(), walk.offset()));
        }
        bytes += result.response().getBatches().size();
        if (MonotonicClock.nowMs() - progressMs >= PROGRESS_MS) {
            progressMs = MonotonicClock.nowMs();
            progress.accept("Read " + (bytes >> 20) + " MiB, now of " + walk.partition() + " at offset " + walk.offset()
                    + " of " + result.highWatermark());
        }
        return walk.state();
    }

    @Override
    public void close() {
        progress.accept("");
        client.close();
    }
}
