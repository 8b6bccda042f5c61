// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorVoid;
import io.tidemark.v1.MirrorVoids;
import io.tidemark.v1.PartitionFork;
import io.tidemark.wire.TopicStates;
import org.jspecify.annotations.Nullable;

/** Stores cuts and voids. Nothing happens below their feature level, at which a voter may ignore these fields. */
final class CutChanges {
    private CutChanges() {}

    /**
     * Completes a change of a link. A cut never moves back, and ends with its link or when the link starts copying
     * again.
     */
    static void onLinkChange(ClusterDraft cluster, @Nullable MirrorLink before, ChangeMirror change) {
        boolean wasFollowing = before == null || MirrorLinks.isFollowing(before);
        if (change.getDelete() || (!wasFollowing && change.hasLink() && MirrorLinks.isFollowing(change.getLink()))) {
            cluster.remove(MirrorCuts.TABLE, change.getName());
        } else if (change.hasCut() && wasFollowing && isSupported(cluster)) {
            String name = change.getCut().getName();
            // A cut moves without changing the link's version, so only the quorum knows the one that a split takes
            // along.
            MirrorCut cut = name.equals(change.getName())
                    ? change.getCut()
                    : cluster.before().rows(MirrorCuts.TABLE).get(change.getName());
            if (cut != null
                    && cut.getTimeMs() >= MirrorCuts.of(cluster.before(), name).getTimeMs()) {
                cluster.put(MirrorCuts.TABLE, cut.toBuilder().setName(name).build());
            }
        }
    }

    /** A copy that leaves its link without a promotion shows everything. If it is continued, that must stay visible. */
    static void onTopicChange(ClusterDraft cluster, TopicImage before, TopicImage after) {
        if (before.state() == TOPIC_STATE_MIRROR && !TopicStates.isCopy(after.state()) && isSupported(cluster)) {
            cluster.forEachPartition(before, (key, partition) -> {
                MirrorPartitionRecord row = cluster.rows(MirrorLinks.PARTITIONS).get(key);
                if (row != null && row.hasCutFromOffset()) {
                    cluster.put(
                            MirrorLinks.PARTITIONS,
                            row.toBuilder().clearCutFromOffset().build());
                }
            });
        }
    }

    /** Voids what a promoted partition has withheld. */
    static void onFork(ClusterDraft cluster, PartitionFork fork) {
        PartitionKey key = new PartitionKey(Uuids.of(fork.getTopicId()), fork.getPartition());
        MirrorCuts.Visibility withheld = MirrorCuts.visibility(cluster.before(), key);
        if (fork.hasVoidOffset() && withheld.isCut() && isSupported(cluster)) {
            cluster.put(
                    MirrorCuts.VOIDS,
                    MirrorVoids.newBuilder()
                            .setTopicId(fork.getTopicId())
                            .setPartition(fork.getPartition())
                            .addAllVoids(withheld.voids())
                            .addVoids(MirrorVoid.newBuilder()
                                    .setOffset(fork.getVoidOffset())
                                    .setLeaderEpoch(fork.getLeaderEpoch())
                                    .setCutMs(withheld.cutMs()))
                            .build());
        }
    }

    private static boolean isSupported(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.TRANSACTIONS;
    }
}
