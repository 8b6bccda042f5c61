// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configs that a mirror topic takes from its source. Defaults are copied too, because the target's may differ.
 *
 * @param accepted the values to set
 * @param rejected one line for each known config whose value this cluster does not accept
 */
public record ConfigSync(SortedMap<String, String> accepted, List<String> rejected) {
    /** Filters a source topic's effective configs. The minimum ISR depends on the local replication factor. */
    public static ConfigSync of(Map<String, String> effective) {
        ConfigSync sync = new ConfigSync(new TreeMap<>(), new ArrayList<>());
        new TreeMap<>(effective).forEach((key, value) -> {
            if (TopicConfigs.problem(key) == null && !key.equals(TopicConfigs.MIN_IN_SYNC_REPLICAS.name())) {
                Map<String, String> one = Collections.singletonMap(key, value);
                List<String> problems = TopicConfigs.problems(one);
                sync.rejected.addAll(problems);
                if (problems.isEmpty()) {
                    sync.accepted.putAll(TopicConfigs.canonical(one));
                }
            }
        });
        return sync;
    }

    /** The changes that bring a topic up to date. */
    public List<ClusterCommand.ConfigChange> changesOf(TopicImage topic) {
        return accepted.entrySet().stream()
                .filter(config -> !config.getValue().equals(topic.configs().get(config.getKey())))
                .map(config -> new ClusterCommand.ConfigChange(topic.topicId(), config.getKey(), config.getValue()))
                .toList();
    }
}
