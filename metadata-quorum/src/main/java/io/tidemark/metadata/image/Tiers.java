// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Which records of each partition are in the object store. */
public final class Tiers {
    /** The topic config that turns tiering on. It has no cluster default. */
    public static final String ENABLE = "remote.storage.enable";

    /** The most leader epochs that a row lists. */
    public static final int EPOCHS_MAX = 128;

    /** The most heartbeats of each kind that the identity lists. */
    public static final int HEARTBEATS_MAX = 8;

    /** A row outlives its topic until its objects are deleted. */
    public static final Table<PartitionKey, TierRecord> TABLE = Table.of("tiers", TierRecord.parser(), Tiers::key);

    /** At most one row, with the key 0. */
    public static final Table<Integer, TierIdentity> IDENTITY =
            Table.of("tier_identity", TierIdentity.parser(), row -> 0);

    private Tiers() {}

    /** The first part of this cluster's object keys; empty until a broker with a store has started. */
    public static String id(ClusterImage image) {
        return identity(image).getTierId();
    }

    public static TierIdentity identity(ClusterImage image) {
        return image.rows(IDENTITY).getOrDefault(0, TierIdentity.getDefaultInstance());
    }

    /** The name of the cluster's newest heartbeat; empty before the first. */
    public static String lastHeartbeat(TierIdentity identity) {
        return identity.getHeartbeatsCount() == 0 ? "" : identity.getHeartbeats(identity.getHeartbeatsCount() - 1);
    }

    /** Whether the store has had a heartbeat that this cluster did not write, so that another may use the same objects. */
    public static boolean isShared(TierIdentity identity) {
        return identity.getForeignHeartbeatsCount() > 0;
    }

    /** The tables for a recovered quorum, which may have lost any commit of a tiered partition, and even the opening of its row. */
    public static Tables recovered(Collection<TopicImage> topics, Tables tables) {
        TableChanges changes = TableChanges.NONE;
        for (TopicImage topic : topics) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                TierRecord row = row(tables.rows(TABLE), new PartitionKey(topic.topicId(), number));
                if (isEnabled(topic) || isLeaving(row)) {
                    changes = changes.put(
                            TABLE, row.toBuilder().setRecovered(true).build());
                }
            }
        }
        return tables.apply(changes);
    }

    public static boolean isEnabled(TopicImage topic) {
        return "true".equals(topic.configs().get(ENABLE));
    }

    /** Whether tiering is off, but the store may still have to serve records that a replica lacks. */
    public static boolean isLeaving(TierRecord row) {
        return row.getLeavingEpoch() > 0;
    }

    /** Whether the topic is tiered, or one of its partitions has not left the tier yet. */
    public static boolean isUsedBy(ClusterImage image, TopicImage topic) {
        return isEnabled(topic)
                || rowsOf(image.rows(TABLE), topic.topicId()).stream().anyMatch(Tiers::isLeaving);
    }

    /** The row as it is while tiering is on. */
    public static TierRecord staying(TierRecord row) {
        return row.toBuilder().clearLeavingEpoch().clearLeavingStartSettled().build();
    }

    /** The row without records. Its new version makes garbage of all objects, and of the uploads in flight. */
    public static TierRecord closed(TierRecord row) {
        return staying(row).toBuilder()
                .setClosed(true)
                .setRecovered(false)
                .setVersion(row.getVersion() + 1)
                .setContent(emptyAt(row.getContent().getEndOffset()))
                .build();
    }

    public static PartitionKey key(TierRecord row) {
        return new PartitionKey(Uuids.of(row.getTopicId()), row.getPartition());
    }

    /** The stored row. A partition without one is like one whose tier is closed. */
    public static TierRecord row(Map<PartitionKey, TierRecord> rows, PartitionKey key) {
        TierRecord row = rows.get(key);
        return row != null
                ? row
                : TierRecord.newBuilder()
                        .setTopicId(Uuids.toBytes(key.topicId()))
                        .setPartition(key.partition())
                        .setClosed(true)
                        .build();
    }

    /** The row of a tiered partition, which is closed until its leader opens it; null if the partition does not use the tier. */
    public static @Nullable TierRecord of(ClusterImage image, PartitionKey key) {
        TopicImage topic = image.topics().get(key.topicId());
        TierRecord stored = image.rows(TABLE).get(key);
        boolean isUsed = topic != null && (isEnabled(topic) || (stored != null && isLeaving(stored)));
        return isUsed ? row(image.rows(TABLE), key) : null;
    }

    /** Whether turning tiering off, and not retention or a trim, may have raised a partition's log start to this offset. */
    public static boolean mayBeDropped(ClusterImage image, PartitionKey key, long startOffset) {
        TierRecord row = image.rows(TABLE).get(key);
        if (row == null || startOffset <= 0) {
            return false;
        }
        // A closed row has its last end at every feature level.
        return startOffset <= row.getDroppedEndOffset()
                || (row.getClosed() && startOffset <= row.getContent().getEndOffset());
    }

    /** The stored rows of a topic, by partition. */
    public static Collection<TierRecord> rowsOf(NavigableMap<PartitionKey, TierRecord> rows, UUID topicId) {
        return rows.subMap(new PartitionKey(topicId, 0), true, new PartitionKey(topicId, Integer.MAX_VALUE), true)
                .values();
    }

    /** A tier without records, in a partition that starts at the offset. */
    public static TierContent emptyAt(long offset) {
        return TierContent.newBuilder()
                .setStartOffset(offset)
                .setEndOffset(offset)
                .build();
    }

    /** Without the records below the offset. */
    public static TierContent from(TierContent content, long startOffset) {
        if (startOffset >= content.getEndOffset()) {
            return emptyAt(startOffset);
        }
        return content.toBuilder()
                .setStartOffset(Math.max(content.getStartOffset(), startOffset))
                .build();
    }

    /** Without the records from the offset on. */
    public static TierContent below(TierContent content, long endOffset) {
        if (endOffset >= content.getEndOffset()) {
            return content;
        }
        if (endOffset <= content.getStartOffset()) {
            return emptyAt(endOffset);
        }
        TierContent.Builder cut = content.toBuilder()
                .setEndOffset(endOffset)
                .setCompactedEndOffset(Math.min(content.getCompactedEndOffset(), endOffset))
                .clearEpochs()
                .clearEpochOffsets();
        for (int i = 0; i < content.getEpochsCount() && content.getEpochOffsets(i) < endOffset; i++) {
            cut.addEpochs(content.getEpochs(i)).addEpochOffsets(content.getEpochOffsets(i));
        }
        return cut.build();
    }

    /** The leader epoch of the last record; -1 if it is unknown. */
    public static int lastEpoch(TierContent content) {
        return content.getEpochsCount() == 0 ? -1 : content.getEpochs(content.getEpochsCount() - 1);
    }
}
