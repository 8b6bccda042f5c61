// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The node's limits on client connections, with Kafka's names. */
public final class ConnectionKeys {
    private final Setting<Long> total;
    private final Setting<Long> perAddress;
    private final Setting<Optional<Map<String, Integer>>> overrides;
    private final Setting<Boolean> dynamic;

    ConnectionKeys(Settings all) {
        total = all.define(
                StoredLimits.TOTAL,
                "2147483647",
                StoredLimits.TOTAL_TYPE,
                "Client connections, over gRPC and Kafka's protocol together. Memory and file descriptors can set a"
                        + " lower limit.");
        perAddress = all.define(
                StoredLimits.PER_ADDRESS,
                "2147483647",
                StoredLimits.PER_ADDRESS_TYPE,
                "Client connections of one address, over gRPC and Kafka's protocol together.");
        overrides = all.define(
                StoredLimits.OVERRIDES,
                "",
                StoredLimits.OVERRIDES_TYPE.optional(),
                "Other limits for some addresses. Host names are resolved when the node starts.");
        dynamic = all.define(
                "max.connections.dynamic.enable",
                "true",
                ValueType.BOOLEAN,
                "Whether the limits on connections that are stored in the cluster override this node's. Set it to"
                        + " false if they lock you out.");
    }

    public void check(NodeValues config) throws InvalidConfig {
        if (config.number(perAddress) == 0 && config.get(overrides).isEmpty()) {
            throw new InvalidConfig(
                    "max.connections.per.ip=0 needs max.connections.per.ip.overrides; otherwise no client can connect");
        }
    }

    /** Adds this node's own limits per address to other settings. */
    public Map<String, String> withLimits(NodeValues config, Map<String, String> others) {
        Map<String, String> all = new HashMap<>(others);
        all.put(StoredLimits.PER_ADDRESS, String.valueOf(config.number(perAddress)));
        all.put(StoredLimits.OVERRIDES, config.text(overrides));
        return all;
    }

    /**
     * Whether the stored limits per address would admit nobody on this broker, which therefore ignores them. The broker that
     * accepted them may have another file.
     */
    boolean isLockedOut(NodeValues config, Map<String, String> clusterConfigs) {
        return usesStored(config)
                && StoredLimits.refusesAll(clusterConfigs, config.nodeId(), withLimits(config, Map.of()));
    }

    private boolean usesStored(NodeValues config) {
        return config.hasBrokerRole() && config.get(dynamic);
    }

    /**
     * A limit's value at each level that sets it, starting with the one in force. Stored limits apply only to brokers. The entry
     * of this broker alone has its stored name.
     */
    public List<ConfigEntry> levels(NodeValues config, Map<String, String> clusterConfigs, String name) {
        Setting<?> key =
                switch (name) {
                    case StoredLimits.TOTAL -> total;
                    case StoredLimits.PER_ADDRESS -> perAddress;
                    default -> overrides;
                };
        boolean applies =
                usesStored(config) && (name.equals(StoredLimits.TOTAL) || !isLockedOut(config, clusterConfigs));
        return levels(config, applies ? clusterConfigs : Map.of(), key);
    }

    static List<ConfigEntry> levels(NodeValues config, Map<String, String> clusterConfigs, Setting<?> key) {
        String name = key.name();
        List<ConfigEntry> levels = new ArrayList<>();
        BiConsumer<@Nullable String, ConfigSource> add = (value, source) -> {
            if (value != null) {
                levels.add(ConfigEntry.newBuilder()
                        .setName(name)
                        .setDocumentation(key.documentation())
                        .setValue(value)
                        .setSource(source)
                        .build());
            }
        };
        String own = ReplicationThrottles.configName(config.nodeId(), name);
        add.accept(clusterConfigs.get(own), ConfigSource.CONFIG_SOURCE_CLUSTER);
        levels.replaceAll(level -> level.toBuilder().setName(own).build());
        add.accept(clusterConfigs.get(name), ConfigSource.CONFIG_SOURCE_CLUSTER);
        add.accept(config.isSet(name) ? config.text(key) : null, ConfigSource.CONFIG_SOURCE_NODE);
        add.accept(key.defaultText(), ConfigSource.CONFIG_SOURCE_DEFAULT);
        return levels;
    }
}
