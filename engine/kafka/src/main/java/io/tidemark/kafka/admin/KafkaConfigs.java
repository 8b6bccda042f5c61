// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** How Kafka's config names and values relate to Tidemark's topic configs. */
final class KafkaConfigs {
    /** Kafka 4 has dropped these or keeps them internal, so they are described only where they are set. */
    private static final Set<String> UNLISTED = Set.of(
            "internal.segment.bytes",
            "message.downconversion.enable",
            "message.format.version",
            "message.timestamp.difference.max.ms");

    /** Kafka refuses to create a topic with one of these, so tools that copy configs must not see them. */
    private static final Set<String> TIDEMARK_ONLY = Set.of(
            TopicConfigs.DURABILITY.name(),
            TopicConfigs.DELETE_GRACE_MS.name(),
            TopicConfigs.MIN_IN_SYNC_RACKS.name(),
            TopicConfigs.UNCLEAN_RECOVERY_STRATEGY.name());

    /** These have no default among a broker's configs. */
    private static final Set<String> TOPIC_ONLY = Set.of(
            ReplicationThrottles.LEADER_REPLICAS,
            ReplicationThrottles.FOLLOWER_REPLICAS,
            "errors.deadletterqueue.group.enable",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "remote.storage.enable");

    /** Kafka's broker configs for these have no default, since it is given in other units or by another config. */
    private static final Set<String> NO_BROKER_DEFAULT =
            Set.of("flush.ms", "retention.ms", "segment.jitter.ms", "segment.ms");

    /** Kafka's broker config for the default of each topic config, unless the names are the same. */
    private static final Map<String, String> BROKER_NAMES = Map.ofEntries(
            Map.entry("cleanup.policy", "log.cleanup.policy"),
            Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
            Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
            Map.entry("max.message.bytes", "message.max.bytes"),
            Map.entry("message.timestamp.type", "log.message.timestamp.type"),
            Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
            Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
            Map.entry("file.delete.delay.ms", "log.segment.delete.delay.ms"),
            Map.entry("flush.messages", "log.flush.interval.messages"),
            Map.entry("flush.ms", "log.flush.interval.ms"),
            Map.entry("index.interval.bytes", "log.index.interval.bytes"),
            Map.entry("local.retention.bytes", "log.local.retention.bytes"),
            Map.entry("local.retention.ms", "log.local.retention.ms"),
            Map.entry("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
            Map.entry("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
            Map.entry("preallocate", "log.preallocate"),
            Map.entry("remote.copy.lag.bytes", "log.remote.copy.lag.bytes"),
            Map.entry("remote.copy.lag.ms", "log.remote.copy.lag.ms"),
            Map.entry("segment.index.bytes", "log.index.size.max.bytes"),
            Map.entry("segment.jitter.ms", "log.roll.jitter.ms"),
            Map.entry("retention.bytes", "log.retention.bytes"),
            Map.entry("retention.ms", "log.retention.ms"),
            Map.entry("segment.bytes", "log.segment.bytes"),
            Map.entry("segment.ms", "log.roll.ms"));

    private KafkaConfigs() {}

    static String required(String name, @Nullable String value) {
        if (value == null) {
            throw Errors.INVALID_CONFIG.exception(name + " needs a value");
        }
        return value;
    }

    /** Every config that a topic can have. */
    static Stream<TopicConfigKey<?>> keys() {
        return Stream.concat(TopicConfigs.keys().stream(), KafkaTopicConfigs.keys().stream());
    }

    static boolean isTidemarkOnly(String name) {
        return TIDEMARK_ONLY.contains(name) || KafkaTopicConfigs.OWN_LEVELS.containsKey(name);
    }

    static boolean isUnlisted(String name) {
        return UNLISTED.contains(name);
    }

    static boolean isTopicOnly(String name) {
        return TOPIC_ONLY.contains(name);
    }

    /** Whether Kafka lists the built-in default among the synonyms of a topic's config. */
    static boolean hasDefaultSynonym(String name) {
        return !isTopicOnly(name) && !NO_BROKER_DEFAULT.contains(name);
    }

    static boolean isList(String name) {
        return name.equals(TopicConfigs.CLEANUP_POLICY.name())
                || name.equals(ReplicationThrottles.LEADER_REPLICAS)
                || name.equals(ReplicationThrottles.FOLLOWER_REPLICAS);
    }

    static List<String> items(String list) {
        return list.isBlank()
                ? List.of()
                : Stream.of(list.split(",", -1)).map(String::strip).distinct().toList();
    }

    static String brokerName(String topicConfig) {
        return BROKER_NAMES.getOrDefault(topicConfig, topicConfig);
    }

    static String topicName(String brokerConfig) {
        return BROKER_NAMES.entrySet().stream()
                .filter(entry -> entry.getValue().equals(brokerConfig))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(brokerConfig);
    }
}
