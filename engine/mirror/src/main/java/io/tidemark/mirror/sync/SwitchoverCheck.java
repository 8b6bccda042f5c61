// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;

import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.Collection;
import java.util.List;

/** Finds what would keep a switchover from finishing, before it makes the source read-only. Each result is empty if nothing would. */
public final class SwitchoverCheck {
    private SwitchoverCheck() {}

    /** The first problem that leaves a selected topic, or its groups or ACLs, uncopied. */
    public static String ofProblems(List<MirrorProblem> problems) {
        return problems.stream()
                .filter(problem -> problem.getBlocksSwitchover()
                        || problem.getKind() == MIRROR_PROBLEM_KIND_NAME_CLASH
                        || problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_RECREATED)
                .map(problem -> problem.getSubject() + ": " + problem.getMessage())
                .findFirst()
                .orElse("");
    }

    /** The first mirror partition that cannot catch up or be promoted. The topics in {@code ignored} stay behind. */
    public static String ofTarget(ClusterImage image, MirrorDescription mirror, Collection<String> ignored) {
        for (TopicImage topic : Links.topicsOf(image, mirror.getLink())) {
            for (int number = 0; number < topic.partitions().size() && !ignored.contains(topic.name()); number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (!partition.hasLeader() || !partition.meetsMinimum(partition.isr())) {
                    return "partition " + topic.name() + "-" + number
                            + " of this cluster lacks a leader or min.insync.replicas";
                }
            }
        }
        for (MirrorPartitionStatus partition : mirror.getPartitionsList()) {
            String state =
                    switch (partition.getState()) {
                        case MIRROR_PARTITION_STATE_RETRYING -> "is retrying";
                        case MIRROR_PARTITION_STATE_STOPPED -> "has stopped";
                        case MIRROR_PARTITION_STATE_PAUSED -> "is paused";
                        default -> "";
                    };
            if (!state.isEmpty() && !ignored.contains(partition.getTopic())) {
                return "partition " + partition.getTopic() + "-" + partition.getPartition() + " " + state
                        + (partition.getMessage().isEmpty() ? "" : ": " + partition.getMessage());
            }
        }
        return "";
    }

    /** The first source partition that could not confirm its log end. */
    public static String ofSource(List<TopicDescription> topics) {
        for (TopicDescription topic : topics) {
            for (PartitionRecord partition : topic.getPartitionsList()) {
                if (partition.getLeader() < 0
                        || !MetadataCodec.fromProto(partition).meetsMinimum(partition.getIsrList())) {
                    return "partition " + topic.getName() + "-" + partition.getPartition()
                            + " of the source lacks a leader or min.insync.replicas";
                }
            }
        }
        return "";
    }

    /** Throws {@link LinkException} unless the result of a check is empty. */
    public static void require(String obstacle) {
        Links.require(obstacle.isEmpty(), "the switchover could not finish, so it was not started: " + obstacle);
    }
}
