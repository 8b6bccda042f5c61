// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.OffsetsLog;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.client.transfer.follow.Copy;
import io.tidemark.client.transfer.follow.SourceEvent;
import io.tidemark.client.transfer.follow.SourceFollower;
import io.tidemark.client.transfer.follow.SourceResponse;
import io.tidemark.client.transfer.follow.Tombstones;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPendingOffset;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a link has read of one partition of its source's offsets topic. Its size is bounded by the source's budget for groups.
 * Topics are given by their ids in the source. Not thread-safe.
 */
final class SourceOffsetsPartition {
    private final Predicate<String> groups;
    private final OffsetsAtCut offsets;
    private final OffsetsLog log = new OffsetsLog(Map.of());
    private final Map<GroupProducerKey, Pending> pending = new HashMap<>();

    /** The topics in which a selected group has had an offset. */
    private final Set<ByteString> consumed = new HashSet<>();

    /** Reading from the start again is harmless, so a contradiction is believed at once. */
    private final SourceFollower follower = SourceFollower.waiting(0);

    private long endOffset;
    private int lastEpoch = ReadPosition.NO_EPOCH;
    private long lowestCompactedEndOffset = Long.MAX_VALUE;
    private long completeUntilMs;
    private long cleanedEndOffset;
    private boolean loaded;

    /** The offsets that an open transaction has sent to a selected group. */
    record Pending(String groupId, String transactionalId, long sinceMs, Set<ByteString> topics) {
        /** It commits after this time. */
        long decidedUntilMs() {
            return sinceMs - 1 - CommitTimes.CLOCK_ERROR_MS;
        }
    }

    /** {@code offsets} is guarded by its own monitor. */
    SourceOffsetsPartition(Predicate<String> groups, OffsetsAtCut offsets) {
        this.groups = groups;
        this.offsets = offsets;
    }

    /** Where to read next. */
    ReadPosition position(TransferPartition partition) {
        SourceFollower.Position next = follower.position(endOffset, lastEpoch);
        return new ReadPosition(partition, next.offset(), next.lastEpoch());
    }

    /**
     * Takes the result of reading at {@link #position}.
     *
     * @throws LinkException if the offsets have to be read from their start again
     */
    void accept(ReadResult read) {
        SourceResponse response = SourceResponse.of(read);
        Tombstones tombstones = new Tombstones(lowestCompactedEndOffset, !loaded);
        Copy copy = new Copy(0, endOffset, endOffset, lastEpoch, completeUntilMs, true, tombstones);
        SourceEvent event = follower.classify(response, copy, 0).event();
        switch (event) {
            case RECORDS -> onRecords(read, (SourceResponse.Records) response);
            case CHECKING, WAITING, SHORTER, VERIFIED, STALE_LEADER, UNAVAILABLE -> {}
            case TRIMMED -> {
                Links.require(endOffset == 0, "the source has deleted group offsets that were not read");
                endOffset = read.logStartOffset();
            }
            case TOMBSTONES_EXPIRED,
                    TRUNCATED,
                    ROLLED_BACK,
                    START_RECEDED,
                    TOPIC_GONE,
                    EVIDENCE_COMPACTED,
                    EVIDENCE_DELETED ->
                throw new LinkException("the source's group offsets may differ from those that were read: " + event);
        }
    }

    private void onRecords(ReadResult read, SourceResponse.Records records) {
        cleanedEndOffset = Math.max(cleanedEndOffset, read.cleanedEndOffset());
        Iterator<Long> arrivalsMs = read.batches().arrivalTimesMs().iterator();
        synchronized (offsets) {
            for (ByteBuffer batch : records.batches()) {
                long arrivalMs = arrivalsMs.next();
                log.read(batch, arrivalMs, new Records(arrivalMs, RecordBatch.baseOffset(batch) < cleanedEndOffset));
            }
        }
        if (!records.batches().isEmpty()) {
            lowestCompactedEndOffset = Math.min(lowestCompactedEndOffset, read.compactedEndOffset());
        }
        // Without a clock, only leader epochs show that the source has lost replacements.
        follower.onCopied(records, records.batches().size(), endOffset, Long.MAX_VALUE);
        endOffset = read.next().offset();
        lastEpoch = read.next().lastEpoch();
        completeUntilMs = Math.max(completeUntilMs, read.completeUntilMs());
        loaded |= endOffset >= read.highWatermark()
                && read.completeUntilMs() >= read.session().brokerStartedMs();
    }

    /** Whether it has been read to its end once. */
    boolean isLoaded() {
        return loaded;
    }

    /** Every transaction that committed by this time is known, or is {@link #pending}; 0 while loading. */
    long readUntilMs() {
        return loaded ? completeUntilMs - CommitTimes.CLOCK_ERROR_MS : 0;
    }

    /** The open transactions with an offset in one of the topics. */
    Stream<Pending> pending(Set<ByteString> topics) {
        return pending.values().stream().filter(open -> !Collections.disjoint(topics, open.topics()));
    }

    /** Whether it is known to have had no selected group with an offset in one of the topics. */
    boolean isUnused(Set<ByteString> topics) {
        return loaded
                && Collections.disjoint(topics, consumed)
                && pending(topics).findAny().isEmpty();
    }

    /** The records of one batch. */
    private final class Records implements OffsetsLog.Listener {
        private final long arrivalMs;
        private final boolean afterCompaction;

        Records(long arrivalMs, boolean afterCompaction) {
            this.arrivalMs = arrivalMs;
            this.afterCompaction = afterCompaction;
        }

        @Override
        public void onOffset(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
            if (groups.test(key.getGroupId())) {
                consumed.add(key.getTopicId());
                boolean mayHideTransaction = afterCompaction || log.hasPending(key.getGroupId());
                offsets.add(key, value, afterCompaction, mayHideTransaction ? arrivalMs : 0);
            }
        }

        @Override
        public boolean onPending(GroupProducerKey key, @Nullable GroupPendingValue value) {
            if (value == null || !groups.test(key.getGroupId())) {
                pending.remove(key);
                return false;
            }
            Set<ByteString> topics = value.getOffsetsList().stream()
                    .map(GroupPendingOffset::getTopicId)
                    .collect(Collectors.toSet());
            long sinceMs = Math.min(arrivalMs, value.getSinceMs());
            pending.put(key, new Pending(key.getGroupId(), value.getTransactionalId(), sinceMs, topics));
            return true;
        }
    }
}
