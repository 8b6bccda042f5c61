// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.metadata.control.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** How Kafka's config names and values relate to Tidemark's topic configs. */
final class KafkaConfigs {
    private static final String NEVER = String.valueOf(Long.MAX_VALUE);
    private static final String FSYNC = "use durability=flushed to fsync before acknowledging";
    private static final String TIMESTAMPS =
            "timestamps are not compared with the broker's clock; consider message.timestamp.type=LogAppendTime";
    static final String THROTTLE = "use `tidemark partition reassign --throttle`";

    /** A Kafka config of which only one value describes Tidemark. */
    record Fixed(String value, String advice) {}

    static final Map<String, Fixed> FIXED = Map.of(
            "compression.type",
                    new Fixed("producer", "batches are stored as sent; set compression.type on the producer"),
            "flush.messages", new Fixed(NEVER, FSYNC),
            "flush.ms", new Fixed(NEVER, FSYNC),
            "message.timestamp.after.max.ms", new Fixed(NEVER, TIMESTAMPS),
            "message.timestamp.before.max.ms", new Fixed(NEVER, TIMESTAMPS),
            "message.timestamp.difference.max.ms", new Fixed(NEVER, TIMESTAMPS),
            "remote.storage.enable", new Fixed("false", "there is no tiered storage"),
            "leader.replication.throttled.replicas", new Fixed("", THROTTLE),
            "follower.replication.throttled.replicas", new Fixed("", THROTTLE));

    /** Accepted without effect: applications declare them with their topics, and readers see the same records. */
    private static final Set<String> CODECS = Set.of("uncompressed", "gzip", "snappy", "lz4", "zstd");

    /** These tune Kafka's files, or features that {@link #FIXED} keeps off. */
    private static final Set<String> IGNORED = Set.of(
            "compression.gzip.level",
            "compression.lz4.level",
            "compression.zstd.level",
            "file.delete.delay.ms",
            "index.interval.bytes",
            "local.retention.bytes",
            "local.retention.ms",
            "message.downconversion.enable",
            "message.format.version",
            "preallocate",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "segment.index.bytes",
            "segment.jitter.ms");

    /** Kafka's broker config for the default of each topic config that both systems have. */
    private static final Map<String, String> BROKER_NAMES = Map.ofEntries(
            Map.entry("cleanup.policy", "log.cleanup.policy"),
            Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
            Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
            Map.entry("max.message.bytes", "message.max.bytes"),
            Map.entry("message.timestamp.type", "log.message.timestamp.type"),
            Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
            Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
            Map.entry("min.insync.replicas", "min.insync.replicas"),
            Map.entry("retention.bytes", "log.retention.bytes"),
            Map.entry("retention.ms", "log.retention.ms"),
            Map.entry("segment.bytes", "log.segment.bytes"),
            Map.entry("segment.ms", "log.roll.ms"),
            Map.entry("unclean.leader.election.enable", "unclean.leader.election.enable"));

    private KafkaConfigs() {}

    /** The value to pass to the engine; empty if the config needs no action. Throws if Tidemark would not honour it. */
    static Optional<String> stored(String name, @Nullable String value) {
        if (value == null) {
            throw Errors.INVALID_CONFIG.exception(name + " needs a value");
        }
        Fixed fixed = FIXED.get(name);
        boolean isCodec = name.equals("compression.type") && CODECS.contains(value.strip());
        if (fixed != null && !isCodec && !fixed.value.equalsIgnoreCase(value.strip())) {
            throw Errors.INVALID_CONFIG.exception(name + " can only be \"" + fixed.value + "\": " + fixed.advice);
        }
        if (isKafkaOnly(name)) {
            return Optional.empty();
        }
        return Optional.of(value.strip());
    }

    static boolean isKafkaOnly(String name) {
        return FIXED.containsKey(name) || IGNORED.contains(name);
    }

    static boolean isShared(String name) {
        return BROKER_NAMES.containsKey(name);
    }

    static boolean isList(String name) {
        return name.equals(TopicConfigs.CLEANUP_POLICY.name());
    }

    static List<String> items(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).distinct().toList();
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
