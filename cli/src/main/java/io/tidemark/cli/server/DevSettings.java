// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.text.HostPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of {@code tidemark dev}. Its defaults yield to the environment, that to {@code --set}, and that to
 * {@code --bind} and {@code --port}. The node's identity and directory come from none of them.
 */
final class DevSettings {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int DEFAULT_PORT = 9092;
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String VOTERS = "controller.quorum.voters";
    private static final Set<String> FIXED = Set.of(
            "node.id",
            "broker.id",
            "cluster.id",
            "log.dirs",
            "log.dir",
            "process.roles",
            "controller.listener",
            VOTERS);
    private static final Map<String, String> DEFAULTS = Map.of(
            "auto.create.topics.enable", "true",
            "group.initial.rebalance.delay.ms", "0",
            "min.insync.replicas", "1",
            "offsets.topic.num.partitions", "1",
            // No other broker can take over, so a paused or busy laptop should not cost the lease.
            "broker.session.timeout.ms", "6000",
            "broker.stall.timeout.ms", "0");

    private final Map<String, String> environment;
    private final Map<String, String> overrides;

    DevSettings(
            @Nullable String bind, @Nullable Integer port, Map<String, String> set, Map<String, String> environment) {
        this.environment = new HashMap<>(environment);
        this.overrides = new HashMap<>(set);
        for (String name : set.keySet()) {
            if (FIXED.contains(name)) {
                throw CommandException.usage(
                        "'tidemark dev' chooses " + name + " itself; use --dir, or run 'tidemark server'");
            }
        }
        Map<String, String> defaults = new HashMap<>(DEFAULTS);
        if (bind != null || port != null) {
            HostPort address = address(Objects.requireNonNullElse(bind, LOOPBACK), port);
            overrides.put(LISTENERS, address.toString());
            if (address.isWildcard()) {
                defaults.put(ADVERTISED, "localhost:" + address.port());
            }
        }
        for (String variable : environment.keySet()) {
            String key = NodeConfig.keyOf(variable).orElse("");
            defaults.remove(key);
            if (FIXED.contains(key)) {
                this.environment.remove(variable);
            }
        }
        for (NodeConfig.Key key : NodeConfig.keys()) {
            if (defaults.containsKey(key.name())) {
                this.environment.put(key.variable(), defaults.get(key.name()));
            }
        }
    }

    private static HostPort address(String host, @Nullable Integer given) {
        int port = Objects.requireNonNullElse(given, DEFAULT_PORT);
        if (port < 0 || port > 65_535) {
            throw CommandException.usage("--port must be 0 to 65535");
        }
        String bracketed = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
        try {
            return HostPort.parseListener(
                    bracketed + ":" + (port == 0 ? FreePorts.take(1).get(0) : port));
        } catch (IllegalArgumentException invalid) {
            throw CommandException.usage("--bind must be a host name or an IP address, without a port");
        }
    }

    NodeConfig load(DevDirectory data) throws ConfigException {
        Map<String, String> all = new HashMap<>(overrides);
        all.put("node.id", Integer.toString(DevDirectory.NODE_ID));
        all.put("cluster.id", data.clusterId());
        all.put("log.dirs", data.path().toString());
        return NodeConfig.loadDeriving(environment, all, DevSettings::soleVoter);
    }

    private static Map<String, String> soleVoter(Endpoint bound) {
        boolean isWildcard = new HostPort(bound.host(), bound.port()).isWildcard();
        int raftPort = FreePorts.take(2).stream()
                .filter(free -> free != bound.port())
                .findFirst()
                .orElseThrow();
        HostPort raft = new HostPort(isWildcard ? LOOPBACK : bound.host(), raftPort);
        return Map.of(
                VOTERS,
                DevDirectory.NODE_ID + "@" + raft + ":" + bound.port(),
                "controller.listener",
                LOOPBACK + ":" + raftPort);
    }
}
