// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.metadata.control.KafkaTopicConfigs;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lets native calls set the topic config that allows dead letters, which is stored like Kafka's other configs. */
final class DeadLetterTopics {
    static final String ENABLE = "errors.deadletterqueue.group.enable";

    private DeadLetterTopics() {}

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
