// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;

import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import io.tidemark.wire.TopicStates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Carries retractions through a link's changes. Two clusters' clocks cannot tell a retracted record from a new one at its offset, so
 * spans end at a fork, in the entry that lets new records follow it.
 */
final class RetractionForks {
    private RetractionForks() {}

    /** Stores the rows of a link's change, and checks those that it expects. Returns the refusal, if there is one. */
    static @Nullable Decision onLinkChange(ClusterDraft cluster, ChangeMirror change) {
        if (!isSupported(cluster)) {
            return null;
        }
        if (change.hasRetractionsDigest()
                && change.getRetractionsDigest()
                        != Retractions.digest(cluster.rows(Retractions.TABLE).values(), change.getTopicsList())) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "the old source's retractions have changed since they were merged; retry");
        }
        if (change.getRetractionsCount() == 0) {
            return null;
        }
        Decision copied = RetractionChanges.decide(
                cluster,
                new AlterRetractions(ChangeRetractions.newBuilder()
                        .setChange(RetractionChange.RETRACTION_CHANGE_COPY)
                        .addAllRetractions(change.getRetractionsList())
                        .build()));
        return copied.answer().isOk() ? null : copied;
    }

    /** Only a mirror topic waits for its source's rows. */
    static void setAwaiting(ClusterDraft cluster, boolean awaits, TopicStatus.Builder status) {
        status.setAwaitsRetractions(awaits && status.getState() == TOPIC_STATE_MIRROR && isSupported(cluster));
    }

    /**
     * A deleted link's copy may lack some offsets of its spans, and only its leaders know which. So it becomes writable by a promotion,
     * which a repeated request leaves to finish.
     */
    static TopicAlteration throughPromotion(
            ClusterDraft cluster, TopicImage topic, TopicAlteration alteration, boolean isOfDeletedLink) {
        boolean needsForks = topic.state() == TOPIC_STATE_PROMOTING
                ? topic.status().getOwner().equals(LinkChanges.PROMOTION_OWNER)
                : topic.state() == TOPIC_STATE_READ_ONLY && isOfDeletedLink;
        if (!needsForks
                || topic.status().getOriginsCount() == 0
                || !alteration.hasState()
                || StatusRules.stored(alteration.getState()) != TOPIC_STATE_UNSPECIFIED
                || Retractions.of(cluster.before(), topic.topicId()).stream().noneMatch(RetractionParts::isInForce)) {
            return alteration;
        }
        return alteration.toBuilder()
                .setState(TOPIC_STATE_PROMOTING)
                .setOwner(alteration.getOwner().isEmpty() ? LinkChanges.PROMOTION_OWNER : alteration.getOwner())
                .build();
    }

    /** Completes a link's alteration of a topic. */
    static void onAlteration(ClusterDraft cluster, TopicImage before, TopicAlteration alteration) {
        if (alteration.getTruncateInEpochsCount() > 0) {
            List<Long> ends = alteration.getRetractionEndsCount() > 0
                    ? alteration.getRetractionEndsList()
                    : alteration.getForkOffsetsList();
            cut(cluster, before, partition -> partition < ends.size() ? ends.get(partition) : 0);
        } else if (before.state() == TOPIC_STATE_RESTORING && before.status().getOriginsCount() > 0) {
            // The copy of a failback's tail, which becomes readable now. Its original is cut in the same entry.
            Retractions.of(
                            cluster.before(),
                            Uuids.of(before.status().getOrigins(0).getTopicId()))
                    .stream()
                    .filter(row -> !row.getReinstated() && row.getSpansCount() > 0)
                    .forEach(row -> cluster.put(
                            Retractions.TABLE,
                            RetractedSpans.withoutEpochs(row).toBuilder()
                                    .setTopicId(alteration.getTopicId())
                                    .build()));
        }
    }

    /** A topic that takes imports may lose its own records in an unclean election, and import them again in another leader epoch. */
    static void onStateChange(ClusterDraft cluster, TopicImage before, TopicImage after) {
        if (TopicStates.isCopy(after.state()) && !TopicStates.isCopy(before.state())) {
            for (Retraction stored : Retractions.of(cluster.before(), before.topicId())) {
                Retraction row = cluster.rows(Retractions.TABLE).getOrDefault(Retractions.key(stored), stored);
                cluster.put(Retractions.TABLE, RetractedSpans.withoutEpochs(row));
            }
        }
    }

    /** Nothing was copied to a partition that the topic lacks. */
    static void onForks(ClusterDraft cluster, TopicImage topic, List<PartitionFork> forks) {
        Map<Integer, Long> ends = new HashMap<>();
        forks.forEach(fork -> ends.put(fork.getPartition(), fork.getOffset()));
        cut(
                cluster,
                topic,
                number -> ends.getOrDefault(number, number < topic.partitions().size() ? Long.MAX_VALUE : 0));
    }

    private static void cut(ClusterDraft cluster, TopicImage topic, IntToLongFunction ends) {
        for (Retraction row : Retractions.of(cluster.before(), topic.topicId())) {
            cluster.put(Retractions.TABLE, Retractions.below(cluster.before(), row, ends));
        }
    }

    private static boolean isSupported(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.RETRACTIONS;
    }
}
