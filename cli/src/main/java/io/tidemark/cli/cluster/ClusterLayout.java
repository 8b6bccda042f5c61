// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.terminal.ClusterDirectory;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.disk.PrivatePaths;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a local cluster consists of, as written in its directory.
 *
 * @param directory the cluster's directory, absolute
 * @param clusterId cluster id
 * @param nodes nodes by id
 * @param isSecure whether it was created with TLS and ACLs
 * @param hasTwoSites whether it was created across two sites
 */
public record ClusterLayout(
        Path directory, String clusterId, List<LocalNode> nodes, boolean isSecure, boolean hasTwoSites) {
    /** A cluster in one site. */
    public ClusterLayout(Path directory, String clusterId, List<LocalNode> nodes, boolean isSecure) {
        this(directory, clusterId, nodes, isSecure, false);
    }

    /** Plans a new cluster; nothing is written yet. */
    static ClusterLayout plan(Path directory, String clusterId, PortPlan ports) {
        Path absolute = directory.toAbsolutePath().normalize();
        List<LocalNode> nodes = new ArrayList<>();
        for (int nodeId = 1; nodeId <= ports.nodeCount(); nodeId++) {
            nodes.add(new LocalNode(
                    nodeId,
                    LocalNode.directoryOf(absolute, nodeId),
                    ports.clientPort(nodeId),
                    ports.quorumPort(nodeId),
                    ports.metricsPort(nodeId),
                    ports.kafkaPort(nodeId)));
        }
        return new ClusterLayout(absolute, clusterId, List.copyOf(nodes), false);
    }

    /** The same plan with TLS and ACLs. */
    ClusterLayout secured() {
        return new ClusterLayout(directory, clusterId, nodes, true, hasTwoSites);
    }

    /** The same plan with the racks and roles of {@link LocalSites}. */
    ClusterLayout acrossTwoSites() {
        return new ClusterLayout(directory, clusterId, nodes, isSecure, true);
    }

    /** The nodes of a site; none unless the cluster has two. */
    public List<LocalNode> site(String rack) {
        return nodes.stream().filter(node -> rack.equals(rackOf(node))).toList();
    }

    @Nullable
    String rackOf(LocalNode node) {
        return hasTwoSites ? LocalSites.rackOf(node) : null;
    }

    boolean isBroker(LocalNode node) {
        return !hasTwoSites || LocalSites.isBroker(node);
    }

    List<LocalNode> brokers() {
        return nodes.stream().filter(this::isBroker).toList();
    }

    /** Whether a directory holds a cluster. */
    static boolean exists(Path directory) {
        return Files.exists(ClusterDirectory.file(directory));
    }

    /** Reads the cluster of a directory. */
    static ClusterLayout read(Path directory) {
        if (!exists(directory)) {
            throw CommandException.failed(directory
                    + " contains no cluster: create one with 'tidemark cluster start --dir " + directory + "'");
        }
        Path absolute = directory.toAbsolutePath().normalize();
        try {
            JsonObject json = ClusterDirectory.read(absolute);
            List<LocalNode> nodes = new ArrayList<>();
            for (JsonElement node : json.getAsJsonArray("nodes")) {
                nodes.add(LocalNode.fromJson(absolute, node.getAsJsonObject()));
            }
            boolean isSecure =
                    json.has("secure") && json.getAsJsonPrimitive("secure").getAsBoolean();
            boolean hasTwoSites =
                    json.has("twoSites") && json.getAsJsonPrimitive("twoSites").getAsBoolean();
            if (hasTwoSites && nodes.size() != LocalSites.NODE_COUNT) {
                throw new IllegalStateException("two sites have five nodes");
            }
            return new ClusterLayout(
                    absolute, json.get("clusterId").getAsString(), List.copyOf(nodes), isSecure, hasTwoSites);
        } catch (NullPointerException | ClassCastException | IllegalStateException | NumberFormatException e) {
            throw CommandException.failed(ClusterDirectory.file(absolute) + " is damaged: restore it, or start a new"
                    + " cluster in another directory");
        }
    }

    /** Writes each node's configuration with the user's settings, formats its data directory, and last writes the cluster's file.
     * Writes nothing if the settings are invalid. */
    void create(NodeSettings settings) throws IOException {
        LocalSecurity security = new LocalSecurity(this);
        if (isSecure) {
            security.requireUnused();
        }
        Map<LocalNode, String> configs = new HashMap<>();
        for (LocalNode node : nodes) {
            configs.put(node, settings.applyTo(properties(node) + (isSecure ? security.nodeProperties(node) : "")));
        }
        for (LocalNode node : nodes) {
            PrivatePaths.createDirectory(node.directory());
            Files.createDirectories(node.logFile().getParent());
            Files.writeString(node.configFile(), configs.get(node));
            DirectoryFormat.format(node.dataDirectory(), clusterId, node.nodeId());
        }
        if (isSecure) {
            security.create();
        }
        String json = Json.pretty(toJson());
        Files.writeString(ClusterDirectory.file(directory), json + "\n");
    }

    /** Where clients find the cluster. */
    public String bootstrap() {
        return brokers().stream().map(LocalNode::address).collect(Collectors.joining(","));
    }

    /** Where Kafka clients find the cluster; null if no node serves them. */
    public @Nullable String kafkaBootstrap() {
        List<String> addresses = brokers().stream()
                .map(LocalNode::kafkaAddress)
                .filter(Objects::nonNull)
                .toList();
        return addresses.isEmpty() ? null : String.join(",", addresses);
    }

    /** A node by id. */
    public LocalNode node(int nodeId) {
        return nodes.stream()
                .filter(node -> node.nodeId() == nodeId)
                .findFirst()
                .orElseThrow(() -> CommandException.usage(
                        "there is no node " + nodeId + " in " + directory + ", only 1 to " + nodes.size()));
    }

    private Stored toJson() {
        return new Stored(
                clusterId,
                bootstrap(),
                isSecure,
                hasTwoSites,
                nodes.stream().map(LocalNode::toJson).toList());
    }

    private record Stored(
            String clusterId, String bootstrap, boolean secure, boolean twoSites, List<LocalNode.Stored> nodes) {}

    private String properties(LocalNode node) {
        List<VoterAddress> voters = nodes.stream()
                .filter(each -> !hasTwoSites || LocalSites.isVoter(each))
                .map(each -> NodeLayout.voter(each.nodeId(), LocalNode.HOST, each.quorumPort(), each.clientPort()))
                .toList();
        Map<String, String> settings = new NodeLayout(node.nodeId(), node.address(), node.dataDirectory(), voters)
                .clusterId(clusterId)
                .metricsListener(node.metricsAddress())
                .settings();
        settings.put("auto.create.topics.enable", "true");
        settings.put("group.initial.rebalance.delay.ms", "0");
        if (hasTwoSites) {
            settings.put("broker.rack", LocalSites.rackOf(node));
        }
        if (!isBroker(node)) {
            settings.put("process.roles", "quorum");
        } else if (node.kafkaPort() != 0 && node.kafkaPort() != node.clientPort()) {
            settings.put("kafka.listener", LocalNode.HOST + ":" + node.kafkaPort());
        }
        return "# Written by `tidemark cluster start`. Changes take effect when the node restarts.\n"
                + PropertiesText.of(settings);
    }

    /** A node's directory has its settings and its log. */
    void closeToOthers() {
        nodes.forEach(node -> PrivatePaths.restrict(node.directory()));
    }
}
