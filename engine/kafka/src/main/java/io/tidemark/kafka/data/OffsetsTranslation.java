// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.group.ClassicRecord;
import io.tidemark.engine.group.ClassicState;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupRecordCodec;
import io.tidemark.engine.group.Groups;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.Batches;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * Translates one read of a partition of {@code __consumer_offsets} to Kafka's format. A record keeps its offset and timestamp, and
 * one without a counterpart leaves a gap, as after compaction. Pure.
 *
 * <p>Kafka stores a classic group in one record, and Tidemark in one for each part that changes. The record that completes a
 * change therefore becomes the coordinator's current state of the group, unless the group has evidently changed again.
 */
final class OffsetsTranslation {
    /** Four times what Kafka can store by default. A larger group gets no record, so that no reader is stuck at it. */
    static final int GROUP_MAX_BYTES = 4 << 20;

    private static final int RECORD_OVERHEAD_MAX_BYTES = 32;

    private final List<ByteBuffer> batches;
    private final long fetchOffset;

    /** By group: the offset of the last record that completes a change. */
    private final Map<String, Long> completions = new HashMap<>();

    /**
     * What a translation depends on.
     *
     * @param topicNames returns null for a deleted topic, whose name a new topic may have
     * @param groups the state after {@link #groupsNeededThrough}; if null, the translation ends where it needs that state
     * @param reserve given the most bytes that the next record adds, whether there is room for it
     */
    record Inputs(
            Function<UUID, @Nullable String> topicNames,
            @Nullable Groups groups,
            LongPredicate reserve) {}

    /** Verifies the checksums, since the translation gets new ones. Throws a runtime exception if the batches are corrupt. */
    OffsetsTranslation(ByteString stored, long fetchOffset) {
        this.batches = Batches.split(stored.asReadOnlyByteBuffer());
        this.fetchOffset = fetchOffset;
        for (ByteBuffer batch : batches) {
            Crc.requireMatch(batch);
            GroupRecord previous = null;
            for (RecordView view : records(batch)) {
                GroupRecord record = decode(view);
                if (record != null && view.offset() >= fetchOffset && completesChange(previous, record)) {
                    completions.put(record.groupId(), view.offset());
                }
                previous = record;
            }
        }
    }

    /** A static member replaces its predecessor without a new state, by a member record that its assignment follows. */
    private static boolean completesChange(@Nullable GroupRecord previous, GroupRecord record) {
        if (record instanceof ClassicRecord.State state) {
            return isSettled(state.value());
        }
        return record instanceof ClassicRecord.Assignment assignment
                && previous instanceof ClassicRecord.Joined joined
                && joined.value() != null
                && joined.groupId().equals(assignment.groupId())
                && joined.memberId().equals(assignment.memberId());
    }

    private static boolean isSettled(@Nullable ClassicState state) {
        return state != null
                && (state.phase() == ClassicState.Phase.STABLE || state.phase() == ClassicState.Phase.EMPTY);
    }

    /** The offset below which the coordinator must have applied the log; 0 if its state is not needed. */
    long groupsNeededThrough() {
        return completions.values().stream()
                .mapToLong(offset -> offset + 1)
                .max()
                .orElse(0);
    }

    /** Batches with checksums. If offsets without a record are left at the end, a batch without records spans them. */
    ByteString translate(Inputs inputs) {
        Output out = new Output(inputs);
        for (ByteBuffer batch : batches) {
            out.enter(RecordBatch.leaderEpoch(batch));
            for (RecordView view : records(batch)) {
                if (view.offset() >= fetchOffset && !out.add(view)) {
                    return out.finish(view.offset());
                }
            }
        }
        return out.finish(batches.isEmpty() ? fetchOffset : RecordBatch.endOffset(batches.get(batches.size() - 1)));
    }

    private static Iterable<RecordView> records(ByteBuffer batch) {
        return RecordBatch.isControl(batch) || RecordBatch.count(batch) == 0 ? List.of() : BatchRecords.of(batch);
    }

    private static @Nullable GroupRecord decode(RecordView view) {
        byte[] key = view.keyCopy();
        return key == null ? null : GroupRecordCodec.decode(key, view.valueCopy());
    }

    private record Translated(long offset, SimpleRecord record) {}

    /** Collects one batch for each leader epoch. */
    private final class Output {
        private final Inputs inputs;
        private final List<ByteString> built = new ArrayList<>();
        private final List<Translated> open = new ArrayList<>();
        private int openBytes;
        private int leaderEpoch;
        private long nextOffset = fetchOffset;

        Output(Inputs inputs) {
            this.inputs = inputs;
        }

        void enter(int epoch) {
            if (epoch != leaderEpoch) {
                closeBatch();
                leaderEpoch = epoch;
            }
        }

        /** Returns false if the translation has to end before this record. */
        boolean add(RecordView view) {
            if (!open.isEmpty() && view.offset() - open.get(0).offset() >= Integer.MAX_VALUE) {
                closeBatch();
            }
            GroupRecord record = decode(view);
            if (record instanceof GroupRecord.Offset commit) {
                return addOffset(view, commit);
            } else if (record instanceof ClassicRecord.State state && state.value() == null) {
                return addRecord(view, KafkaGroupRecords.groupKey(state.groupId()), null);
            } else if (record instanceof ClassicRecord change
                    && completions.getOrDefault(change.groupId(), -1L) == view.offset()) {
                Groups groups = inputs.groups();
                if (groups == null) {
                    return false;
                }
                Group group = groups.byId().get(change.groupId());
                return group == null || addGroup(view, change, group);
            }
            return true;
        }

        private boolean addOffset(RecordView view, GroupRecord.Offset commit) {
            String topic = inputs.topicNames().apply(commit.key().topicId());
            CommittedOffset value = commit.value();
            // Kafka keeps the state of share groups elsewhere.
            if (topic == null || (value != null && value.share() != null)) {
                return true;
            }
            return addRecord(
                    view,
                    KafkaGroupRecords.offsetKey(
                            commit.groupId(), topic, commit.key().partition()),
                    value == null ? null : KafkaGroupRecords.offsetValue(value));
        }

        private boolean addGroup(RecordView view, ClassicRecord change, Group group) {
            ClassicState now = group.classic().state();
            boolean isCurrent = change instanceof ClassicRecord.Assignment replacement
                    ? isSettled(now) && group.classic().members().containsKey(replacement.memberId())
                    : change.equals(new ClassicRecord.State(change.groupId(), now));
            long valueBytes = isCurrent ? KafkaGroupRecords.groupValueMaxBytes(group) : 0;
            if (!isCurrent || valueBytes > GROUP_MAX_BYTES) {
                return true;
            }
            ByteBuffer key = KafkaGroupRecords.groupKey(change.groupId());
            if (!reserve(key.capacity() + (int) valueBytes)) {
                return false;
            }
            append(view, key, KafkaGroupRecords.groupValue(group, view.timestampMs()));
            return true;
        }

        private boolean addRecord(RecordView view, ByteBuffer key, @Nullable ByteBuffer value) {
            boolean fits = reserve(key.capacity() + (value == null ? 0 : value.capacity()));
            if (fits) {
                append(view, key, value);
            }
            return fits;
        }

        private boolean reserve(int fieldBytes) {
            int bytes = fieldBytes + RECORD_OVERHEAD_MAX_BYTES + (open.isEmpty() ? RecordBatch.HEADER_BYTES : 0);
            boolean fits = inputs.reserve().test(bytes);
            openBytes += fits ? bytes : 0;
            return fits;
        }

        private void append(RecordView view, ByteBuffer key, @Nullable ByteBuffer value) {
            open.add(new Translated(view.offset(), new SimpleRecord(view.timestampMs(), key, value)));
            nextOffset = view.offset() + 1;
        }

        private void closeBatch() {
            if (open.isEmpty()) {
                return;
            }
            try (MemoryRecordsBuilder batch = MemoryRecords.builder(
                    ByteBuffer.allocate(openBytes),
                    RecordBatch.MAGIC,
                    Compression.NONE,
                    TimestampType.CREATE_TIME,
                    open.get(0).offset(),
                    /* logAppendTime= */ -1,
                    leaderEpoch)) {
                open.forEach(each -> batch.appendWithOffset(each.offset(), each.record()));
                built.add(UnsafeByteOperations.unsafeWrap(batch.build().buffer()));
            }
            open.clear();
            openBytes = 0;
        }

        ByteString finish(long endOffset) {
            closeBatch();
            if (nextOffset < endOffset) {
                long baseOffset = Math.max(nextOffset, endOffset - Integer.MAX_VALUE);
                built.add(UnsafeByteOperations.unsafeWrap(BatchSubset.placeholder(baseOffset, endOffset, leaderEpoch)));
            }
            return ByteString.copyFrom(built);
        }
    }
}
