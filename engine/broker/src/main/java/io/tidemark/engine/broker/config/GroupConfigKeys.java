// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Settings;
import io.tidemark.metadata.image.GroupConfigKey;
import io.tidemark.metadata.image.GroupConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The node's defaults and bounds for the configs of groups, with Kafka's names. */
public final class GroupConfigKeys {
    private final List<String> names = new ArrayList<>();

    GroupConfigKeys(Settings all) {
        for (GroupConfigKey key : GroupConfigs.keys()) {
            if (key.nodeDefault() != null) {
                define(
                        all,
                        key.nodeDefault(),
                        key.defaultOn(Map.of()),
                        key,
                        key.setting().documentation() + " A group can override it.");
            }
            GroupConfigKey.Bounds bounds = key.bounds();
            if (bounds != null) {
                define(
                        all,
                        bounds.minName(),
                        "" + bounds.min(),
                        key,
                        "Lowest " + key.name() + " that a group may set.");
                define(
                        all,
                        bounds.maxName(),
                        "" + bounds.max(),
                        key,
                        "Highest " + key.name() + " that a group may set.");
            }
        }
    }

    private void define(Settings all, String name, String usual, GroupConfigKey key, String documentation) {
        if (all.named(name) == null) {
            all.define(name, usual, key.setting().type(), documentation);
        }
        names.add(name);
    }

    /** Those of the settings that are set explicitly, for {@link GroupConfigs#inForce}. */
    public Map<String, String> values(NodeValues config) {
        Map<String, String> values = new TreeMap<>(config.explicit());
        values.keySet().retainAll(names);
        return values;
    }

    /** The node's topic defaults together with {@link #values}. Their names do not overlap. */
    public Map<String, String> withTopicDefaults(NodeValues config, Map<String, String> topicDefaults) {
        Map<String, String> values = values(config);
        values.putAll(topicDefaults);
        return values;
    }
}
