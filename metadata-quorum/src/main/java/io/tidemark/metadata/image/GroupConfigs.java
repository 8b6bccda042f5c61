// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import com.google.protobuf.ByteString;
import io.tidemark.config.Setting;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.image.GroupConfigKey.Bounds;
import io.tidemark.metadata.image.GroupConfigKey.Use;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.GroupConfigRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The configs of groups, with the names and bounds of Kafka 4.4, and its defaults unless they skip or drop records. */
public final class GroupConfigs {
    /** The groups that set a config, by id. */
    public static final Table<String, GroupConfigRecord> TABLE =
            Table.of("group_configs", GroupConfigRecord.parser(), GroupConfigRecord::getGroupId);

    /** The size of the table: about 10,000 groups with a few configs each. */
    public static final int TABLE_BYTES_MAX = 2 << 20;

    /**
     * Replaces the authors of copied dead-letter configs that name a topic outside the copy. The letters wait until the configs are
     * set in this cluster. It has the form of a user without rights, so that older nodes and backups keep it.
     */
    public static final DeadLetterAuthor UNCONFIRMED_AUTHOR = DeadLetterAuthor.newBuilder()
            .setUser("(unconfirmed copy)")
            .setProvisional(true)
            .build();

    private static final int TEXT_MAX_CHARS = 255;
    private static final SortedMap<String, GroupConfigKey> KEYS = new TreeMap<>();
    private static final Pattern TOPIC = Pattern.compile("(?!__)[a-zA-Z0-9._-]{0,249}");
    private static final Pattern BY_DURATION = Pattern.compile("by_duration:(?i)P(?=.)(?:([0-9]{1,9})D)?"
            + "(?:T(?=.)(?:([0-9]{1,11})H)?(?:([0-9]{1,12})M)?(?:([0-9]{1,14})(?:[.,]([0-9]{0,9}))?S)?)?");

    public static final GroupConfigKey CONSUMER_SESSION_TIMEOUT_MS = bounded(
            "consumer.session.timeout.ms",
            45_000,
            ValueType.millis(1, Integer.MAX_VALUE),
            45_000,
            60_000,
            "Time without a heartbeat after which a member is removed from a consumer group. Members of Kafka's classic protocol choose their own.");
    public static final GroupConfigKey CONSUMER_HEARTBEAT_INTERVAL_MS = bounded(
            "consumer.heartbeat.interval.ms",
            5_000,
            ValueType.millis(1, Integer.MAX_VALUE),
            5_000,
            15_000,
            "Interval between the heartbeats of a consumer group's members.");
    public static final GroupConfigKey SHARE_SESSION_TIMEOUT_MS = bounded(
            "share.session.timeout.ms",
            45_000,
            ValueType.millis(1, Integer.MAX_VALUE),
            45_000,
            60_000,
            "Time without a heartbeat after which a member is removed from a share group.");
    public static final GroupConfigKey SHARE_HEARTBEAT_INTERVAL_MS = bounded(
            "share.heartbeat.interval.ms",
            5_000,
            ValueType.millis(1, Integer.MAX_VALUE),
            5_000,
            15_000,
            "Interval between the heartbeats of a share group's members.");
    public static final GroupConfigKey SHARE_RECORD_LOCK_DURATION_MS = bounded(
            "share.record.lock.duration.ms",
            30_000,
            ValueType.millis(1_000, 3_600_000),
            15_000,
            60_000,
            "Time for which a member of a share group locks a record before it is delivered again.");
    public static final GroupConfigKey SHARE_DELIVERY_COUNT_LIMIT = bounded(
            "share.delivery.count.limit",
            5,
            ValueType.number(2, 25),
            2,
            10,
            "Number of deliveries after which a share group gives up on a record.");
    public static final GroupConfigKey SHARE_PARTITION_MAX_RECORD_LOCKS = bounded(
            "share.partition.max.record.locks",
            2_000,
            ValueType.number(100, 10_000),
            100,
            4_000,
            "Maximum number of a partition's records that a share group has in flight.");
    public static final GroupConfigKey SHARE_AUTO_OFFSET_RESET = withNodeDefault(
            "share.auto.offset.reset",
            "earliest",
            ValueType.of("latest, earliest, or by_duration: and a duration such as PT1H", GroupConfigs::reset),
            "Where a share group starts in a partition that it has not read before.");
    public static final GroupConfigKey SHARE_ISOLATION_LEVEL = withNodeDefault(
            "share.isolation.level",
            "read_committed",
            ValueType.oneOf("read_uncommitted", "read_committed"),
            "With read_committed, a share group receives no records of open or aborted transactions.");
    public static final GroupConfigKey SHARE_RENEW_ACKNOWLEDGE_ENABLE = plain(
            "share.renew.acknowledge.enable",
            "true",
            ValueType.BOOLEAN,
            "Whether the members of a share group may renew their locks.");
    public static final GroupConfigKey DEAD_LETTER_TOPIC = plain(
            "errors.deadletterqueue.topic.name",
            "",
            ValueType.of("a topic name that does not start with __, or empty", GroupConfigs::topic),
            "The topic that receives a dead letter for each record that a share group rejects or gives up on. If it is not set,"
                    + " the letters go to TOPIC.share-dlq; if it is set to the empty string, there are none.");
    public static final GroupConfigKey DEAD_LETTER_COPY_RECORD = plain(
            "errors.deadletterqueue.copy.record.enable",
            "false",
            ValueType.BOOLEAN,
            "Whether a dead letter has the record's key and value, or only the headers that identify it. If it is not set,"
                    + " the letters in TOPIC.share-dlq have them.");

    static {
        for (String kind : List.of("consumer", "share", "streams")) {
            ignored(
                    kind + ".assignment.interval.ms",
                    "1000",
                    ValueType.millis(0, 15_000),
                    GroupConfigKey.Type.INT,
                    Use.IGNORED);
            ignored(
                    kind + ".assignor.offload.enable",
                    "true",
                    ValueType.BOOLEAN,
                    GroupConfigKey.Type.BOOLEAN,
                    Use.UNLISTED);
        }
        ValueType<String> text = ValueType.of("at most " + TEXT_MAX_CHARS + " characters", GroupConfigs::shortText);
        long intMax = Integer.MAX_VALUE;
        ignored(
                "streams.session.timeout.ms",
                "45000",
                ValueType.millis(45_000, 60_000),
                GroupConfigKey.Type.INT,
                Use.IGNORED);
        ignored(
                "streams.heartbeat.interval.ms",
                "5000",
                ValueType.millis(5_000, 15_000),
                GroupConfigKey.Type.INT,
                Use.IGNORED);
        ignored("streams.num.standby.replicas", "0", ValueType.number(0, 2), GroupConfigKey.Type.INT, Use.IGNORED);
        ignored(
                "streams.initial.rebalance.delay.ms",
                "3000",
                ValueType.millis(0, intMax),
                GroupConfigKey.Type.INT,
                Use.IGNORED);
        ignored("streams.rack.aware.assignment.tags", "", text, GroupConfigKey.Type.LIST, Use.IGNORED);
        ignored("streams.assignor.name", "", text, GroupConfigKey.Type.STRING, Use.IGNORED);
        ignored(
                "streams.task.offset.interval.ms",
                "60000",
                ValueType.millis(15_000, intMax),
                GroupConfigKey.Type.INT,
                Use.UNLISTED);
        ignored("streams.num.warmup.replicas", "2", ValueType.number(0, 20), GroupConfigKey.Type.INT, Use.UNLISTED);
        ignored(
                "streams.acceptable.recovery.lag",
                "10000",
                ValueType.number(0, Long.MAX_VALUE),
                GroupConfigKey.Type.LONG,
                Use.UNLISTED);
    }

    /**
     * A group's configs on one node.
     *
     * @param nodeSettings the node's explicit settings; with none, the built-in defaults apply
     */
    public record InForce(GroupConfigRecord stored, Map<String, String> nodeSettings) {
        public String text(GroupConfigKey key) {
            return stored.getConfigsOrDefault(key.name(), key.defaultOn(nodeSettings));
        }

        public int number(GroupConfigKey key) {
            return Integer.parseInt(text(key));
        }

        public boolean flag(GroupConfigKey key) {
            return Boolean.parseBoolean(text(key));
        }

        /** The heartbeat interval, shortened if a mirror's copy or this node's defaults leave it no shorter than the session. */
        public int heartbeatIntervalMs(GroupConfigKey interval, GroupConfigKey sessionTimeout) {
            int timeoutMs = number(sessionTimeout);
            return number(interval) < timeoutMs ? number(interval) : Math.max(1, timeoutMs / 3);
        }
    }

    private GroupConfigs() {}

    /** All configs in order of name. */
    public static List<GroupConfigKey> keys() {
        return List.copyOf(KEYS.values());
    }

    public static @Nullable GroupConfigKey named(String name) {
        return KEYS.get(name);
    }

    public static InForce inForce(ClusterImage image, String groupId, Map<String, String> nodeSettings) {
        return new InForce(
                image.rows(TABLE).getOrDefault(groupId, GroupConfigRecord.getDefaultInstance()), nodeSettings);
    }

    /** Whether setting this config makes the caller the author of the group's dead letters. */
    public static boolean concernsDeadLetters(String name) {
        return name.equals(DEAD_LETTER_TOPIC.name()) || name.equals(DEAD_LETTER_COPY_RECORD.name());
    }

    /** Whether one of these stands for {@link #UNCONFIRMED_AUTHOR}. */
    public static boolean isUnconfirmed(List<DeadLetterAuthor> authors) {
        return authors.stream().anyMatch(author -> author.getUser().equals(UNCONFIRMED_AUTHOR.getUser()));
    }

    /** What copied configs store to limit their authors to one topic. It is empty below the feature level for that. */
    public static ByteString topicIdOf(ClusterImage image, TopicImage topic) {
        UUID id = topic.topicId();
        return image.featureLevel() < FeatureLevel.DEAD_LETTER_TOPIC_IDS
                ? ByteString.EMPTY
                : ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .array());
    }

    /** The authors in force. Those of a copy are unconfirmed once its topic is gone, because anyone may own the next of that name. */
    public static List<DeadLetterAuthor> authorsOf(ClusterImage image, GroupConfigRecord row) {
        TopicImage topic = image.topic(row.getConfigsOrDefault(DEAD_LETTER_TOPIC.name(), ""));
        return row.getDeadLetterTopicId().isEmpty()
                        || (topic != null && topicIdOf(image, topic).equals(row.getDeadLetterTopicId()))
                ? row.getDeadLetterAuthorsList()
                : List.of(UNCONFIRMED_AUTHOR);
    }

    /** Why no node accepts a config; null if it is valid. */
    public static @Nullable String problem(String name, String value) {
        GroupConfigKey key = KEYS.get(name);
        return key == null
                ? "unknown group config " + name.substring(0, Math.min(name.length(), TEXT_MAX_CHARS))
                : key.problem(value);
    }

    /** The duration in a value of {@link #SHARE_AUTO_OFFSET_RESET}, in milliseconds; empty if it has none. */
    public static OptionalLong resetDurationMs(String value) {
        Matcher parts = BY_DURATION.matcher(value);
        if (!parts.matches()) {
            return OptionalLong.empty();
        }
        long[] unitsMs = {86_400_000, 3_600_000, 60_000, 1_000};
        long durationMs = parts.group(5) == null ? 0 : Long.parseLong((parts.group(5) + "000").substring(0, 3));
        for (int i = 0; i < unitsMs.length; i++) {
            durationMs += parts.group(i + 1) == null ? 0 : unitsMs[i] * Long.parseLong(parts.group(i + 1));
        }
        return OptionalLong.of(durationMs);
    }

    private static String reset(String value) {
        boolean isValid = value.equals("latest")
                || value.equals("earliest")
                || resetDurationMs(value).isPresent();
        return require(isValid, value, "it must be latest, earliest, or by_duration: and a duration such as PT1H");
    }

    private static String topic(String value) {
        return require(TOPIC.matcher(value).matches(), value, "it must be a topic name that does not start with __");
    }

    private static String shortText(String value) {
        return require(
                value.length() <= TEXT_MAX_CHARS, value, "it may have at most " + TEXT_MAX_CHARS + " characters");
    }

    private static String require(boolean isValid, String value, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
        return value;
    }

    /** Kafka derives the names of the node settings: {@code share.x} has {@code group.share.x} and {@code group.share.min.x}. */
    private static GroupConfigKey bounded(
            String name, int usual, ValueType<Long> type, long min, long max, String documentation) {
        String kind = "group." + name.substring(0, name.indexOf('.'));
        String rest = name.substring(name.indexOf('.'));
        return add(new GroupConfigKey(
                new Setting<>(name, Integer.toString(usual), type, documentation),
                GroupConfigKey.Type.INT,
                Use.EFFECTIVE,
                kind + rest,
                new Bounds(kind + ".min" + rest, min, kind + ".max" + rest, max)));
    }

    private static GroupConfigKey withNodeDefault(String name, String usual, ValueType<?> type, String documentation) {
        return add(new GroupConfigKey(
                new Setting<>(name, usual, type, documentation),
                GroupConfigKey.Type.STRING,
                Use.EFFECTIVE,
                "group." + name,
                null));
    }

    private static GroupConfigKey plain(String name, String usual, ValueType<?> type, String documentation) {
        return add(new GroupConfigKey(
                new Setting<>(name, usual, type, documentation),
                type.equals(ValueType.BOOLEAN) ? GroupConfigKey.Type.BOOLEAN : GroupConfigKey.Type.STRING,
                Use.EFFECTIVE,
                null,
                null));
    }

    private static void ignored(String name, String usual, ValueType<?> values, GroupConfigKey.Type type, Use use) {
        Setting<?> setting = new Setting<>(name, usual, values, "Stored for Kafka's tools; it has no effect.");
        add(new GroupConfigKey(setting, type, use, null, null));
    }

    private static GroupConfigKey add(GroupConfigKey key) {
        KEYS.put(key.name(), key);
        return key;
    }

    /** The row after a change. It has no configs if it is to be removed. */
    public static GroupConfigRecord apply(GroupConfigRecord before, ChangeGroupConfigs change) {
        GroupConfigRecord set = change.getSet();
        Map<String, String> configs = new TreeMap<>();
        if (!change.getReplace()) {
            configs.putAll(before.getConfigsMap());
        }
        change.getRemoveList().forEach(configs::remove);
        configs.putAll(set.getConfigsMap());
        GroupConfigRecord.Builder row = GroupConfigRecord.newBuilder()
                .setGroupId(set.getGroupId())
                .putAllConfigs(configs)
                .setUser(set.getConfigsCount() == 0 ? before.getUser() : set.getUser())
                .setMirror(set.getMirror());
        GroupConfigRecord authored = hasDeadLetters(set.getConfigsMap()) ? set : before;
        if (hasDeadLetters(configs)) {
            row.addAllDeadLetterAuthors(authored.getDeadLetterAuthorsList())
                    .setDeadLetterTopicId(authored.getDeadLetterTopicId());
        }
        return row.build();
    }

    private static boolean hasDeadLetters(Map<String, String> configs) {
        return configs.keySet().stream().anyMatch(GroupConfigs::concernsDeadLetters);
    }
}
