// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Names the configs of a topic that were accepted under Kafka's rules, but have no effect or exceed a limit. */
public final class ConfigNotes {
    private ConfigNotes() {}

    /**
     * The limits of the broker that describes a topic.
     *
     * @param maxMessageBytes its {@code message.max.bytes}
     * @param segmentMaxBytes the largest segment that its volume allows
     */
    public record BrokerLimits(int brokerId, int maxMessageBytes, long segmentMaxBytes) {}

    /** Returns one line for each such config, set on the topic or as a cluster default. */
    public static List<String> of(TopicImage topic, ClusterImage image, BrokerLimits broker) {
        SortedMap<String, String> configs = new TreeMap<>(image.clusterConfigs());
        // As a default, the minimum is meant to be capped.
        configs.remove(TopicConfigs.MIN_IN_SYNC_REPLICAS.name());
        configs.putAll(topic.configs());
        configs.remove(TopicConfigs.SEGMENT_BYTES.name(), builtInSegmentBytes(topic.name()));

        List<String> notes = new ArrayList<>();
        configs.forEach((name, value) -> {
            TopicConfigKey<?> kafkaOnly = KafkaTopicConfigs.key(name);
            if (kafkaOnly != null && value.equals(kafkaOnly.defaultText())) {
                return;
            }
            String reason = TierConfigs.NAMES.contains(name) && !Tiers.isEnabled(topic)
                    ? "the topic is not tiered"
                    : reasonForNoEffect(name, value, TopicConfigs.of(topic.configs(), image));
            String note = reason == null ? excess(name, value, topic, broker) : "has no effect: " + reason;
            if (note != null) {
                notes.add(name + "=" + value + " " + note);
            }
        });
        return notes;
    }

    /** No user has chosen this value, so none relies on it. Empty for an ordinary topic. */
    private static String builtInSegmentBytes(String topic) {
        return switch (topic) {
            case ReservedNames.OFFSETS_TOPIC -> TopicConfigs.OFFSETS_SEGMENT_BYTES;
            case ReservedNames.TRANSACTION_TOPIC -> TopicConfigs.TRANSACTION_SEGMENT_BYTES;
            default -> "";
        };
    }

    private static @Nullable String reasonForNoEffect(String name, String value, TopicConfigs configs) {
        return switch (name) {
            case "flush.messages" -> value.equals("1") ? null : KafkaConfigKeys.reasonForNoEffect("flush.ms");
            case "durability" ->
                value.equals("replicated") && configs.durability() == Durability.FLUSHED
                        ? "flush.messages=1 means durability=flushed"
                        : null;
            default -> KafkaConfigKeys.reasonForNoEffect(name);
        };
    }

    private static @Nullable String excess(String name, String value, TopicImage topic, BrokerLimits broker) {
        return switch (name) {
            case "min.insync.replicas" ->
                above(value, InSyncMinimum.replicaCount(topic.partitions()), "the replication factor");
            case "max.message.bytes" ->
                above(value, TopicConfigs.batchLimitBytes(broker.maxMessageBytes()), "the brokers' limit for a batch");
            case "max.decompressed.message.bytes" ->
                above(value, BatchRecords.DECOMPRESSED_MAX_BYTES, "the brokers' limit for a decompressed batch");
            case "segment.bytes", "internal.segment.bytes" ->
                Long.parseLong(value) < TopicConfigs.SEGMENT_MIN_BYTES
                        ? "is below the smallest segment size; " + TopicConfigs.SEGMENT_MIN_BYTES + " applies"
                        : above(
                                value,
                                broker.segmentMaxBytes(),
                                "the limit for the volume of broker " + broker.brokerId());
            default -> null;
        };
    }

    private static @Nullable String above(String value, long limit, String what) {
        return Long.parseLong(value) > limit ? "exceeds " + what + "; at most " + limit + " applies" : null;
    }
}
