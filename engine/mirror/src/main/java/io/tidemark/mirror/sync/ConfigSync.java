// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.TierConfigs;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tiers;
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
    /** These describe the source's brokers. */
    private static final List<String> NOT_COPIED = List.of(
            TopicConfigs.MIN_IN_SYNC_REPLICAS.name(),
            TopicConfigs.MIN_IN_SYNC_RACKS.name(),
            ReplicationThrottles.LEADER_REPLICAS,
            ReplicationThrottles.FOLLOWER_REPLICAS,
            "remote.storage.enable");

    /** As {@link #of(Map, int)} for the latest feature level. */
    public static ConfigSync of(Map<String, String> effective) {
        return of(effective, FeatureLevel.LATEST);
    }

    /** Filters a source topic's effective configs. The minimum ISR depends on the local replication factor. */
    public static ConfigSync of(Map<String, String> effective, int featureLevel) {
        ConfigSync sync = new ConfigSync(new TreeMap<>(), new ArrayList<>());
        new TreeMap<>(effective).forEach((key, value) -> {
            if (isCopied(key, value)) {
                Map<String, String> one = Collections.singletonMap(key, value);
                List<String> problems = KafkaTopicConfigs.problems(one, featureLevel);
                sync.rejected.addAll(problems);
                if (problems.isEmpty()) {
                    sync.accepted.putAll(KafkaTopicConfigs.canonical(one));
                }
            }
        });
        return sync;
    }

    /** Kafka reports some twenty configs at their defaults, which are the same here. */
    private static boolean isCopied(String key, String value) {
        TopicConfigKey<?> kafkaOnly = KafkaTopicConfigs.key(key);
        return !NOT_COPIED.contains(key)
                && (kafkaOnly == null ? TopicConfigs.has(key) : !value.equals(kafkaOnly.defaultText()));
    }

    /** The changes that bring a topic up to date. A tiered topic keeps its own tier configs, which describe this cluster's disks. */
    public List<ClusterCommand.ConfigChange> changesOf(TopicImage topic) {
        SortedMap<String, String> changed = new TreeMap<>(accepted);
        changed.entrySet().removeAll(topic.configs().entrySet());
        List<String> kept = Tiers.isEnabled(topic) ? TierConfigs.NAMES : List.of();
        changed.keySet().removeAll(kept);
        List<ClusterCommand.ConfigChange> changes = new ArrayList<>();
        KafkaTopicConfigs.forCommand(changed)
                .forEach((key, value) -> changes.add(new ClusterCommand.ConfigChange(topic.topicId(), key, value)));
        topic.configs().keySet().stream()
                .filter(key -> KafkaTopicConfigs.key(key) != null
                        && !NOT_COPIED.contains(key)
                        && !accepted.containsKey(key)
                        && !kept.contains(key))
                .forEach(key -> changes.add(new ClusterCommand.ConfigChange(topic.topicId(), key, null)));
        return changes;
    }
}
