// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Images of a small cluster: three brokers with epochs 11, 12, 13, and a topic of one partition. */
public final class TestCluster {
    public static final UUID TOPIC_ID = new UUID(7, 7);

    private TestCluster() {}

    public static BrokerImage broker(int id, boolean fenced) {
        return broker(id, fenced, "");
    }

    static BrokerImage broker(int id, boolean fenced, String rack) {
        return new BrokerImage(
                id,
                10 + id,
                new UUID(id, 1),
                new Endpoint("127.0.0.1", 9_000 + id),
                rack,
                new UUID(id, 2),
                fenced,
                false,
                false,
                new UUID(id, 3),
                FeatureLevel.LATEST);
    }

    public static PartitionImage partition(int leader, int leaderEpoch, int partitionEpoch, List<Integer> isr) {
        return new PartitionImage(
                List.of(1, 2, 3),
                List.of(),
                List.of(),
                isr,
                List.of(),
                List.of(),
                leader,
                leaderEpoch,
                partitionEpoch,
                Math.min(2, isr.size()),
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                1,
                Collections.emptySortedMap());
    }

    /** The partition without a replica on broker 1. */
    public static PartitionImage movedTo(int leader, int leaderEpoch, List<Integer> replicas) {
        return new PartitionImage(
                replicas,
                List.of(),
                List.of(),
                replicas,
                List.of(),
                List.of(),
                leader,
                leaderEpoch,
                leaderEpoch,
                2,
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                1,
                Collections.emptySortedMap());
    }

    /** A partition without a leader that only brokers which may have lost records could lead. */
    public static PartitionImage lost(int leaderEpoch, List<Integer> lastKnown) {
        return new PartitionImage(
                List.of(1, 2, 3),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                lastKnown,
                PartitionImage.NO_LEADER,
                leaderEpoch,
                leaderEpoch,
                2,
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                1,
                Collections.emptySortedMap());
    }

    static TopicImage flushedTopic(PartitionImage... partitions) {
        return new TopicImage(TOPIC_ID, "orders", List.of(partitions), new TreeMap<>());
    }

    /** An unflushed topic, whose writes complete without a flusher thread. */
    public static TopicImage topic(PartitionImage... partitions) {
        return flushedTopic(partitions).withConfigs(new TreeMap<>(Map.of("durability", "replicated")));
    }

    public static ClusterImage image(long index, TopicImage... topics) {
        return imageWithFenced(index, List.of(), topics);
    }

    static ClusterImage imageWithFenced(long index, List<Integer> fenced, TopicImage... topics) {
        TreePMap<Integer, BrokerImage> brokers = TreePMap.empty();
        for (int id = 1; id <= 3; id++) {
            brokers = brokers.plus(id, broker(id, fenced.contains(id)));
        }
        TreePMap<UUID, TopicImage> byId = TreePMap.empty();
        TreePMap<String, UUID> ids = TreePMap.empty();
        for (TopicImage topic : topics) {
            byId = byId.plus(topic.topicId(), topic);
            ids = ids.plus(topic.name(), topic.topicId());
        }
        return new ClusterImage(
                index, "test", brokers, byId, ids, TreePMap.empty(), 0, FeatureLevel.LATEST, Tables.EMPTY);
    }
}
