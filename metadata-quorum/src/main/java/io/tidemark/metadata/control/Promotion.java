// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;

import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Records fork offsets. Each makes one partition writable, and the last one ends the topic's promotion. */
final class Promotion {
    private Promotion() {}

    static Decision decide(ClusterDraft cluster, TopicStateCommands.Promote command) {
        SortedMap<UUID, List<PartitionFork>> byTopic = command.forks().stream()
                .collect(Collectors.groupingBy(fork -> Uuids.of(fork.getTopicId()), TreeMap::new, Collectors.toList()));
        byTopic.forEach((id, forks) -> {
            TopicImage topic = cluster.liveTopic(id);
            if (topic != null && topic.state() == TOPIC_STATE_PROMOTING) {
                promote(cluster, topic, forks);
            }
        });
        return cluster.done();
    }

    private static void promote(ClusterDraft cluster, TopicImage topic, List<PartitionFork> forks) {
        List<PartitionFork> current =
                forks.stream().filter(fork -> isCurrent(topic, fork)).toList();
        if (current.isEmpty()) {
            return;
        }
        TopicStatus.Builder status = topic.status().toBuilder();
        while (status.getForkOffsetsCount() < topic.partitions().size()) {
            status.addForkOffsets(-1);
        }
        while (status.getForkEpochsCount() < topic.partitions().size()) {
            status.addForkEpochs(-1);
        }
        current.forEach(fork -> status.setForkOffsets(fork.getPartition(), fork.getOffset())
                .setForkEpochs(fork.getPartition(), fork.getLeaderEpoch()));
        current.forEach(fork -> CutChanges.onFork(cluster, fork));
        current.forEach(fork -> ForkHistory.onFork(fork, status));
        GapHistory.onForks(cluster, topic, current, status);
        RetractionForks.onForks(cluster, topic, current);
        if (!status.getForkOffsetsList().contains(-1L)) {
            status.clearState();
        }
        cluster.add(StatusRules.fenced(cluster, topic, topic.withStatus(status.build())));
    }

    private static boolean isCurrent(TopicImage topic, PartitionFork fork) {
        int number = fork.getPartition();
        return number >= 0
                && number < topic.partitions().size()
                && fork.getOffset() >= 0
                && topic.forkOffset(number) < 0
                && topic.partitions().get(number).leaderEpoch() == fork.getLeaderEpoch();
    }
}
