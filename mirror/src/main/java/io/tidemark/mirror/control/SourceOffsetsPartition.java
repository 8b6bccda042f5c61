// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.OffsetsLog;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.CompactedBatches;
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

    /** Takes the next successful read. */
    void accept(ReadResult read) {
        // Leader epochs do not reveal a start from older data.
        Links.require(
                !loaded || read.session().brokerStartedMs() <= completeUntilMs || completeUntilMs == 0,
                "a source broker has restarted");
        cleanedEndOffset = Math.max(cleanedEndOffset, read.cleanedEndOffset());
        Iterator<Long> arrivalsMs = read.batches().arrivalTimesMs().iterator();
        synchronized (offsets) {
            for (ByteBuffer batch : read.batches().split()) {
                Links.require(
                        !loaded || !CompactedBatches.hasExpiredTombstones(batch), "tombstones have expired unread");
                long arrivalMs = arrivalsMs.next();
                log.read(batch, arrivalMs, new Records(arrivalMs, RecordBatch.baseOffset(batch) < cleanedEndOffset));
            }
        }
        completeUntilMs = Math.max(completeUntilMs, read.completeUntilMs());
        loaded |= read.next().offset() >= read.highWatermark()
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
