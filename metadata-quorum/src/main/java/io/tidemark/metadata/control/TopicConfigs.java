// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.config.ValueType.bytes;
import static io.tidemark.config.ValueType.millis;
import static io.tidemark.config.ValueType.number;
import static io.tidemark.config.ValueType.oneOf;
import static io.tidemark.config.ValueType.unlimitedOr;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The configs of one topic: each set on the topic, or else the cluster-wide default, or else the default. Immutable.
 * {@link #keys} lists all there are, for checks and for the reference page.
 *
 * <p>The controller accepts canonical values only, and every voter must accept the same ones: a new config or a wider range
 * needs a feature level. Other spellings are converted by {@link #canonical} before a command is submitted. A topic may
 * also hold the names and values of {@link KafkaTopicConfigs}.
 */
public final class TopicConfigs {
    /** The smallest size at which a log rolls, in bytes. */
    public static final int SEGMENT_MIN_BYTES = 65_536;

    /** The {@code segment.bytes} with which brokers create the offsets topic. */
    public static final String OFFSETS_SEGMENT_BYTES = String.valueOf(64 << 20);

    /** The same for the transaction topic. A new coordinator replays the active segment, which is not compacted, so it must be small. */
    public static final String TRANSACTION_SEGMENT_BYTES = String.valueOf(4 << 20);

    private static final int BATCH_MAX_BYTES = 16_777_216;
    private static final String FLUSH_MESSAGES = "flush.messages";
    private static final Settings SETTINGS = new Settings("unknown topic config %s");
    private static final SortedMap<String, TopicConfigKey<?>> BY_NAME = new TreeMap<>();

    /** See {@link #minInSyncReplicas}. */
    public static final TopicConfigKey<Integer> MIN_IN_SYNC_REPLICAS = define(
            "min.insync.replicas",
            "2",
            number(1, 32_767).map(Long::intValue),
            "Minimum number of in-sync replicas for a write with acks=all. A cluster default is capped at"
                    + " each topic's replication factor; a higher value on a topic is rejected.");

    /** The number of racks that an acknowledged record is in. The value that counts stands in each partition's record. */
    public static final TopicConfigKey<Integer> MIN_IN_SYNC_RACKS = define(
            "min.insync.racks",
            "1",
            number(1, 32_767).map(Long::intValue),
            "Minimum number of racks (broker.rack) that the in-sync replicas must span for a write with acks=all. A"
                    + " cluster default is capped at each topic's replication factor. A value that a partition's"
                    + " replicas cannot meet is rejected.");

    /** See {@link #retentionMs}. */
    public static final TopicConfigKey<Long> RETENTION_MS = define(
            "retention.ms",
            "604800000",
            unlimitedOr(millis(1, Long.MAX_VALUE)),
            "How long records are retained; -1 for no limit.");

    /** See {@link #retentionBytes}. */
    public static final TopicConfigKey<Long> RETENTION_BYTES = define(
            "retention.bytes",
            "-1",
            unlimitedOr(bytes(1, Long.MAX_VALUE)),
            "Size per partition above which the oldest segments are deleted; -1 for no limit.");

    /** See {@link #segmentBytes}. */
    public static final TopicConfigKey<Long> SEGMENT_BYTES = define(
            "segment.bytes",
            "1073741824",
            bytes(SEGMENT_MIN_BYTES, Integer.MAX_VALUE),
            "Size at which the log rolls to a new segment, at most 1/64 of the volume. Retention deletes whole segments.");

    /** See {@link #segmentMs}. */
    public static final TopicConfigKey<Long> SEGMENT_MS = define(
            "segment.ms", "604800000", millis(1, Long.MAX_VALUE), "Age at which the log rolls to a new segment.");

    /** See {@link #maxMessageBytes}. */
    public static final TopicConfigKey<Integer> MAX_MESSAGE_BYTES = define(
            "max.message.bytes",
            "1048588",
            bytes(1_024, BATCH_MAX_BYTES).map(Long::intValue),
            "Maximum size of a record batch after compression.");

    /** How old records are removed. */
    public static final TopicConfigKey<String> CLEANUP_POLICY = define(
            "cleanup.policy",
            "delete",
            oneOf("delete", "compact", "compact,delete", "delete,compact")
                    .describedAs("delete, compact or compact,delete"),
            "How old records are removed: delete drops segments by age and size; compact keeps the latest"
                    + " record of each key.");

    /** How long deletions stay in a compacted topic. */
    public static final TopicConfigKey<Long> DELETE_RETENTION_MS = define(
            "delete.retention.ms",
            "86400000",
            millis(0, Long.MAX_VALUE),
            "How long a compacted topic retains a tombstone after the older records of its key have been"
                    + " removed.");

    /** When compaction is worth the work. */
    public static final TopicConfigKey<Double> MIN_CLEANABLE_DIRTY_RATIO = define(
            "min.cleanable.dirty.ratio",
            "0.5",
            ValueType.RATIO,
            "Fraction of a partition's bytes that must be uncompacted before compaction runs again.");

    /** How long a record is safe from compaction. */
    public static final TopicConfigKey<Long> MIN_COMPACTION_LAG_MS = define(
            "min.compaction.lag.ms",
            "0",
            millis(0, Long.MAX_VALUE),
            "How long after its arrival a record stays uncompacted. Takes precedence over max.compaction.lag.ms.");

    /** How long compaction may be put off. */
    public static final TopicConfigKey<Long> MAX_COMPACTION_LAG_MS = define(
            "max.compaction.lag.ms",
            String.valueOf(Long.MAX_VALUE),
            millis(1, Long.MAX_VALUE),
            "How long after its arrival a record becomes due for compaction, regardless of segment.ms and"
                    + " min.cleanable.dirty.ratio.");

    /** Whose clock sets record timestamps. */
    public static final TopicConfigKey<String> MESSAGE_TIMESTAMP_TYPE = define(
            "message.timestamp.type",
            "CreateTime",
            oneOf("CreateTime", "LogAppendTime"),
            "Whether records keep the producer's timestamp (CreateTime) or get the time at which the leader"
                    + " appended them (LogAppendTime).");

    /** See {@link #durability}. */
    public static final TopicConfigKey<Durability> DURABILITY = define(
            "durability",
            "flushed",
            oneOf(Durability.class),
            "When a replica acknowledges a record: after fsync (flushed), or after appending it to the page cache"
                    + " (replicated). A flushed topic serves acks=1 as acks=all.");

    /** See {@link #uncleanLeaderElection}. */
    public static final TopicConfigKey<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE = define(
            "unclean.leader.election.enable",
            "false",
            ValueType.BOOLEAN,
            "Whether an out-of-sync replica may become leader when no other is available. This can lose"
                    + " acknowledged records.");

    /** See {@link #uncleanRecoveryStrategy}. */
    public static final TopicConfigKey<UncleanRecoveryStrategy> UNCLEAN_RECOVERY_STRATEGY = define(
            "unclean.recovery.strategy",
            "balanced",
            oneOf(UncleanRecoveryStrategy.class),
            "How to elect a leader when no replica is known to have every acknowledged record. balanced"
                    + " elects the longest log once all last known candidates have reported; proactive elects the"
                    + " longest log reported within 5 s; manual waits for an operator. Each can lose records.");

    /** See {@link #deleteGraceMs}. */
    public static final TopicConfigKey<Long> DELETE_GRACE_MS = define(
            "delete.grace.ms",
            "86400000",
            millis(0, Long.MAX_VALUE / 4),
            "How long a deleted topic keeps its data and can be restored; 0 deletes it immediately.");

    /**
     * Set permanently by the controller on a topic that was switched to flushed; clients cannot set it. Records that
     * were counted before the switch may not be on disk, and it is unknown when they will be.
     */
    public static final String DURABILITY_SWITCHED = "durability.switched";

    static {
        SETTINGS.hint(
                "use retention.ms, which accepts units such as 12h",
                "retention.hours",
                "retention.minutes",
                "log.retention.hours",
                "log.retention.minutes");
        SETTINGS.hint("it belongs to the cluster, so set it without a topic", Sites.PRIMARY_RACK);
        SETTINGS.hint("use max.message.bytes", "message.max.bytes");
        SETTINGS.hint("use durability, whose default is to fsync before acknowledging", "flush.messages", "flush.ms");
        SETTINGS.hint("run `tidemark features upgrade`, or set compression.type on the producer", "compression.type");
    }

    private final Map<String, String> topic;
    private final Map<String, String> cluster;
    private final int featureLevel;

    private TopicConfigs(Map<String, String> topic, Map<String, String> cluster, int featureLevel) {
        this.topic = topic;
        this.cluster = cluster;
        this.featureLevel = featureLevel;
    }

    /** All configs there are, in order of their names. */
    public static List<TopicConfigKey<?>> keys() {
        return List.copyOf(BY_NAME.values());
    }

    /** Whether this is the name of one of {@link #keys}. */
    public static boolean has(String name) {
        return BY_NAME.containsKey(name);
    }

    /** One line that says what is wrong with the config; null when it is legal. */
    public static @Nullable String problem(String name, String value) {
        TopicConfigKey<?> key = BY_NAME.get(name);
        return key == null ? SETTINGS.unknown(name) : key.problem(value);
    }

    /** One line that says that the name is not known; null when it is. */
    public static @Nullable String problem(String name) {
        return BY_NAME.containsKey(name) ? null : SETTINGS.unknown(name);
    }

    /** As the other checks, for a cluster at a feature level. A null value removes the config. */
    static @Nullable String problem(String name, @Nullable String value, int featureLevel) {
        boolean needsKafkaLevel = List.of(
                        MIN_COMPACTION_LAG_MS.name(), MAX_COMPACTION_LAG_MS.name(), MESSAGE_TIMESTAMP_TYPE.name())
                .contains(name);
        if (needsKafkaLevel && featureLevel < FeatureLevel.KAFKA_PROTOCOL) {
            return name + " needs feature level " + FeatureLevel.KAFKA_PROTOCOL
                    + "; upgrade all nodes and run `tidemark features upgrade`";
        }
        if (name.equals(MIN_IN_SYNC_RACKS.name()) && featureLevel < FeatureLevel.MIN_INSYNC_RACKS) {
            return name + " needs feature level " + FeatureLevel.MIN_INSYNC_RACKS
                    + "; upgrade all nodes and run `tidemark features upgrade`";
        }
        return value == null ? problem(name) : problem(name, value);
    }

    /** Returns one line for each unknown name and each invalid value of user input. */
    public static List<String> problems(Map<String, String> input) {
        List<String> problems = new ArrayList<>(SETTINGS.problems(part(input, false)));
        problems.addAll(KafkaConfigKeys.ALL.problems(part(input, true)));
        return problems;
    }

    /** Returns user input in the form that is stored: {@code retention.ms=7d} becomes {@code 604800000}. */
    public static SortedMap<String, String> canonical(Map<String, String> input) {
        SortedMap<String, String> canonical = new TreeMap<>(SETTINGS.canonical(input));
        canonical.putAll(KafkaConfigKeys.ALL.canonical(part(input, true)));
        return canonical;
    }

    /** The configs among Kafka's that native calls can set too, or all others. */
    private static Map<String, String> part(Map<String, String> input, boolean shared) {
        Map<String, String> part = new LinkedHashMap<>(input);
        part.keySet().removeIf(name -> KafkaConfigKeys.isShared(name) != shared);
        return part;
    }

    /** Of a topic with these configs in a cluster with these defaults; both must be legal. */
    static TopicConfigs of(Map<String, String> topic, Map<String, String> cluster, int featureLevel) {
        return new TopicConfigs(topic, cluster, featureLevel);
    }

    /** Of a topic with these legal configs in the cluster of the image. */
    public static TopicConfigs of(Map<String, String> topic, ClusterImage image) {
        return new TopicConfigs(topic, image.clusterConfigs(), image.featureLevel());
    }

    /** Of a topic of the image; the cluster's defaults when the topic is not known. */
    public static TopicConfigs of(ClusterImage image, UUID topicId) {
        TopicImage topic = image.topics().get(topicId);
        return of(topic == null ? Collections.emptyMap() : topic.configs(), image);
    }

    /** The built-in default at a feature level. A leader waits for its followers' fsyncs, so all must agree on the durability. */
    public static String defaultText(TopicConfigKey<?> key, int featureLevel) {
        return featureLevel < FeatureLevel.SAFE_DEFAULTS && key.name().equals(DURABILITY.name())
                ? "replicated"
                : key.defaultText();
    }

    /** Whether the topic or the cluster sets the config. */
    public boolean isSet(TopicConfigKey<?> key) {
        return topic.containsKey(key.name()) || cluster.containsKey(key.name());
    }

    /** The value of a config. */
    public <T> T get(TopicConfigKey<T> key) {
        Setting<?> wider = KafkaConfigKeys.ALL.named(key.name());
        @SuppressWarnings("unchecked") // Kafka's range of a config has the type of ours.
        T value = wider == null ? key.parse(text(key)) : (T) wider.parseCanonical(text(key));
        return value;
    }

    /** How many offsets a failover or a restore skips in a topic of this name. */
    public long offsetGap(String topicName) {
        String own = topic.getOrDefault(OffsetGaps.CONFIG, cluster.getOrDefault(OffsetGaps.CONFIG, OffsetGaps.AUTO));
        return OffsetGaps.size(topicName, own);
    }

    /** Every config with the value in force, as text. */
    public SortedMap<String, String> effective() {
        SortedMap<String, String> effective = new TreeMap<>();
        BY_NAME.forEach((name, key) -> effective.put(name, text(key)));
        return effective;
    }

    private String text(TopicConfigKey<?> key) {
        if (key.name().equals(DURABILITY.name()) && flushesEachMessage()) {
            return "flushed";
        }
        String own = topic.get(key.name());
        if (own != null) {
            return own;
        }
        String shared = cluster.get(key.name());
        return shared == null ? defaultText(key, featureLevel) : shared;
    }

    /** Kafka's spelling of {@code durability=flushed}. Either config of the topic overrides the cluster's default for it. */
    private boolean flushesEachMessage() {
        String inherited = topic.containsKey(DURABILITY.name()) ? null : cluster.get(FLUSH_MESSAGES);
        return "1".equals(topic.getOrDefault(FLUSH_MESSAGES, inherited));
    }

    /** The largest batch that any topic accepts on a broker with this {@code message.max.bytes}. */
    public static int batchLimitBytes(int nodeMaxMessageBytes) {
        return Math.max(BATCH_MAX_BYTES, nodeMaxMessageBytes);
    }

    /** Configured minimum of in-sync replicas. The number that counts stands in each partition's record (guard G1). */
    public int minInSyncReplicas() {
        return get(MIN_IN_SYNC_REPLICAS);
    }

    /** How long records are kept, in milliseconds; -1 for ever. */
    public long retentionMs() {
        return get(RETENTION_MS);
    }

    /** How much of each partition is kept, in bytes; -1 for no limit. */
    public long retentionBytes() {
        return get(RETENTION_BYTES);
    }

    /** Size at which a new segment begins, in bytes. */
    public long segmentBytes() {
        return get(SEGMENT_BYTES);
    }

    /** Age at which a new segment begins, in milliseconds. */
    public long segmentMs() {
        return get(SEGMENT_MS);
    }

    /** Largest batch that is accepted, in bytes. */
    public int maxMessageBytes() {
        return get(MAX_MESSAGE_BYTES);
    }

    /** When a record counts as held by a replica. */
    public Durability durability() {
        return get(DURABILITY);
    }

    /** Whether the topic was switched to flushed below feature level 13. */
    boolean isMarkedAsSwitched() {
        return topic.containsKey(DURABILITY_SWITCHED);
    }

    /** Whether losing records is accepted to have a leader. */
    public boolean uncleanLeaderElection() {
        return get(UNCLEAN_LEADER_ELECTION_ENABLE);
    }

    /** How a leader is found when no eligible leader replica is left. */
    public UncleanRecoveryStrategy uncleanRecoveryStrategy() {
        return get(UNCLEAN_RECOVERY_STRATEGY);
    }

    /** How long a deleted topic can be had back, in milliseconds; 0 for not at all. */
    public long deleteGraceMs() {
        return get(DELETE_GRACE_MS);
    }

    private static <T> TopicConfigKey<T> define(
            String name, String defaultText, ValueType<T> type, String documentation) {
        Setting<T> setting = SETTINGS.define(name, defaultText, type, documentation);
        TopicConfigKey<T> key = new TopicConfigKey<>(
                name,
                defaultText,
                type.description(),
                documentation,
                setting.type().parser());
        BY_NAME.put(name, key);
        return key;
    }

    /** Whether a topic's cleanup policy includes compaction. */
    public static boolean isCompacted(ClusterImage image, UUID topicId) {
        return of(image, topicId).get(CLEANUP_POLICY).contains("compact");
    }
}
