// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.transfer.OffsetsLog;
import io.tidemark.client.transfer.follow.OffsetReplay;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordView;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupRecordKey;
import io.tidemark.v1.ShareState;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.ShareStates;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Replays the log of group offsets from a snapshot on, and maps the result to the restored topics. Members and leader epochs are dropped. */
final class GroupReplay implements OffsetReplay.Offsets {
    /** About half a million offsets without metadata. */
    private static final long BYTES_MAX = 64 << 20;

    private static final int ENTRY_BYTES = 128;
    private static final int RANGE_BYTES = 48;

    /** The leader epoch that a group coordinator stores with a mirror's commit. */
    private static final int MIRRORED = -2;

    private final Map<ByteString, TopicPlan> topics = new HashMap<>();
    private final SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> groups = new TreeMap<>();
    private final SortedMap<String, SortedMap<TopicPartition, ShareState>> shareStates = new TreeMap<>();
    private final Map<ByteString, UUID> unrestored = new HashMap<>();
    private final Map<LogRange, OffsetReplay> replays = new HashMap<>();
    private final Set<UUID> otherInputs = new HashSet<>();
    private final String groupPrefix;
    private final boolean hasTransactions;
    private long bytes;
    private long lastMirroredMs;
    private long lastTransactionMs;

    GroupReplay(Catalog catalog, List<TopicPlan> restored, String groupPrefix, boolean hasTransactions) {
        this.hasTransactions = hasTransactions;
        restored.forEach(topic -> topics.put(TopicIds.bytes(topic.sourceId()), topic));
        catalog.topics().forEach(topic -> unrestored.put(TopicIds.bytes(topic.id()), topic.id()));
        unrestored.keySet().removeAll(topics.keySet());
        this.groupPrefix = groupPrefix;
    }

    SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> run(
            BackupContents backup, GroupSnapshot snapshot, List<LogRange> log) {
        if (topics.isEmpty() || log.isEmpty()) {
            return groups;
        }
        Map<Integer, LogRange> ranges = new TreeMap<>();
        log.forEach(range -> ranges.put(range.timelineId(), range));
        for (GroupSnapshot.Part part : snapshot.parts()) {
            LogRange rest = ranges.get(part.timelineId());
            if (rest != null
                    && rest.startOffset() == part.endOffset()
                    && backup.catalog()
                            .timeline(part.timelineId())
                            .filter(part::beginsWith)
                            .isPresent()) {
                replay(part);
            }
        }
        backup.read(
                backup.packs(),
                chunk -> ranges.containsKey(chunk.timelineId())
                        && ranges.get(chunk.timelineId()).overlaps(chunk),
                (chunk, batches) -> replay(Objects.requireNonNull(ranges.get(chunk.timelineId())), batches));
        return groups;
    }

    private void replay(LogRange range, List<ArrivedBatch> batches) {
        OffsetReplay replay = replays.computeIfAbsent(range, unused -> new OffsetReplay(this, range.untilMs()));
        for (ArrivedBatch arrived : batches) {
            ByteBuffer batch = range.select(arrived.batch());
            if (batch != null) {
                BatchRecords.of(batch)
                        .forEach(record -> replay(record, arrived.arrivalMs() <= range.untilMs(), replay));
            }
        }
    }

    /** The offset of a transaction counts from its commit time, whenever it arrives. */
    private void replay(RecordView record, boolean hasArrived, OffsetReplay replay) {
        ByteBuffer keyBytes = record.key();
        if (keyBytes != null) {
            decode(keyBytes, record.value(), record.offset(), (key, value) -> {
                if (hasArrived || (value != null && value.getTransactionCommitMs() > 0)) {
                    replay.add(key, value, false, 0);
                }
            });
        }
    }

    private void replay(GroupSnapshot.Part part) {
        Base64.Decoder base64 = Base64.getDecoder();
        part.offsets()
                .forEach((key, value) -> decode(
                        ByteBuffer.wrap(base64.decode(key)),
                        ByteBuffer.wrap(base64.decode(value)),
                        part.endOffset() - 1,
                        this::put));
    }

    /** Passes on the offsets in restored partitions. */
    private void decode(ByteBuffer keyBytes, @Nullable ByteBuffer value, long offset, OffsetsLog.Listener receiver) {
        try {
            // Other kinds of record yield the default key, which names no topic.
            GroupOffsetKey key = GroupRecordKey.parseFrom(keyBytes).getOffset();
            TopicPlan topic = topics.get(key.getTopicId());
            if (topic != null
                    && key.getPartition() >= 0
                    && key.getPartition() < topic.partitions().size()) {
                receiver.onOffset(key, value == null ? null : GroupOffsetValue.parseFrom(value));
            } else if (value != null
                    && unrestored.containsKey(key.getTopicId())
                    && GroupOffsetValue.parseFrom(value).getTransactionCommitMs() > 0) {
                otherInputs.add(unrestored.get(key.getTopicId()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new BackupException(
                    BackupException.Kind.CORRUPT,
                    "Cannot decode a record at or before offset " + offset + " of " + TopicSettings.GROUP_OFFSETS
                            + ". Pass --skip-groups to restore only the topics.",
                    e);
        }
    }

    /** The topics of the backup that are not restored, and in which a transaction has committed an offset. */
    Set<UUID> otherInputs() {
        return otherInputs;
    }

    /** The states of the replayed share groups, clipped to the restored records. */
    SortedMap<String, SortedMap<TopicPartition, ShareState>> shareStates() {
        return shareStates;
    }

    /** When a mirror last committed one of the replayed offsets; 0 if none did. */
    long lastMirroredMs() {
        return lastMirroredMs;
    }

    /** The latest commit time of a transaction among the replayed offsets; 0 if there is none. */
    long lastTransactionMs() {
        return lastTransactionMs;
    }

    @Override
    public boolean hasTransactions() {
        return hasTransactions;
    }

    @Override
    public boolean has(GroupOffsetKey key) {
        return find(key) != null;
    }

    @Override
    public long get(GroupOffsetKey key) {
        OffsetAndMetadata current = find(key);
        return current == null ? 0 : current.offset();
    }

    private @Nullable OffsetAndMetadata find(GroupOffsetKey key) {
        Map<TopicPartition, OffsetAndMetadata> offsets = groups.get(TopicNames.prefixed(groupPrefix, key.getGroupId()));
        return offsets == null
                ? null
                : offsets.get(new TopicPartition(topicOf(key).destination().name(), key.getPartition()));
    }

    private TopicPlan topicOf(GroupOffsetKey key) {
        return Objects.requireNonNull(topics.get(key.getTopicId()));
    }

    @Override
    public void put(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
        TopicPlan topic = topicOf(key);
        lastTransactionMs =
                Math.max(lastTransactionMs, value == null || value.hasShare() ? 0 : value.getTransactionCommitMs());
        // A topic that an earlier attempt has completed keeps its offsets.
        if (topic.destination().action() == Destination.Action.DONE) {
            return;
        }
        String group = TopicNames.prefixed(groupPrefix, key.getGroupId());
        TopicPartition partition = new TopicPartition(topic.destination().name(), key.getPartition());
        SortedMap<TopicPartition, OffsetAndMetadata> offsets = groups.computeIfAbsent(group, id -> new TreeMap<>());
        OffsetAndMetadata previous = offsets.remove(partition);
        if (previous != null) {
            bytes -= ENTRY_BYTES + previous.metadata().length();
        }
        long endOffset = topic.partitions().get(key.getPartition()).endOffset();
        putShareState(
                group,
                partition,
                value != null && value.hasShare() ? ShareStates.clip(value.getShare(), endOffset) : null);
        // Kafka clients can commit a negative offset, which is no position.
        if (value != null && value.getOffset() >= 0) {
            long offset = Math.min(value.getOffset(), endOffset);
            offsets.put(partition, new OffsetAndMetadata(offset, OptionalInt.empty(), value.getMetadata()));
            bytes += ENTRY_BYTES + value.getMetadata().length();
            if (value.getLeaderEpoch() == MIRRORED) {
                lastMirroredMs = Math.max(lastMirroredMs, value.getCommitTimestampMs());
            }
        } else if (offsets.isEmpty()) {
            groups.remove(group);
        }
        if (bytes + 2L * ENTRY_BYTES * groups.size() > BYTES_MAX) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    List.of(WarningCode.TOO_MANY_GROUP_OFFSETS.of(
                            "The group offsets of these topics exceed the limit of " + (BYTES_MAX >> 20)
                                    + " MiB. Restore fewer topics at a time, or pass --skip-groups.")),
                    null);
        }
    }

    private void putShareState(String group, TopicPartition partition, @Nullable ShareState state) {
        SortedMap<TopicPartition, ShareState> states = shareStates.computeIfAbsent(group, id -> new TreeMap<>());
        ShareState previous = state == null ? states.remove(partition) : states.put(partition, state);
        bytes += bytesOf(state) - bytesOf(previous);
        if (states.isEmpty()) {
            shareStates.remove(group);
        }
    }

    private static long bytesOf(@Nullable ShareState state) {
        return state == null ? 0 : ENTRY_BYTES + (long) RANGE_BYTES * state.getRangesCount();
    }
}
