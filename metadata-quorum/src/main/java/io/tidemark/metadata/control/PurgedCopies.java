// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** Keeps a purged topic that lacked an erasure of a related one in {@link BackupCommands#PURGED}, until its bytes are gone. */
final class PurgedCopies {
    private PurgedCopies() {}

    static void onPurge(ClusterDraft cluster, Collection<TopicImage> purged) {
        List<Retraction> erasures = Erasures.withRetired(cluster.before());
        if (erasures.isEmpty()) {
            return;
        }
        ErasureCoverage coverage = Erasures.coverage(cluster.before());
        for (TopicImage topic : purged) {
            ByteString id = Uuids.toBytes(topic.topicId());
            List<Retraction> lacked = erasures.stream()
                    .filter(row -> coverage.lacking(row)
                            .anyMatch(copy -> copy.getTopicId().equals(id)))
                    .filter(row -> !ErasedCopies.named(
                                    ErasureRecording.statusOf(cluster, topic.topicId()), ErasedCopies.vouched(row))
                            .getDismissed())
                    .toList();
            if (!lacked.isEmpty()) {
                cluster.put(BackupCommands.PURGED, row(cluster, topic, lacked));
            }
        }
    }

    private static PurgedCopy row(ClusterDraft cluster, TopicImage topic, List<Retraction> lacked) {
        return PurgedCopy.newBuilder()
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .setTopic(topic.name())
                .addAllOriginalIds(
                        lacked.stream().map(Retraction::getTopicId).distinct().toList())
                .setLacksFromMs(
                        lacked.stream().mapToLong(Retraction::getTimeMs).min().orElseThrow())
                .setTiered(Tiers.rowsOf(cluster.before().rows(Tiers.TABLE), topic.topicId()).stream()
                        .anyMatch(tier -> !tier.getMounted()))
                .build();
    }

    /** Takes a dismissal, or the report of a broker that has no files left and has seen the objects deleted. */
    static void record(ClusterDraft cluster, UUID topicId, ErasedCopy report) {
        PurgedCopy known = cluster.rows(BackupCommands.PURGED).get(topicId);
        if (known == null) {
            return;
        }
        Collection<Integer> brokerIds = cluster.before().brokers().keySet();
        // A report from before the purge has a layout.
        List<Integer> clean = brokerIds.stream()
                .filter(id -> known.getCleanBrokerIdsList().contains(id)
                        || (report.getName().equals(ErasedCopies.BROKER + id) && report.getLayout() == 0))
                .toList();
        PurgedCopy next = known.toBuilder()
                .clearCleanBrokerIds()
                .addAllCleanBrokerIds(clean)
                .setTierKeepsVersions(known.getTierKeepsVersions() || report.getTierKeepsVersions())
                .build();
        boolean isDismissed = report.getDismissed() && report.getName().equals(ErasedCopies.PURGED + known.getTopic());
        if (isDismissed || (clean.size() == brokerIds.size() && !next.getTierKeepsVersions())) {
            cluster.remove(BackupCommands.PURGED, topicId);
        } else if (!next.equals(known)) {
            cluster.put(BackupCommands.PURGED, next);
        }
    }
}
