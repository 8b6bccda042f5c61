// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.DeleteTopic;
import io.tidemark.metadata.command.ClusterCommand.PurgeTopics;
import io.tidemark.metadata.command.ClusterCommand.UndeleteTopic;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Deletes topics and gives them back. A deleted topic stays in the image, without its name and without leaders, until its
 * grace period ends; all that were in sync stay eligible to lead. Brokers drop its logs only because of the record that
 * purges it.
 */
final class TopicDeletion {
    private TopicDeletion() {}

    static Decision delete(ClusterDraft cluster, DeleteTopic command) {
        TopicImage topic = cluster.before().topics().get(command.topicId());
        if (topic == null) {
            return cluster.noSuchTopic(command.topicId());
        }
        Long asked = command.graceMs();
        long graceMs = asked == null ? configuredGraceMs(cluster, topic) : asked;
        if (graceMs < 0) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, "the grace period must not be negative");
        }
        if (graceMs == 0) {
            cluster.delete(topic.topicId());
        } else if (!topic.isDeleted()) {
            List<PartitionImage> stopped =
                    topic.partitions().stream().map(TopicDeletion::stopped).toList();
            cluster.add(topic.withPartitions(stopped).deletedUntil(cluster.timeMs() + graceMs));
        }
        return cluster.done();
    }

    /** Below the feature level, a command without a grace period was decided with a default of 0, and must replay alike. */
    private static long configuredGraceMs(ClusterDraft cluster, TopicImage topic) {
        TopicConfigs configs = cluster.configs(topic.topicId());
        return cluster.featureLevel() >= FeatureLevel.SAFE_DEFAULTS || configs.isSet(TopicConfigs.DELETE_GRACE_MS)
                ? configs.deleteGraceMs()
                : 0;
    }

    /** Clears the leader and the ISR. Former ISR members still hold every committed record. */
    private static PartitionImage stopped(PartitionImage partition) {
        PartitionDraft draft = new PartitionDraft(partition);
        ElrRules.changeIsr(draft, List.of(), List.of());
        draft.leader = PartitionImage.NO_LEADER;
        return draft.result();
    }

    static Decision undelete(ClusterDraft cluster, UndeleteTopic command) {
        TopicImage topic = cluster.before().topics().get(command.topicId());
        if (topic == null) {
            return cluster.noSuchTopic(command.topicId());
        }
        if (!topic.isDeleted()) {
            return cluster.done();
        }
        String name = command.newName().isEmpty() ? topic.name() : command.newName();
        Decision refusal = refuseName(cluster, topic, name);
        if (refusal != null) {
            return refusal;
        }

        List<PartitionImage> restarted = new ArrayList<>();
        for (PartitionImage partition : topic.partitions()) {
            PartitionImage again = restarted(cluster, topic.topicId(), partition);
            if (again == null) {
                return cluster.refused(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "min.insync.replicas or min.insync.racks changed since topic " + topic.name()
                                + " was deleted, and partition " + restarted.size()
                                + " has no live replica; restart a broker that hosts it first");
            }
            restarted.add(again);
        }
        cluster.add(topic.withPartitions(restarted).withName(name).undeleted());
        return cluster.done();
    }

    private static @Nullable Decision refuseName(ClusterDraft cluster, TopicImage topic, String name) {
        if (!name.equals(topic.name())) {
            String problem = TopicName.problem(name);
            if (problem != null) {
                return cluster.refused(ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME, problem);
            }
            if (MirrorLinks.linkOf(cluster.before(), topic) != null && TopicStates.isCopy(topic.state())) {
                return cluster.refused(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "topic " + topic.name()
                                + " is a mirror's copy, which cannot be renamed; switch over, fail over or"
                                + " delete that mirror first");
            }
        }
        String clash = cluster.before().topicIds().containsKey(name)
                ? "another topic is named " + name
                : TopicCreation.clash(cluster, name);
        return clash == null
                ? null
                : cluster.refused(
                        ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS,
                        clash + "; restore the deleted topic under another name, or rename that one first");
    }

    /** With a leader if there can be one; null when a changed minimum cannot be taken up (guard G33). */
    private static @Nullable PartitionImage restarted(ClusterDraft cluster, UUID topicId, PartitionImage partition) {
        PartitionDraft draft = new PartitionDraft(partition);
        LeaderElection.electAgain(cluster, topicId, draft);
        return InSyncMinimum.adopt(cluster, draft, cluster.configs(topicId)) ? draft.result() : null;
    }

    static Decision purge(ClusterDraft cluster, PurgeTopics command) {
        for (UUID topicId : command.topicIds()) {
            TopicImage topic = cluster.before().topics().get(topicId);
            if (topic != null && topic.isDeleted() && topic.purgeAtMs() <= cluster.timeMs()) {
                cluster.delete(topicId);
            } else if (DrillRules.isAbandoned(cluster.before(), topicId, cluster.timeMs())) {
                DrillRules.finish(cluster, topicId);
            }
        }
        return cluster.done();
    }
}
