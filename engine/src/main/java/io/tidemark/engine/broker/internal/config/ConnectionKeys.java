// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.internal.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.StartupException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** The node's limits on the connections of one address, with Kafka's names. */
public final class ConnectionKeys {
    private final Setting<Long> perAddress;
    private final Setting<Optional<Map<String, Integer>>> overrides;

    ConnectionKeys(Settings all) {
        perAddress = all.define(
                "max.connections.per.ip",
                "2147483647",
                ValueType.number(0, Integer.MAX_VALUE),
                "Client connections of one address, over gRPC and Kafka's protocol together.");
        overrides = all.define(
                "max.connections.per.ip.overrides",
                "",
                ValueType.of("HOST:COUNT entries separated by commas", ConnectionKeys::parse)
                        .optional(),
                "Other limits for some addresses. Host names are resolved when the node starts.");
    }

    private static Map<String, Integer> parse(String text) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        for (String entry : text.strip().split("\\s*,\\s*", -1)) {
            if (!entry.matches("\\S+:\\d{1,10}") || Long.parseLong(countOf(entry)) > Integer.MAX_VALUE) {
                throw new IllegalArgumentException(
                        "must be HOST:COUNT entries separated by commas, such as 10.0.0.7:200");
            }
            limits.put(entry.substring(0, entry.lastIndexOf(':')), Integer.parseInt(countOf(entry)));
        }
        return limits;
    }

    private static String countOf(String entry) {
        return entry.substring(entry.lastIndexOf(':') + 1);
    }

    public void check(NodeValues config) throws ConfigException {
        if (config.number(perAddress) == 0 && config.get(overrides).isEmpty()) {
            throw new ConfigException(
                    "max.connections.per.ip=0 needs max.connections.per.ip.overrides; otherwise no client can connect");
        }
    }

    public ToIntFunction<InetAddress> byAddress(NodeValues config) throws StartupException {
        Map<InetAddress, Integer> limits = new HashMap<>();
        for (Map.Entry<String, Integer> entry :
                config.get(overrides).orElse(Map.of()).entrySet()) {
            try {
                for (InetAddress address : InetAddress.getAllByName(entry.getKey())) {
                    limits.put(address, entry.getValue());
                }
            } catch (UnknownHostException unknown) {
                throw new StartupException(
                        "cannot resolve " + entry.getKey() + "; correct max.connections.per.ip.overrides", unknown);
            }
        }
        int others = (int) config.number(perAddress);
        return address -> limits.getOrDefault(address, others);
    }
}
