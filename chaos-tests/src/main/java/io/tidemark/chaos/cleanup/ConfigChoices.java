// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.cleanup;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The values among which the configs of a topic change.
 *
 * @param values by config name; the topic is created with the first
 */
record ConfigChoices(SortedMap<String, List<String>> values) {
    static final ConfigChoices COMPACTED = withCommon(Map.of(
            "cleanup.policy",
            List.of("compact", "compact,delete"),
            "delete.retention.ms",
            List.of("0", "1000"),
            "min.compaction.lag.ms",
            List.of("0", "500"),
            "max.compaction.lag.ms",
            List.of("60000", "1000"),
            "message.timestamp.type",
            List.of("CreateTime", "LogAppendTime"),
            "min.insync.racks",
            List.of("1", "2"),
            "min.cleanable.dirty.ratio",
            List.of("0.01", "0.3")));

    static final ConfigChoices EXPIRING = withCommon(Map.of(
            "cleanup.policy", List.of("delete", "compact,delete"),
            "retention.ms", List.of("1000", "5000", "-1"),
            "retention.bytes", List.of("65536", "1000"),
            "min.insync.replicas", List.of("2", "1", "3"),
            "durability", List.of("replicated", "flushed"),
            "unclean.leader.election.enable", List.of("false", "true"),
            "unclean.recovery.strategy", List.of("balanced", "proactive"),
            "delete.grace.ms", List.of("0", "1000")));

    private static ConfigChoices withCommon(Map<String, List<String>> own) {
        SortedMap<String, List<String>> all = new TreeMap<>(own);
        all.put("segment.ms", List.of("1000", "2000"));
        all.put("segment.bytes", List.of("65536", "1048576"));
        all.put("max.message.bytes", List.of("2048", "1048576"));
        return new ConfigChoices(all);
    }

    /** The same choices, except for one value of one config. */
    ConfigChoices without(String name, String value) {
        SortedMap<String, List<String>> rest = new TreeMap<>(values);
        rest.computeIfPresent(name, (unused, choices) -> choices.stream()
                .filter(choice -> !choice.equals(value))
                .toList());
        return new ConfigChoices(rest);
    }

    Map<String, String> initial(Map<String, String> overrides) {
        Map<String, String> configs = new TreeMap<>();
        values.forEach((name, choices) -> configs.put(name, choices.get(0)));
        configs.putAll(overrides);
        return configs;
    }

    /** The configs take turns, so that a short run reaches them all. */
    Map<String, String> pick(int turn, Random random) {
        Map.Entry<String, List<String>> config = List.copyOf(values.entrySet()).get(turn % values.size());
        return Map.of(
                config.getKey(),
                config.getValue().get(random.nextInt(config.getValue().size())));
    }
}
