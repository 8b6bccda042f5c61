// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ReservedNames;

/** A topic's status names only its last source. This stores the earlier ones among the copies that an erasure must reach. */
final class OldSources {
    private OldSources() {}

    /** A promoted topic may become a mirror of a third cluster. */
    static void onChange(ClusterDraft cluster, TopicImage before, TopicImage after) {
        keep(cluster, after, ErasedCopies.oldSource(before.status()));
    }

    /** A topic that was set aside leaves its old sources to the one that has replaced it. */
    static void onPurge(ClusterDraft cluster, TopicImage purged) {
        TopicImage successor = cluster.before().topic(ReservedNames.formerName(purged.name()));
        if (successor == null
                || successor.topicId().equals(purged.topicId())
                || cluster.liveTopic(successor.topicId()) == null) {
            return;
        }
        BackupStatus status =
                ErasedCopies.withOldSource(ErasureRecording.statusOf(cluster, purged.topicId()), purged.status());
        for (ErasedCopy copy : ErasedCopies.of(status)) {
            if (copy.getName().startsWith(ErasedCopies.SOURCE) && !copy.getGone()) {
                keep(cluster, successor, copy.getName().substring(ErasedCopies.SOURCE.length()));
            }
        }
    }

    private static void keep(ClusterDraft cluster, TopicImage topic, String clusterId) {
        boolean isLastSource = topic.status().getOriginsCount() > 0
                && topic.status().getOrigins(0).getClusterId().equals(clusterId);
        if (isLastSource || clusterId.isEmpty() || cluster.before().featureLevel() < FeatureLevel.SAFE_DEFAULTS) {
            return;
        }
        BackupStatus row = ErasureRecording.rowOf(cluster, topic.topicId());
        cluster.put(BackupCommands.TABLE, ErasedCopies.withSource(row, clusterId));
    }
}
