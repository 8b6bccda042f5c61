// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What one broker copies for one link.
 *
 * @param throttleBytesPerS 0 for no limit
 * @param pausedTopics ids of the local topics that are paused even if the link is not
 */
public record LinkPlan(
        String name,
        Source source,
        boolean paused,
        long throttleBytesPerS,
        List<CopyTask> tasks,
        Set<UUID> pausedTopics) {

    boolean pauses(CopyTask task) {
        return paused || pausedTopics.contains(task.key().topicId());
    }
    /** A cluster and its address, whose servers end with the {@code brokers} that the cluster has advertised. */
    public record Source(SourceAddress address, String clusterId, List<String> brokers) {}

    /** The plans of all links with a mirror partition that the broker leads. */
    public static List<LinkPlan> of(ClusterImage image, int brokerId) {
        Map<String, List<CopyTask>> byOwner = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            TopicStatus status = topic.status();
            if (status.getState() == TopicState.TOPIC_STATE_MIRROR
                    && status.getOriginsCount() > 0
                    && !status.getAwaitsRetractions()
                    && !topic.isDeleted()) {
                byOwner.computeIfAbsent(status.getOwner(), owner -> new ArrayList<>())
                        .addAll(tasks(image, topic, brokerId));
            }
        }
        List<LinkPlan> plans = new ArrayList<>();
        for (MirrorLink link : image.rows(MirrorLinks.TABLE).values()) {
            MirrorSpec spec = link.getSpec();
            List<CopyTask> tasks = byOwner.getOrDefault(MirrorLinks.owner(spec.getName()), List.of());
            if (!tasks.isEmpty()) {
                Source source = new Source(
                        SourceAddress.parse(MirrorLinks.sourceOf(link), spec.getClientConfigsMap()),
                        link.getSourceClusterId(),
                        link.getSourceBrokersList());
                plans.add(new LinkPlan(
                        spec.getName(),
                        source,
                        !MirrorLinks.isCopying(link),
                        spec.getThrottleBytesPerS(),
                        tasks,
                        link.getPausedTopicsList().stream()
                                .map(Uuids::of)
                                .collect(Collectors.toCollection(TreeSet::new))));
            }
        }
        return plans;
    }

    private static List<CopyTask> tasks(ClusterImage image, TopicImage topic, int brokerId) {
        TopicOrigin origin = topic.status().getOrigins(0);
        UUID sourceId = WireIds.fromWire(origin.getTopicId());
        long retentionMs = tombstoneRetentionMs(image, topic);
        List<CopyTask> tasks = new ArrayList<>();
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            if (sourceId != null && partition.leader() == brokerId) {
                tasks.add(new CopyTask(
                        new PartitionKey(topic.topicId(), number),
                        topic.name(),
                        partition.leaderEpoch(),
                        topic.status().getOwner(),
                        new SourcePartition(origin.getTopic(), sourceId, number),
                        retentionMs,
                        fork(topic, number),
                        topic.status().getOriginsCount() > 1,
                        OffsetGaps.skipped(topic.status().getGapsList(), number, 0)));
            }
        }
        return tasks;
    }

    private static CopyTask.Fork fork(TopicImage topic, int partition) {
        return partition < topic.status().getSourceForkEpochsCount()
                ? new CopyTask.Fork(topic.forkOffset(partition), topic.status().getSourceForkEpochs(partition))
                : CopyTask.Fork.NONE;
    }

    private static long tombstoneRetentionMs(ClusterImage image, TopicImage topic) {
        TopicConfigs configs = TopicConfigs.of(image, topic.topicId());
        boolean compacted = configs.get(TopicConfigs.CLEANUP_POLICY).contains("compact");
        return compacted ? configs.get(TopicConfigs.DELETE_RETENTION_MS) : Long.MAX_VALUE;
    }
}
