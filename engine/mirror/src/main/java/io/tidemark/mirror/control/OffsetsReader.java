// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;

import com.google.protobuf.ByteString;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.BatchReader;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads the partitions of a source's offsets topic that can have a selected group, from their start. After a failure it is replaced.
 * One thread at a time; calls block.
 */
final class OffsetsReader {
    private static final ReadLimits LIMITS = new ReadLimits(50, 1 << 20, 256 << 10);
    private static final Duration POLL = Duration.ofMillis(100);

    private final SourceControl control;
    private final BatchReader reader;
    private final MirrorLink link;
    private final OffsetsAtCut offsets;
    private final Map<Integer, SourceOffsetsPartition> partitions = new TreeMap<>();

    /** {@code offsets} is guarded by its own monitor. */
    OffsetsReader(SourceControl control, MirrorLink link, OffsetsAtCut offsets) {
        this.control = control;
        this.reader = control.transfer().reader(LIMITS);
        this.link = link;
        this.offsets = offsets;
    }

    /** Whether every partition has been read to its end once. */
    boolean isLoaded() {
        return partitions.values().stream().allMatch(SourceOffsetsPartition::isLoaded);
    }

    /**
     * Reads until the offsets in some topics are complete up to a commit time, or for about {@code budgetMs}. The result is valid
     * until the next call.
     *
     * @throws LinkException if reading cannot continue; with the error NOT_AUTHORIZED if the link's user lacks access
     */
    OffsetsProgress readUntil(Set<ByteString> topics, long timeMs, long budgetMs) {
        if (partitions.isEmpty()) {
            discover();
        }
        OffsetsProgress progress = new OffsetsProgress(partitions, topics, timeMs);
        long deadlineMs = MonotonicClock.nowMs() + budgetMs;
        while (!partitions.isEmpty()) {
            reader.poll(POLL).forEach(this::accept);
            if ((isLoaded() && progress.untilMs() >= timeMs) || MonotonicClock.nowMs() >= deadlineMs) {
                break;
            }
        }
        return progress;
    }

    /** A cluster creates the topic when a group first needs it. */
    private void discover() {
        if (!control.admin().security().mayDescribeTopic(OffsetsTopic.NAME)) {
            throw denied();
        }
        Predicate<String> groups = new LinkFilter(link)::selectsGroup;
        for (TopicDescription topic : control.admin().describeTopics(List.of())) {
            if (topic.getName().equals(OffsetsTopic.NAME) && topic.getPartitionsCount() > 0) {
                for (int number : GroupPartitions.of(link.getSpec().getGroupsList(), topic.getPartitionsCount())) {
                    partitions.put(number, new SourceOffsetsPartition(groups, offsets));
                    reader.seek(
                            new ReadPosition(new TransferPartition(topic.getName(), topic.getTopicId(), number), 0));
                }
            }
        }
    }

    private void accept(ReadResult read) {
        if (read.status() == ReadResult.Status.FAILED) {
            throw CallFault.isAccessFailure(read.response().getError()) ? denied() : new LinkException(read.message());
        }
        SourceOffsetsPartition partition =
                Objects.requireNonNull(partitions.get(read.partition().partition()));
        partition.accept(read);
        ReadPosition next = partition.position(read.partition());
        if (read.status() != ReadResult.Status.OK || !next.equals(read.next())) {
            reader.seek(next);
        }
    }

    private static LinkException denied() {
        return new LinkException(
                ERROR_CODE_NOT_AUTHORIZED, "the mirror's user needs Read on the source's topic " + OffsetsTopic.NAME);
    }
}
