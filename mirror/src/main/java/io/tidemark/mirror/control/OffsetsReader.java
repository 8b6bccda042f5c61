// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;

import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.BatchReader;
import io.tidemark.client.transfer.OffsetsLog;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.runtime.OffsetsTopic;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.TopicDescription;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Reads a source's offsets topic from its start. After a failure it is replaced. One thread at a time; calls block. */
final class OffsetsReader {
    private static final ReadLimits LIMITS = new ReadLimits(50, 1 << 20, 256 << 10);
    private static final Duration POLL = Duration.ofMillis(100);

    private final SourceControl control;
    private final BatchReader reader;
    private final Predicate<String> groups;
    private final OffsetsAtCut offsets;
    private final Map<TransferPartition, Partition> partitions = new HashMap<>();

    private static final class Partition {
        final OffsetsLog log = new OffsetsLog(Map.of());
        long completeUntilMs;
        long cleanedEndOffset;
        boolean loaded;
    }

    /** {@code offsets} is guarded by its own monitor. */
    OffsetsReader(SourceControl control, Predicate<String> groups, OffsetsAtCut offsets) {
        this.control = control;
        this.reader = control.transfer().reader(LIMITS);
        this.groups = groups;
        this.offsets = offsets;
    }

    /** Whether every partition has been read to its end once. */
    boolean isLoaded() {
        return partitions.values().stream().allMatch(partition -> partition.loaded);
    }

    /**
     * Reads until the offsets are complete up to a commit time, or for about {@code budgetMs}. Returns how far they
     * are.
     *
     * @throws LinkException if reading cannot continue; with the error NOT_AUTHORIZED if the link's user lacks access
     */
    long readUntil(long timeMs, long budgetMs) {
        if (partitions.isEmpty()) {
            discover();
        }
        long deadlineMs = MonotonicClock.nowMs() + budgetMs;
        while (!partitions.isEmpty()) {
            reader.poll(POLL).forEach(this::accept);
            if ((isLoaded() && completeUntilMs() >= timeMs) || MonotonicClock.nowMs() >= deadlineMs) {
                break;
            }
        }
        return isLoaded() ? completeUntilMs() : 0;
    }

    /** A cluster creates the topic when a group first needs it. */
    private void discover() {
        if (!control.admin().security().mayDescribeTopic(OffsetsTopic.NAME)) {
            throw denied();
        }
        for (TopicDescription topic : control.admin().describeTopics(List.of())) {
            for (int number = 0;
                    topic.getName().equals(OffsetsTopic.NAME) && number < topic.getPartitionsCount();
                    number++) {
                TransferPartition partition = new TransferPartition(topic.getName(), topic.getTopicId(), number);
                partitions.put(partition, new Partition());
                reader.seek(new ReadPosition(partition, 0));
            }
        }
    }

    private void accept(ReadResult read) {
        Partition partition = Objects.requireNonNull(partitions.get(read.partition()));
        if (read.status() == ReadResult.Status.RETRY) {
            return;
        } else if (read.status() == ReadResult.Status.OUT_OF_RANGE
                && read.from().offset() == 0) {
            reader.seek(new ReadPosition(read.partition(), read.logStartOffset()));
            return;
        } else if (read.status() != ReadResult.Status.OK) {
            throw CallFault.isAccessFailure(read.response().getError()) ? denied() : new LinkException(read.message());
        }
        // Leader epochs do not reveal a start from older data.
        Links.require(
                !partition.loaded
                        || read.session().brokerStartedMs() <= partition.completeUntilMs
                        || partition.completeUntilMs == 0,
                "a source broker has restarted");
        partition.cleanedEndOffset = Math.max(partition.cleanedEndOffset, read.cleanedEndOffset());
        Iterator<Long> arrivalsMs = read.batches().arrivalTimesMs().iterator();
        synchronized (offsets) {
            for (ByteBuffer batch : read.batches().split()) {
                boolean afterCompaction = RecordBatch.baseOffset(batch) < partition.cleanedEndOffset;
                Links.require(
                        !partition.loaded || !CompactedBatches.hasExpiredTombstones(batch),
                        "tombstones have expired unread");
                long arrivalMs = arrivalsMs.next();
                partition.log.read(batch, arrivalMs, (key, value) -> {
                    if (groups.test(key.getGroupId())) {
                        boolean mayHideTransaction = afterCompaction || partition.log.hasPending(key.getGroupId());
                        offsets.add(key, value, afterCompaction, mayHideTransaction ? arrivalMs : 0);
                    }
                });
            }
        }
        partition.completeUntilMs = Math.max(partition.completeUntilMs, read.completeUntilMs());
        partition.loaded |= read.next().offset() >= read.highWatermark()
                && read.completeUntilMs() >= read.session().brokerStartedMs();
    }

    private long completeUntilMs() {
        return partitions.values().stream()
                .mapToLong(partition -> Math.min(
                        partition.completeUntilMs - CommitTimes.CLOCK_ERROR_MS, partition.log.decidedUntilMs()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static LinkException denied() {
        return new LinkException(
                ERROR_CODE_NOT_AUTHORIZED, "the mirror's user needs Read on the source's topic " + OffsetsTopic.NAME);
    }
}
