// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@code min.insync.racks}. A partition's record carries the minimum together with its replicas' racks, so that the
 * controller and the leader judge one partition epoch alike (guard G1). The minimum is never lowered to the racks that happen to
 * exist: a layout that cannot meet it is refused.
 */
final class RackMinimum {
    static final String KEY = TopicConfigs.MIN_IN_SYNC_RACKS.name();

    private RackMinimum() {}

    /** The minimum for a partition with so many replicas. */
    static int of(TopicConfigs configs, int replicaCount) {
        return Math.min(configs.get(TopicConfigs.MIN_IN_SYNC_RACKS), replicaCount);
    }

    /** Records the racks in which the replicas are registered now. An unregistered one keeps its last rack. */
    static void locate(ClusterDraft cluster, PartitionDraft partition) {
        if (partition.minRacks > 1) {
            SortedMap<Integer, String> racks = new TreeMap<>(partition.racks);
            racks.putAll(racksOf(cluster, partition.replicas));
            partition.racks = racks;
        }
    }

    static SortedMap<Integer, String> racksOf(ClusterDraft cluster, List<Integer> replicas) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        for (int replica : replicas) {
            BrokerImage broker = cluster.broker(replica);
            if (broker != null) {
                racks.put(replica, broker.rack());
            }
        }
        return racks;
    }

    /** The number of racks that these brokers are in. A broker without a rack may stand anywhere, and adds none. */
    static int span(Collection<BrokerImage> brokers) {
        return (int) brokers.stream()
                .map(BrokerImage::rack)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .count();
    }

    /** Why a partition of an existing topic cannot have these replicas; null if it can. */
    static @Nullable String problem(ClusterDraft cluster, UUID topicId, List<Integer> replicas) {
        TopicImage topic = cluster.before().topics().get(topicId);
        return problem(
                cluster.before(),
                cluster.configs(topicId),
                topic != null && topic.configs().containsKey(KEY),
                replicas);
    }

    /**
     * Why a partition cannot have these replicas; null if it can.
     *
     * @param isOwn whether the topic sets the minimum itself, so that it is not capped at the number of replicas
     */
    static @Nullable String problem(ClusterImage image, TopicConfigs configs, boolean isOwn, List<Integer> replicas) {
        int needed = isOwn ? configs.get(TopicConfigs.MIN_IN_SYNC_RACKS) : of(configs, replicas.size());
        if (needed == 1) {
            return null;
        }
        if (needed > replicas.size()) {
            return exceeds(needed, replicas.size());
        }
        int span = span(replicas.stream()
                .map(image.brokers()::get)
                .filter(Objects::nonNull)
                .toList());
        if (span >= needed) {
            return null;
        }
        String tooFew = clusterProblem(image, needed);
        return tooFew != null
                ? tooFew
                : KEY + "=" + needed + " cannot be met, because the replicas " + replicas + " are in " + span
                        + " rack(s); place them in more racks, as 'tidemark partition reassign --plan' does";
    }

    /** Why a topic, or with null the cluster, cannot be given this value wherever its replicas are; null if it can. */
    static @Nullable String valueProblem(ClusterImage image, @Nullable TopicImage topic, int value) {
        int replicaCount = topic == null ? value : InSyncMinimum.replicaCount(topic.partitions());
        return value > replicaCount ? exceeds(value, replicaCount) : clusterProblem(image, value);
    }

    private static String exceeds(int value, int replicaCount) {
        return KEY + "=" + value + " exceeds the topic's " + replicaCount + " replicas; use at most " + replicaCount;
    }

    private static @Nullable String clusterProblem(ClusterImage image, int needed) {
        int span = span(ReplicaPlacement.candidates(image));
        return needed == 1 || span >= needed
                ? null
                : KEY + "=" + needed + " cannot be met, because the brokers are in " + span
                        + " rack(s); set broker.rack on every broker, add brokers in other racks, or use a lower value";
    }
}
