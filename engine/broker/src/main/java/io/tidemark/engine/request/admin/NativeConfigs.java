// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TierConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The topic configs of a native call: Tidemark's own under its rules, and those that only Kafka has under Kafka's. */
final class NativeConfigs {
    private final SortedMap<String, String> own = new TreeMap<>();
    private final SortedMap<String, String> kafka = new TreeMap<>();
    private final int featureLevel;

    NativeConfigs(Map<String, String> configs, int featureLevel) {
        this.featureLevel = featureLevel;
        configs.forEach((name, value) -> (followsKafka(name) ? kafka : own).put(name, value));
    }

    private static boolean followsKafka(String name) {
        return KafkaTopicConfigs.key(name) != null
                && !TierConfigs.NAMES.contains(name)
                && !KafkaTopicConfigs.OWN_LEVELS.containsKey(name);
    }

    List<String> problems() {
        List<String> problems = new ArrayList<>(TopicConfigs.problems(own));
        problems.addAll(KafkaTopicConfigs.problems(kafka, featureLevel));
        return problems;
    }

    /** The configs in the form that the controller expects. */
    SortedMap<String, String> forCommand() {
        SortedMap<String, String> command = TopicConfigs.canonical(own);
        command.putAll(KafkaTopicConfigs.forCommand(kafka));
        return command;
    }
}
