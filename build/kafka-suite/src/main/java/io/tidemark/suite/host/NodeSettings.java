// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.host;

import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.NodeConfig;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Combines a test's settings with those that place a node in its cluster. */
final class NodeSettings {
    private static final Set<String> KNOWN =
            NodeConfig.keys().stream().map(NodeConfig.Key::name).collect(Collectors.toSet());

    /** These describe the nodes that Kafka's harness would have started. */
    private static final Set<String> OF_THE_HARNESS = Set.of(
            "node.id",
            "process.roles",
            "cluster.id",
            "listeners",
            "advertised.listeners",
            "log.dirs",
            "listener.security.protocol.map",
            "inter.broker.listener.name",
            "controller.listener.names",
            "controller.quorum.voters",
            "sasl.enabled.mechanisms",
            "super.users");

    /** Many nodes share a few processors, so a slow one has not failed. */
    private static final Map<String, String> FOR_A_BUSY_MACHINE = Map.of(
            "num.shards", "1",
            "broker.stall.timeout.ms", "0",
            "broker.heartbeat.interval.ms", "1000",
            "broker.session.timeout.ms", "9000");

    /** Kafka's behaviour, for the settings that it lacks and whose defaults differ. */
    private static final Map<String, String> KAFKA_DEFAULTS = Map.of(
            "delete.grace.ms", "0",
            "max.broker.partitions", "2147483647",
            "offsets.retention.keep.unread", "false",
            "group.share.auto.offset.reset", "latest",
            "group.share.isolation.level", "read_uncommitted",
            "errors.deadletterqueue.default.topic.enable", "false");

    private NodeSettings() {}

    /** Leaves out the settings that Tidemark lacks, and reports and leaves out those whose values it refuses. */
    static NodeConfig combine(Map<String, String> placement, Map<String, String> ofTest, Consumer<String> onRefusal)
            throws IOException {
        Map<String, String> wanted = new TreeMap<>(ofTest);
        wanted.keySet().retainAll(KNOWN);
        wanted.keySet().removeAll(OF_THE_HARNESS);
        while (true) {
            Map<String, String> all = new TreeMap<>(FOR_A_BUSY_MACHINE);
            all.putAll(KAFKA_DEFAULTS);
            all.putAll(wanted);
            all.putAll(placement);
            try {
                return NodeConfig.load(null, Map.of(), all);
            } catch (ConfigException refused) {
                String culprit = wanted.keySet().stream()
                        .filter(refused.getMessage()::contains)
                        .findFirst()
                        .orElseThrow(() -> new IOException(refused.getMessage()));
                onRefusal.accept(culprit + "=" + wanted.remove(culprit));
            }
        }
    }
}
