// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.config.Setting;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tiers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Topic configs under Kafka's rules, which allow more names and values than {@link TopicConfigs}. They apply to Kafka's admin
 * requests, and to mirrors and restores, which copy what those requests have set.
 *
 * <p>A command marks each config that needs these rules with a prefix of its name. The controller removes the prefix, so a topic
 * stores Kafka's name and value.
 */
public final class KafkaTopicConfigs {
    /** The config that chooses from when a record's age counts. */
    public static final String RETENTION_BASIS = "retention.basis";

    /** The feature level of each of {@link #keys} that Kafka does not have. */
    public static final Map<String, Integer> OWN_LEVELS = KafkaConfigKeys.ownLevels();

    private static final String MARK = "kafka:";

    private static final SortedMap<String, TopicConfigKey<?>> KAFKA_ONLY = new TreeMap<>();

    static {
        for (Setting<?> setting : KafkaConfigKeys.ALL.all()) {
            if (setting.defaultText() != null) {
                KAFKA_ONLY.put(setting.name(), keyOf(setting));
            }
        }
    }

    private KafkaTopicConfigs() {}

    private static <T> TopicConfigKey<T> keyOf(Setting<T> setting) {
        return new TopicConfigKey<>(
                setting.name(),
                Objects.requireNonNull(setting.defaultText()),
                setting.type().description(),
                setting.documentation(),
                setting.type().parser());
    }

    /** The configs beyond {@link TopicConfigs#keys}, in order of their names. */
    public static List<TopicConfigKey<?>> keys() {
        return List.copyOf(KAFKA_ONLY.values());
    }

    /** One of {@link #keys}; null for any other name. */
    public static @Nullable TopicConfigKey<?> key(String name) {
        return KAFKA_ONLY.get(name);
    }

    /** Whether a topic can have this config, under either rules. */
    public static boolean isKnown(String name) {
        return KAFKA_ONLY.containsKey(name) || TopicConfigs.has(name);
    }

    /** Returns one line for each config of user input that a cluster at this feature level does not accept. */
    public static List<String> problems(Map<String, String> input, int featureLevel) {
        List<String> problems = new ArrayList<>();
        canonical(input).forEach((name, value) -> {
            Map<String, String> one = Collections.singletonMap(name, value);
            List<String> invalid = KafkaConfigKeys.ALL.named(name) == null
                    ? TopicConfigs.problems(one)
                    : KafkaConfigKeys.ALL.problems(one);
            problems.addAll(invalid);
            if (invalid.isEmpty() && Math.max(featureLevel, FeatureLevel.OLDEST_SERVED) < ownLevel(name)) {
                problems.add(needsLevel(name, ownLevel(name)));
            }
        });
        return problems;
    }

    /** Returns user input in the form that is stored, which is also how Kafka describes it. */
    public static SortedMap<String, String> canonical(Map<String, String> input) {
        return KafkaConfigKeys.ALL.canonical(TopicConfigs.canonical(input));
    }

    /** Returns the configs for a command, given user input without {@link #problems}. */
    public static SortedMap<String, String> forCommand(Map<String, String> input) {
        SortedMap<String, String> configs = new TreeMap<>();
        canonical(input).forEach((name, value) -> {
            // Kafka accepts a minimum above the replication factor.
            boolean isMinimum = name.equals(TopicConfigs.MIN_IN_SYNC_REPLICAS.name());
            if (isNative(name, value) && !isMinimum) {
                configs.put(name, value);
            } else {
                configs.put(MARK + name, value);
            }
        });
        return configs;
    }

    /** Returns the configs of a command as a topic stores them. */
    public static SortedMap<String, String> stored(Map<String, String> commandConfigs) {
        SortedMap<String, String> configs = new TreeMap<>();
        new TreeMap<>(commandConfigs).forEach((name, value) -> configs.put(storedName(name), value));
        return configs;
    }

    static String storedName(String commandName) {
        return commandName.startsWith(MARK) ? commandName.substring(MARK.length()) : commandName;
    }

    /** The controller's check of one config in a command; null if it is valid. A null value removes the config. */
    static @Nullable String problemInCommand(String commandName, @Nullable String value, int featureLevel) {
        Setting<?> setting = KafkaConfigKeys.ALL.named(storedName(commandName));
        if (featureLevel < ownLevel(storedName(commandName))) {
            return needsLevel(storedName(commandName), ownLevel(storedName(commandName)));
        }
        if (isTieringTooEarly(commandName, value, featureLevel)
                || (value != null
                        && featureLevel < FeatureLevel.TIERED_STORAGE
                        && TierConfigs.NAMES.contains(commandName))) {
            return tieringNeedsLevel(storedName(commandName));
        }
        if (featureLevel < FeatureLevel.KAFKA_CONFIGS
                || setting == null
                || (value != null && !commandName.startsWith(MARK) && !KafkaConfigKeys.isShared(commandName))) {
            return TopicConfigs.problem(commandName, value, featureLevel);
        }
        try {
            Object unused = value == null ? null : setting.parseCanonical(value);
            return null;
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
    }

    private static boolean isTieringTooEarly(String commandName, @Nullable String value, int featureLevel) {
        return featureLevel < FeatureLevel.TIERED_STORAGE
                && storedName(commandName).equals(Tiers.ENABLE)
                && "true".equals(value);
    }

    private static int ownLevel(String name) {
        return OWN_LEVELS.getOrDefault(name, 0);
    }

    private static String tieringNeedsLevel(String name) {
        return needsLevel(name, FeatureLevel.TIERED_STORAGE);
    }

    static String needsLevel(String what) {
        return needsLevel(what, FeatureLevel.KAFKA_CONFIGS);
    }

    private static String needsLevel(String what, int level) {
        return what + " needs feature level " + level + "; upgrade all nodes and run `tidemark features upgrade`";
    }

    private static boolean isNative(String name, String value) {
        return TopicConfigs.has(name) && TopicConfigs.problem(name, value) == null;
    }
}
