// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * No link reports on a topic that was set aside. A standby's report on its successor covers all related topics there, so it counts for
 * the erasures that both topics have.
 */
final class FormerStandbys {
    private FormerStandbys() {}

    /** After a report on either topic. */
    static void onReport(ClusterDraft cluster, TopicImage reported) {
        ClusterImage image = cluster.before();
        String name = ReservedNames.formerName(reported.name());
        TopicImage successor = image.topic(name);
        if (successor != null) {
            image.topicIds().subMap(name + ".", name + "/").forEach((other, id) -> {
                if (ReservedNames.formerName(other).equals(name)) {
                    inherit(cluster, id, successor.topicId());
                }
            });
        }
    }

    private static void inherit(ClusterDraft cluster, UUID asideId, UUID successorId) {
        List<Retraction> own = Erasures.of(cluster.before(), asideId).stream()
                .sorted(Comparator.comparingLong(Retraction::getTimeMs))
                .toList();
        if (own.isEmpty()) {
            return;
        }
        Map<String, Long> successorsMs = Erasures.of(cluster.before(), successorId).stream()
                .collect(Collectors.toMap(RetractedSpans::idOf, Retraction::getTimeMs, Math::max));
        for (ErasedCopy confirmed : ErasedCopies.of(ErasureRecording.rowOf(cluster, successorId))) {
            BackupStatus row = ErasureRecording.rowOf(cluster, asideId);
            for (ErasedCopy copy : ErasedCopies.of(Erasures.withOldSource(cluster.before(), asideId, row))) {
                long untilMs = isSameCluster(copy, confirmed) ? coveredUntilMs(own, copy, successorsMs, confirmed) : 0;
                if (untilMs > copy.getErasedUntilMs()) {
                    cluster.put(
                            BackupCommands.TABLE,
                            ErasureRecording.with(row, copy.toBuilder().setErasedUntilMs(untilMs)));
                }
            }
        }
    }

    private static boolean isSameCluster(ErasedCopy former, ErasedCopy standby) {
        String name = former.getName();
        return name.startsWith(ErasedCopies.SOURCE)
                ? standby.getName()
                        .startsWith(ErasedCopies.STANDBY + name.substring(ErasedCopies.SOURCE.length()) + "/")
                : name.startsWith(ErasedCopies.STANDBY) && name.equals(standby.getName());
    }

    private static long coveredUntilMs(
            List<Retraction> oldestFirst, ErasedCopy former, Map<String, Long> successorsMs, ErasedCopy standby) {
        return oldestFirst.stream()
                .filter(row -> row.getTimeMs() > former.getErasedUntilMs())
                .filter(row -> successorsMs.getOrDefault(RetractedSpans.idOf(row), Long.MAX_VALUE)
                        > standby.getErasedUntilMs())
                .map(row -> row.getTimeMs() - 1)
                .findFirst()
                .orElse(Erasures.lastMs(oldestFirst));
    }
}
