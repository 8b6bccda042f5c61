// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.record.BatchRecords;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupRecordKey;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds in a backup the groups that had offsets in the restored topics when it ended, or when those topics were deleted. */
final class LaterCommits {
    private static final int OFFSETS_MAX = 500_000;

    private final Catalog catalog;
    private final Map<ByteString, TopicPlan> topics = new HashMap<>();
    private final Set<ByteString> deleted = new HashSet<>();

    /** For each offset, whether it is a share group's. */
    private final Map<GroupOffsetKey, Boolean> offsets = new HashMap<>();

    /** The offsets of a deleted topic go with it, so the replay must begin before that. */
    private long snapshotMs = Long.MAX_VALUE;

    LaterCommits(Catalog catalog, List<TopicPlan> restored) {
        this.catalog = catalog;
        Map<String, TopicHistory> latest = catalog.topicsAt(catalog.listedMs());
        for (TopicPlan topic : restored) {
            TopicHistory successor = latest.get(topic.sourceName());
            if (successor != null) {
                topics.putIfAbsent(TopicIds.bytes(successor.id()), topic);
            }
            topics.put(TopicIds.bytes(topic.sourceId()), topic);
            TopicHistory source = catalog.topic(topic.sourceId()).orElseThrow();
            if (source.latest().deleted()) {
                deleted.add(TopicIds.bytes(source.id()));
                snapshotMs =
                        Math.min(snapshotMs, catalog.lastRestorableMs(source).orElse(0));
            }
        }
    }

    /** Passes each group with a restored topic and one of its partitions. It reads nothing unless the log goes beyond the time. */
    void forEach(BackupContents backup, long timeMs, MissingOffsets.Readers readers) {
        TopicHistory log = catalog.topicsAt(catalog.listedMs()).get(TopicSettings.GROUP_OFFSETS);
        Set<Integer> timelines = (log == null ? List.<Timeline>of() : catalog.timelinesAt(log, catalog.listedMs()))
                .stream()
                        .filter(timeline -> Optional.ofNullable(
                                        timeline.resume().lastBatch())
                                .map(last -> last.arrivalMs() < 0 || last.arrivalMs() > timeMs)
                                .orElse(timeline.startOffset() < timeline.endOffset()))
                        .map(Timeline::id)
                        .collect(Collectors.toSet());
        if (timelines.isEmpty()) {
            return;
        }
        replay(backup, timelines);
        offsets.forEach((key, isShare) -> readers.add(
                key.getGroupId(), Objects.requireNonNull(topics.get(key.getTopicId())), key.getPartition(), isShare));
    }

    private void replay(BackupContents backup, Set<Integer> timelines) {
        GroupSnapshot snapshot = backup.groupsAt(snapshotMs);
        BackupContents log = backup.select(timelines, Long.MAX_VALUE, Long.MAX_VALUE, snapshot);
        Map<Integer, Long> starts = log.logStartsAt(Long.MAX_VALUE);
        Base64.Decoder base64 = Base64.getDecoder();
        snapshot.parts().stream()
                .filter(part -> starts.getOrDefault(part.timelineId(), -1L) == part.endOffset())
                .forEach(part -> part.offsets()
                        .forEach((key, value) ->
                                put(ByteBuffer.wrap(base64.decode(key)), ByteBuffer.wrap(base64.decode(value)))));
        log.read(
                log.packs(),
                chunk -> chunk.endOffset() > starts.getOrDefault(chunk.timelineId(), Long.MAX_VALUE),
                (chunk, batches) -> batches.forEach(arrived ->
                        BatchRecords.of(arrived.batch()).forEach(record -> put(record.key(), record.value()))));
    }

    private void put(@Nullable ByteBuffer keyBytes, @Nullable ByteBuffer value) {
        GroupOffsetKey key;
        GroupOffsetValue committed;
        try {
            // Other kinds of record yield the default key, which names no topic.
            key = keyBytes == null
                    ? GroupOffsetKey.getDefaultInstance()
                    : GroupRecordKey.parseFrom(keyBytes).getOffset();
            committed =
                    value != null && topics.containsKey(key.getTopicId()) ? GroupOffsetValue.parseFrom(value) : null;
        } catch (InvalidProtocolBufferException e) {
            throw new BackupException(
                    BackupException.Kind.CORRUPT, "Cannot decode a record of " + TopicSettings.GROUP_OFFSETS + ".", e);
        }
        // Kafka clients can commit a negative offset, which is no position.
        if (committed != null && committed.getOffset() >= 0) {
            offsets.put(key, committed.hasShare());
        } else if (!deleted.contains(key.getTopicId())) {
            offsets.remove(key);
        }
        if (offsets.size() > OFFSETS_MAX) {
            throw new BackupException(BackupException.Kind.REFUSED, "They have more than " + OFFSETS_MAX + " offsets.");
        }
    }
}
