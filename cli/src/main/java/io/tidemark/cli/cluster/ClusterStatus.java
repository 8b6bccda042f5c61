// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A local cluster at one moment.
 *
 * @param layout what it consists of
 * @param controllerId node id of the active controller; -1 when not known
 * @param nodes what each node does, by id
 */
public record ClusterStatus(ClusterLayout layout, int controllerId, List<NodeStatus> nodes) {
    /**
     * A node at one moment.
     *
     * @param node the node
     * @param pid process id; empty when it has no process
     * @param state what it does
     */
    public record NodeStatus(LocalNode node, OptionalLong pid, NodeState state) {}

    /** Whether every node may lead and the quorum has a leader. */
    public boolean isHealthy() {
        return controllerId >= 0 && nodes.stream().allMatch(node -> node.state() == NodeState.up);
    }

    Result toJson() {
        return new Result(
                layout.clusterId(),
                layout.directory().toString(),
                layout.bootstrap(),
                layout.kafkaBootstrap(),
                layout.isSecure() ? new LocalSecurity(layout).locations() : null,
                controllerId,
                isHealthy(),
                nodes.stream().map(this::nodeJson).toList());
    }

    record Result(
            String clusterId,
            String directory,
            String bootstrap,
            @Nullable String kafkaBootstrap,
            @Json.OmitNull LocalSecurity.@Nullable Locations security,
            int controller,
            boolean healthy,
            List<NodeJson> nodes) {}

    private NodeJson nodeJson(NodeStatus status) {
        LocalNode node = status.node();
        return new NodeJson(
                node.nodeId(),
                node.address(),
                status.pid().isPresent() ? status.pid().getAsLong() : null,
                status.state(),
                node.quorumAddress(),
                node.metricsAddress(),
                node.directory().toString(),
                node.logFile().toString(),
                layout.rackOf(node));
    }

    record NodeJson(
            int id,
            String address,
            @Nullable Long pid,
            NodeState state,
            String quorumAddress,
            String metricsAddress,
            String directory,
            String log,
            @Json.OmitNull @Nullable String rack) {}

    void print(Terminal terminal) {
        terminal.line("Cluster " + layout.clusterId() + " in " + layout.directory());
        terminal.line("Bootstrap " + layout.bootstrap() + ", controller "
                + (controllerId < 0 ? "none" : "node " + controllerId));
        Table table = new Table("NODE", "STATE", "PID", "ADDRESS", "METRICS");
        for (NodeStatus status : nodes) {
            table.row(
                    status.node().nodeId(),
                    status.state(),
                    status.pid().isPresent() ? status.pid().getAsLong() : "-",
                    status.node().address(),
                    status.node().metricsAddress());
        }
        table.print(terminal);
        if (layout.hasTwoSites()) {
            terminal.line(LocalSites.SUMMARY);
        }
        String kafka = layout.kafkaBootstrap();
        if (kafka != null) {
            terminal.line("Kafka clients connect to " + kafka);
        }
        if (layout.isSecure()) {
            new LocalSecurity(layout).print(terminal);
        }
    }
}
