// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.ShareState;
import io.tidemark.wire.ShareStates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which of a source group's offsets to commit in the target. Immutable. */
public final class GroupSync {
    private final Map<String, TopicImage> bySourceName = new HashMap<>();
    private final Map<PartitionKey, Long> highWatermarks = new HashMap<>();
    private final long refreshBeforeMs;
    private final boolean isAfterCut;

    /**
     * The result for one group.
     *
     * @param usedLocally whether offsets were skipped because the group has members or its own commits in the target
     */
    public record Commits(List<OffsetToCommit> offsets, boolean usedLocally) {
        /** Whether a commit changes a position of the group, rather than setting its first or renewing it. */
        public boolean moves(DescribeGroupResponse local) {
            Map<PartitionKey, CommittedOffset> positions = byPartition(local);
            return offsets.stream().anyMatch(each -> {
                CommittedOffset present =
                        positions.get(new PartitionKey(Uuids.of(each.getTopicId()), each.getPartition()));
                return present != null
                        && (each.getOffset() != present.getOffset()
                                || !each.getShare().equals(present.getShare()));
            });
        }
    }

    /**
     * Prepares the decisions of one synchronization.
     *
     * @param refreshBeforeMs offsets committed before this time are committed again, so that they do not expire
     * @param isAfterCut whether the link results from a failback after a failover that may have dropped transactions
     */
    public GroupSync(
            List<TopicSync.Pair> topics,
            List<MirrorPartitionStatus> partitions,
            long refreshBeforeMs,
            boolean isAfterCut) {
        this.isAfterCut = isAfterCut;
        this.refreshBeforeMs = refreshBeforeMs;
        topics.forEach(pair -> bySourceName.put(pair.source().name(), pair.local()));
        for (MirrorPartitionStatus partition : partitions) {
            TopicImage topic = bySourceName.get(partition.getSourceTopic());
            // In any other state the source may have been truncated, and its offsets may refer to other records.
            if (topic != null
                    && partition.getState() == MIRROR_PARTITION_STATE_COPYING
                    && partition.getEndOffset() >= 0) {
                highWatermarks.put(
                        new PartitionKey(topic.topicId(), partition.getPartition()), partition.getEndOffset());
            }
        }
    }

    /** The offset to commit. A group that is ahead of its data would skip records written after a failover. */
    public static long clamp(long sourceOffset, long localHighWatermark) {
        return Math.min(sourceOffset, localHighWatermark);
    }

    /** Whether any of the offsets belongs to a mirrored topic. */
    public boolean concerns(List<SourceOffset> offsets) {
        return offsets.stream().anyMatch(offset -> bySourceName.containsKey(offset.topic()));
    }

    /** Compares a group's offsets in the source with its local state. The group coordinator checks again atomically. */
    public Commits decide(List<SourceOffset> offsets, DescribeGroupResponse local) {
        if (local.getMembersCount() > 0) {
            return new Commits(List.of(), true);
        }
        Map<PartitionKey, CommittedOffset> committed = byPartition(local);
        List<OffsetToCommit> commits = new ArrayList<>();
        boolean usedLocally = false;
        for (SourceOffset source : offsets) {
            TopicImage topic = bySourceName.get(source.topic());
            if (topic == null || source.offset() < 0) {
                continue;
            }
            PartitionKey key = new PartitionKey(topic.topicId(), source.partition());
            Long end = highWatermarks.get(key);
            CommittedOffset present = committed.get(key);
            long fork = topic.forkOffset(source.partition());
            boolean yieldsToLocal = source.mirrored() && !mayBeOfDroppedTransaction(topic, present);
            OffsetToCommit.Builder wanted = end == null ? null : capped(key, source, end);
            if (present != null && !present.getMirrored() && present.getOffset() > fork) {
                usedLocally = true;
            } else if (wanted != null && isOutdated(present, wanted, yieldsToLocal)) {
                commits.add(wanted.setMirrorReplacesUpTo(yieldsToLocal ? Math.min(fork, wanted.getOffset()) : fork)
                        .build());
            } else if (present != null && present.getMirrored() && present.getCommitTimestampMs() < refreshBeforeMs) {
                // The partition is not copying, but a failover still needs the last mirrored offset.
                commits.add(renewal(present));
            }
        }
        return new Commits(commits, usedLocally);
    }

    private static Map<PartitionKey, CommittedOffset> byPartition(DescribeGroupResponse group) {
        Map<PartitionKey, CommittedOffset> committed = new HashMap<>();
        group.getOffsetsList()
                .forEach(each ->
                        committed.put(new PartitionKey(Uuids.of(each.getTopicId()), each.getPartition()), each));
        return committed;
    }

    /** The source's position without what it says about records that this cluster lacks. */
    private static OffsetToCommit.Builder capped(PartitionKey key, SourceOffset source, long end) {
        OffsetToCommit.Builder commit = OffsetToCommit.newBuilder()
                .setTopicId(Uuids.toBytes(key.topicId()))
                .setPartition(key.partition())
                .setOffset(clamp(source.offset(), end))
                .setMetadata(source.metadata());
        ShareState share = source.share();
        return share == null ? commit : commit.setShare(ShareStates.clip(share, end));
    }

    private static OffsetToCommit renewal(CommittedOffset present) {
        OffsetToCommit.Builder commit = OffsetToCommit.newBuilder()
                .setTopicId(present.getTopicId())
                .setPartition(present.getPartition())
                .setOffset(present.getOffset())
                .setMetadata(present.getMetadata())
                .setMirrorReplacesUpTo(-1);
        return (present.hasShare() ? commit.setShare(present.getShare()) : commit).build();
    }

    /** The commits that carry the source's position. The others renew a local one, which may be older than a cut's. */
    public List<OffsetToCommit> fromSource(List<OffsetToCommit> commits) {
        return commits.stream()
                .filter(each ->
                        highWatermarks.containsKey(new PartitionKey(Uuids.of(each.getTopicId()), each.getPartition())))
                .toList();
    }

    /** A commit from before a failback would skip the input of the transactions whose output the failover dropped. */
    private boolean mayBeOfDroppedTransaction(TopicImage topic, @Nullable CommittedOffset local) {
        return isAfterCut
                && local != null
                && local.getPartition() < topic.status().getTruncationsCount()
                && local.getCommitTimestampMs()
                        <= topic.status().getTruncations(local.getPartition()).getTimeMs();
    }

    private boolean isOutdated(
            @Nullable CommittedOffset present, OffsetToCommit.Builder wanted, boolean yieldsToLocal) {
        if (present == null) {
            return true;
        }
        if (!present.getMirrored()) {
            // Committed while this cluster was the source, so it is newer only than a copy that no client has moved.
            return !yieldsToLocal
                    || wanted.getOffset() > present.getOffset()
                    || (wanted.getOffset() == present.getOffset()
                            && present.getShare().getRangesCount() == 0);
        }
        return wanted.getOffset() != present.getOffset()
                || wanted.hasShare() != present.hasShare()
                || !wanted.getShare().equals(present.getShare())
                || !wanted.getMetadata().equals(present.getMetadata())
                || present.getCommitTimestampMs() < refreshBeforeMs;
    }
}
