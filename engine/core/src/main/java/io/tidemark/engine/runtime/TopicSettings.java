// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.metadata.control.Durability;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchPolicy;
import io.tidemark.record.Compression;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A topic's effective settings: its own, else the cluster's, else this node's. The controller has validated the first
 * two. Thread-safe.
 */
public final class TopicSettings {
    private static final long DELETE_RETENTION_MS = 24L * 3600 * 1000;
    private static final long KAFKA_AFTER_MAX_MS = 3_600_000;
    private static final String MIN_DIRTY_SHARE = "0.5";
    /** Must hold the keys of the largest batch that {@code BatchValidator} admits to a compacted topic. */
    private static final int COMPACTION_MEMORY_BYTES = 32 << 20;

    private static final long COMPACTION_BYTES_PER_SECOND = 64L << 20;

    private final TopicDefaults defaults;
    private final Supplier<ClusterImage> image;

    /** Over the latest image. */
    public TopicSettings(TopicDefaults defaults, Supplier<ClusterImage> image) {
        this.defaults = defaults;
        this.image = image;
    }

    /**
     * The settings of its logs. {@code max.message.bytes} is not among them: it limits producers only. A replica must
     * store batches that were accepted under another limit, or that grew when they were compacted.
     */
    public LogConfig logConfig(TopicImage topic) {
        // Only sealed segments are compacted.
        CompactionPolicy compaction = compaction(topic);
        long segmentBytes = number(topic, "segment.bytes", defaults.segmentBytes());
        long maxLagMs = compaction == null ? Long.MAX_VALUE : compaction.maxLagMs();
        return new LogConfig(
                Math.max(
                        Math.min(segmentBytes, TopicConfigs.SEGMENT_MIN_BYTES),
                        number(topic, "internal.segment.bytes", segmentBytes)),
                Math.min(number(topic, "segment.ms", defaults.segmentMs()), maxLagMs),
                LogConfig.STORABLE_BATCH_BYTES);
    }

    /** The log settings for a topic that this node does not know. */
    public LogConfig defaultLogConfig() {
        return new LogConfig(defaults.segmentBytes(), defaults.segmentMs(), LogConfig.STORABLE_BATCH_BYTES);
    }

    /** What its logs keep. */
    public RetentionPolicy retention(TopicImage topic) {
        if (!cleanupPolicy(topic).contains("delete")) {
            return new RetentionPolicy(-1, -1);
        }
        // In Kafka, a size of 0 deletes the active segment too. Here only retention by time does that.
        if (number(topic, "retention.bytes", -1) == 0) {
            return new RetentionPolicy(0, 0);
        }
        return new RetentionPolicy(
                number(topic, "retention.bytes", defaults.retentionBytes()),
                number(topic, "retention.ms", defaults.retentionMs()),
                !value(topic, KafkaTopicConfigs.RETENTION_BASIS, "").equals("timestamp"));
    }

    /** How its logs are compacted; null when they are not. */
    public @Nullable CompactionPolicy compaction(TopicImage topic) {
        if (!cleanupPolicy(topic).contains("compact")) {
            return null;
        }
        return new CompactionPolicy(
                number(topic, "delete.retention.ms", DELETE_RETENTION_MS),
                Double.parseDouble(value(topic, "min.cleanable.dirty.ratio", MIN_DIRTY_SHARE)),
                COMPACTION_MEMORY_BYTES,
                COMPACTION_BYTES_PER_SECOND,
                Long.MAX_VALUE,
                number(topic, "min.compaction.lag.ms", 0),
                number(topic, "max.compaction.lag.ms", Long.MAX_VALUE),
                retention(topic).retentionMs());
    }

    /** Whether its logs are compacted and not also deleted by age or size. */
    public boolean isOnlyCompacted(TopicImage topic) {
        String policy = cleanupPolicy(topic);
        return policy.contains("compact") && !policy.contains("delete");
    }

    private String cleanupPolicy(TopicImage topic) {
        return value(topic, "cleanup.policy", "delete");
    }

    /** Its largest batch, bytes. */
    public int maxMessageBytes(TopicImage topic) {
        return (int) Math.min(
                number(topic, "max.message.bytes", defaults.maxMessageBytes()),
                TopicConfigs.batchLimitBytes(defaults.maxMessageBytes()));
    }

    /**
     * What it demands of a client's batch. Only Kafka clients get Kafka's default limit for timestamps in the future.
     */
    public BatchPolicy batchPolicy(TopicImage topic, boolean fromKafkaClient) {
        long beforeMaxMs = Long.MAX_VALUE;
        long afterMaxMs = Long.MAX_VALUE;
        if (!usesLogAppendTime(topic)) {
            String either = "message.timestamp.difference.max.ms";
            beforeMaxMs = number(topic, "message.timestamp.before.max.ms", number(topic, either, Long.MAX_VALUE));
            afterMaxMs = number(
                    topic,
                    "message.timestamp.after.max.ms",
                    number(topic, either, fromKafkaClient ? KAFKA_AFTER_MAX_MS : Long.MAX_VALUE));
        }
        String codec = value(topic, "compression.type", "producer");
        return new BatchPolicy(
                beforeMaxMs,
                afterMaxMs,
                (int) number(topic, "max.decompressed.message.bytes", Integer.MAX_VALUE),
                switch (codec) {
                    case "producer" -> null;
                    case "uncompressed" -> Compression.NONE;
                    default -> Compression.valueOf(codec.toUpperCase(Locale.ROOT));
                });
    }

    /** Whether a replica counts only fsynced records. */
    public boolean isFlushed(TopicImage topic) {
        return TopicConfigs.of(topic.configs(), image.get()).durability() == Durability.FLUSHED;
    }

    /** Whether the leader replaces the producer's timestamps. */
    public boolean usesLogAppendTime(TopicImage topic) {
        return "LogAppendTime".equals(value(topic, "message.timestamp.type", "CreateTime"));
    }

    private long number(TopicImage topic, String key, long otherwise) {
        String text = value(topic, key, "");
        return text.isEmpty() ? otherwise : Long.parseLong(text);
    }

    private String value(TopicImage topic, String key, String otherwise) {
        String own = topic.configs().get(key);
        return own != null ? own : image.get().clusterConfigs().getOrDefault(key, otherwise);
    }
}
