// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import com.google.protobuf.MessageLite;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * All metadata of the cluster at one index of the metadata log. Immutable; maps iterate in key order, so that two nodes
 * with equal images write equal bytes.
 *
 * @param index metadata index that the image reflects
 * @param clusterId cluster id; empty before the cluster is formatted
 * @param brokers brokers by id
 * @param topics topics by id
 * @param topicIds topic ids by name
 * @param clusterConfigs cluster-wide defaults of topic configs
 * @param nextProducerId first producer id that is not handed out
 * @param featureLevel feature level of the cluster, see {@link FeatureLevel}
 * @param tables all other metadata, see {@link Table}
 */
public record ClusterImage(
        long index,
        String clusterId,
        TreePMap<Integer, BrokerImage> brokers,
        TreePMap<UUID, TopicImage> topics,
        TreePMap<String, UUID> topicIds,
        TreePMap<String, String> clusterConfigs,
        long nextProducerId,
        int featureLevel,
        Tables tables) {

    /** The image before the first entry. */
    public static final ClusterImage EMPTY = new ClusterImage(
            -1,
            "",
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            0,
            FeatureLevel.FIRST,
            Tables.EMPTY);

    /** The rows of a table, by key. */
    public <K extends Comparable<K>, V extends MessageLite> TreePMap<K, V> rows(Table<K, V> table) {
        return tables.rows(table);
    }

    /** The topic with this name, or null. */
    public @Nullable TopicImage topic(String name) {
        UUID id = topicIds.get(name);
        return id == null ? null : topics.get(id);
    }

    /** The partition, or null when the topic or the number is not known. */
    public @Nullable PartitionImage partition(PartitionKey key) {
        TopicImage topic = topics.get(key.topicId());
        if (topic == null
                || key.partition() < 0
                || key.partition() >= topic.partitions().size()) {
            return null;
        }
        return topic.partitions().get(key.partition());
    }

    /** This image at a later index, for log entries that change no metadata. */
    public ClusterImage atIndex(long laterIndex) {
        return new ClusterImage(
                laterIndex, clusterId, brokers, topics, topicIds, clusterConfigs, nextProducerId, featureLevel, tables);
    }

    /** An unfenced broker other than {@code brokerId} that advertises this address; null if there is none. */
    public @Nullable BrokerImage otherBrokerAt(Endpoint address, int brokerId) {
        return brokers.values().stream()
                .filter(other -> other.brokerId() != brokerId && !other.fenced())
                .filter(other -> other.endpoint().equals(address))
                .findFirst()
                .orElse(null);
    }

    /** Whether the topic exists and is not deleted. */
    public boolean isLive(UUID topicId) {
        TopicImage topic = topics.get(topicId);
        return topic != null && !topic.isDeleted();
    }
}
