// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.GroupTopic;
import io.tidemark.engine.group.GroupTopics;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The topic that groups are kept in: compacted, made on first use, written by coordinators only. A group belongs to the
 * partition that its id hashes to, so the number of partitions must never change.
 */
public final class OffsetsTopic {
    /** Its name. */
    public static final String NAME = ReservedNames.OFFSETS_TOPIC;

    /** The config that may not be changed: all that keeps committed offsets. */
    public static final String CLEANUP_POLICY = "cleanup.policy";

    private static final String MIN_ISR = "min.insync.replicas";
    public static final int MIN_INSYNC_REPLICAS = 2;

    private OffsetsTopic() {}

    /** The partition of a group: CRC-32C of the id in UTF-8 as an unsigned number, modulo the number of partitions. */
    public static int partitionOf(String groupId, int partitionCount) {
        CRC32C hash = new CRC32C();
        hash.update(groupId.getBytes(StandardCharsets.UTF_8));
        return (int) (hash.getValue() % partitionCount);
    }

    /**
     * The command that creates it. With too few brokers it gets fewer replicas: see {@code CoordinatorTopic}.
     *
     * @param nodeMinimum this node's min.insync.replicas; it or the cluster's default can lower the topic's minimum
     */
    static CreateTopic creation(ClusterImage image, int partitionCount, int replicationFactor, int nodeMinimum) {
        // The absence of a broker that was shut down must not reduce the topic to one copy.
        int placeable = (int) image.brokers().values().stream()
                .filter(broker -> !broker.inControlledShutdown())
                .count();
        int brokers = Math.min(image.brokers().size(), Math.max(placeable, MIN_INSYNC_REPLICAS));
        for (String site : Sites.names(image)) {
            long inSite = image.brokers().values().stream()
                    .filter(broker -> broker.rack().equals(site))
                    .count();
            brokers = Math.min(brokers, 2 * (int) inSite);
        }
        int replicas = Sites.defaultFactor(image, Math.max(1, Math.min(replicationFactor, brokers)));
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put(CLEANUP_POLICY, "compact");
        configs.put("segment.bytes", TopicConfigs.OFFSETS_SEGMENT_BYTES);
        if (replicas >= MIN_INSYNC_REPLICAS) {
            int minimum = image.clusterConfigs().containsKey(MIN_ISR)
                    ? TopicConfigs.of(Map.of(), image).minInSyncReplicas()
                    : nodeMinimum;
            configs.put(MIN_ISR, String.valueOf(Math.min(minimum, MIN_INSYNC_REPLICAS)));
        }
        return new CreateTopic(NAME, UUID.randomUUID(), partitionCount, replicas, configs, List.of());
    }

    /** What groups can read. */
    static GroupTopics readable(ClusterImage image) {
        SortedMap<String, GroupTopic> byName = new TreeMap<>();
        image.topicIds().forEach((name, topicId) -> {
            TopicImage topic = image.topics().get(topicId);
            if (topic != null
                    && !name.equals(NAME)
                    && !(name.equals(TransactionTopic.NAME) && TransactionTopic.of(image) != null)) {
                byName.put(
                        name,
                        new GroupTopic(
                                topicId,
                                racks(image, topic),
                                ReservedNames.isDiscarded(
                                        topic.name(), Uuids.toBytes(topic.topicId()), topic.status())));
            }
        });
        SortedMap<PartitionKey, GroupTopics.Truncation> truncations = new TreeMap<>();
        MirrorLinks.truncations(image)
                .forEach((key, each) ->
                        truncations.put(key, new GroupTopics.Truncation(each.getOffset(), each.getTimeMs())));
        SortedMap<UUID, List<LogFork>> promotions = new TreeMap<>();
        image.topics().values().stream()
                .filter(topic -> topic.status().getForksCount() > 0)
                .forEach(topic -> promotions.put(topic.topicId(), topic.status().getForksList()));
        SortedMap<UUID, List<OffsetGap>> gaps = new TreeMap<>();
        // Only such a log is sure to reach the end of its gaps.
        image.topics().values().stream()
                .filter(topic -> topic.status().getGapsCount() > 0
                        && (topic.state() == TopicState.TOPIC_STATE_WRITABLE
                                || topic.state() == TopicState.TOPIC_STATE_PROMOTING))
                .forEach(topic -> gaps.put(topic.topicId(), topic.status().getGapsList()));
        return new GroupTopics(
                byName,
                new TreeSet<>(image.topics().keySet()),
                MirrorLinks.interruptedTopics(image),
                MirrorLinks.promotedForks(image),
                truncations,
                SiteMoves.movedTopics(image),
                promotions,
                gaps);
    }

    private static List<SortedSet<String>> racks(ClusterImage image, TopicImage topic) {
        List<SortedSet<String>> racks = new ArrayList<>();
        for (PartitionImage partition : topic.partitions()) {
            SortedSet<String> near = new TreeSet<>();
            for (int replica : partition.replicas()) {
                BrokerImage broker = image.brokers().get(replica);
                if (broker != null && !broker.rack().isEmpty()) {
                    near.add(broker.rack());
                }
            }
            racks.add(near);
        }
        return racks;
    }
}
