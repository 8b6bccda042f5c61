// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.v1.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Commits one after the other on a thread of its own, so that none overtakes an earlier one. */
final class CommitQueue implements AutoCloseable {
    private final GroupOffsets offsets;
    private final Supplier<GroupOffsets.Committer> committer;
    private final Function<Set<TopicPartition>, Map<String, ByteString>> topicIds;
    private final int timeoutMs;
    private final CloseDeadline closing;
    private final ConsumerMetrics metrics;
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private final ExecutorService thread = Executors.newSingleThreadExecutor(work -> {
        Thread made = new Thread(work, "tidemark-commit");
        made.setDaemon(true);
        return made;
    });

    CommitQueue(
            GroupOffsets offsets,
            Supplier<GroupOffsets.Committer> committer,
            Function<Set<TopicPartition>, Map<String, ByteString>> topicIds,
            int timeoutMs,
            CloseDeadline closing,
            ConsumerMetrics metrics) {
        this.closing = closing;
        this.metrics = metrics;
        this.topicIds = topicIds;
        this.offsets = offsets;
        this.committer = committer;
        this.timeoutMs = timeoutMs;
    }

    /** Queues a commit for the current member. {@link #runCallbacks} runs its callback. */
    void add(
            Map<TopicPartition, OffsetAndMetadata> positions,
            BiConsumer<Map<TopicPartition, OffsetAndMetadata>, @Nullable RuntimeException> callback) {
        Runnable commit = prepare(positions);
        unfinished.incrementAndGet();
        thread.execute(() -> {
            RuntimeException failure = null;
            try {
                commit.run();
            } catch (RuntimeException e) {
                failure = e;
            }
            RuntimeException outcome = failure;
            unfinished.decrementAndGet();
            callbacks.add(() -> callback.accept(positions, outcome));
        });
    }

    /** Whether an asynchronous commit is queued or in flight. */
    boolean isBusy() {
        return unfinished.get() > 0;
    }

    /** Binds a commit to the current member and topics, which may change before it runs. */
    private Runnable prepare(Map<TopicPartition, OffsetAndMetadata> positions) {
        String memberId = committer.get().memberId();
        Map<String, ByteString> ids = topicIds.apply(positions.keySet());
        return () -> {
            try {
                offsets.commit(positions, ids, () -> sameMember(memberId), closing.limit(timeoutMs));
                metrics.commits.add(positions.isEmpty() ? 0 : 1);
            } catch (RuntimeException e) {
                metrics.failedCommits.increment();
                throw e;
            }
        };
    }

    /** An evicted member must not commit under its new membership, because other members may have read further. */
    private GroupOffsets.Committer sameMember(String memberId) {
        GroupOffsets.Committer now = committer.get();
        return now.memberId().equals(memberId) ? now : new GroupOffsets.Committer(memberId, Integer.MAX_VALUE);
    }

    /** Commits after everything that was added before. */
    void commitNow(Map<TopicPartition, OffsetAndMetadata> positions) {
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        CountDownLatch done = new CountDownLatch(1);
        Runnable commit = prepare(positions);
        thread.execute(() -> {
            try {
                commit.run();
            } catch (RuntimeException e) {
                failure.set(e);
            } finally {
                done.countDown();
            }
        });
        try {
            if (!done.await(closing.limit(Long.MAX_VALUE), TimeUnit.MILLISECONDS)) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                        "the commit did not finish within the close timeout",
                        Outcome.UNKNOWN);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TidemarkException(
                    ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "interrupted while committing offsets", Outcome.UNKNOWN);
        }
        RuntimeException thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Runs the callbacks of completed commits. */
    void runCallbacks() {
        for (Runnable callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
            callback.run();
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(closing.limit(timeoutMs), TimeUnit.MILLISECONDS)) {
                // With no time left, queued commits fail without being sent, and still get their callbacks.
                closing.start(Duration.ZERO);
                List<Runnable> queued = thread.shutdownNow();
                thread.awaitTermination(1, TimeUnit.SECONDS);
                queued.forEach(Runnable::run);
            }
        } catch (InterruptedException interrupted) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        }
        runCallbacks();
    }
}
