// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;

import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorVoid;
import io.tidemark.v1.MirrorVoids;
import io.tidemark.wire.TopicStates;
import java.util.List;

/**
 * The metadata that keeps transactions whole across a failover. Partitions are copied independently, so a link stores a
 * <b>cut</b>: a commit time up to which it has copied every transaction. Later ones are withheld, and a failover voids them.
 */
public final class MirrorCuts {
    /** Cuts by link name. */
    public static final Table<String, MirrorCut> TABLE =
            Table.of("mirror_cuts", MirrorCut.parser(), MirrorCut::getName);

    /** What failovers have voided. A row stays as long as its topic. */
    public static final Table<PartitionKey, MirrorVoids> VOIDS = Table.of(
                    "mirror_voids",
                    MirrorVoids.parser(),
                    row -> new PartitionKey(Uuids.of(row.getTopicId()), row.getPartition()))
            .ownedByTopic(row -> Uuids.of(row.getTopicId()));

    private MirrorCuts() {}

    /** A link's cut; its time is 0 before the first. */
    public static MirrorCut of(ClusterImage image, String linkName) {
        return image.rows(TABLE).getOrDefault(linkName, MirrorCut.getDefaultInstance());
    }

    /** Whether a link has met transactions, so that it needs a cut. */
    public static boolean isNeeded(ClusterImage image, String linkName) {
        String owner = MirrorLinks.owner(linkName);
        return image.rows(TABLE).containsKey(linkName)
                || image.rows(MirrorLinks.PARTITIONS).entrySet().stream()
                        .filter(row -> row.getValue().hasCutFromOffset())
                        .map(row -> image.topics().get(row.getKey().topicId()))
                        .anyMatch(topic -> topic != null
                                && topic.state() == TOPIC_STATE_MIRROR
                                && topic.status().getOwner().equals(owner));
    }

    /** What readers may see of a partition. */
    public static Visibility visibility(ClusterImage image, PartitionKey key) {
        MirrorVoids voided = image.rows(VOIDS).get(key);
        List<MirrorVoid> voids = voided == null ? List.of() : voided.getVoidsList();
        MirrorPartitionRecord copier = image.rows(MirrorLinks.PARTITIONS).get(key);
        TopicImage topic = copier == null || !copier.hasCutFromOffset()
                ? null
                : image.topics().get(key.topicId());
        if (copier == null || topic == null || !isMirrored(topic, key)) {
            return voids.isEmpty() ? Visibility.ALL : new Visibility(Long.MAX_VALUE, 0, voids);
        }
        return new Visibility(
                copier.getCutFromOffset(),
                of(image, MirrorLinks.linkName(topic.status().getOwner())).getTimeMs(),
                voids);
    }

    /**
     * What a follower may show or compact. Its log can be ahead of its image, which then lacks the start of the cut. Only the
     * records below the copier's last checkpoint are known to precede that start.
     */
    public static Visibility followerVisibility(ClusterImage image, PartitionKey key) {
        Visibility known = visibility(image, key);
        TopicImage topic = image.topics().get(key.topicId());
        if (known.isCut() || topic == null || !isMirrored(topic, key)) {
            return known;
        }
        MirrorPartitionRecord copier = image.rows(MirrorLinks.PARTITIONS).get(key);
        return new Visibility(copier == null ? 0 : copier.getEndOffset(), 0, known.voids());
    }

    private static boolean isMirrored(TopicImage topic, PartitionKey key) {
        return TopicStates.isCopy(topic.state(key.partition()))
                && MirrorLinks.isLinkOwner(topic.status().getOwner());
    }

    /**
     * Which stored batches of a partition are hidden. A batch outside a transaction has a negative commit time.
     *
     * @param cutFromOffset nothing below it is withheld; {@link Long#MAX_VALUE} if the partition has no cut
     */
    public record Visibility(long cutFromOffset, long cutMs, List<MirrorVoid> voids) {
        /** Of a partition that hides nothing. */
        public static final Visibility ALL = new Visibility(Long.MAX_VALUE, 0, List.of());

        /** Whether the partition is subject to a cut. */
        public boolean isCut() {
            return cutFromOffset != Long.MAX_VALUE;
        }

        /** Whether readers must stop before a batch, because the rest of its transaction may never be copied. */
        public boolean withholds(long endOffset, long commitMs) {
            return endOffset > cutFromOffset && commitMs > cutMs;
        }

        /** Whether a failover has dropped the batch's transaction. A failback can reuse offsets, but not leader epochs. */
        public boolean isVoid(long endOffset, int leaderEpoch, long commitMs) {
            return commitMs >= 0
                    && voids.stream()
                            .anyMatch(range -> endOffset > range.getOffset()
                                    && leaderEpoch <= range.getLeaderEpoch()
                                    && commitMs > range.getCutMs());
        }
    }
}
