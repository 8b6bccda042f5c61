// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lets native calls set the topic config that allows dead letters, which is stored like Kafka's other configs. */
final class DeadLetterTopics {
    private static final String ENABLE = "errors.deadletterqueue.group.enable";

    private DeadLetterTopics() {}

    /** The problems of the other configs in a native call. The controller checks this one. */
    static List<String> problems(Map<String, String> configs) {
        Map<String, String> others = new TreeMap<>(configs);
        others.remove(ENABLE);
        return TopicConfigs.problems(others);
    }

    /** The configs of a native command, with that one in the form that the controller expects of it. */
    static SortedMap<String, String> forCommand(Map<String, String> configs, int featureLevel) {
        SortedMap<String, String> command = new TreeMap<>(configs);
        String value = command.remove(ENABLE);
        if (value != null) {
            command.putAll(KafkaTopicConfigs.forCommand(Map.of(ENABLE, value), featureLevel));
        }
        return command;
    }
}
