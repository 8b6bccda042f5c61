// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.client.metadata.ClientConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings of a cluster's nodes and clients. {@code credentials} is null for a plaintext cluster. */
record ClusterSettings(
        ClusterSetup setup, List<NodePlan> nodes, @Nullable ClusterCredentials credentials) {
    /** Also writes the certificates of a secured cluster. */
    static ClusterSettings create(ClusterSetup setup, List<NodePlan> nodes) throws IOException {
        if (!setup.isSecure()) {
            return new ClusterSettings(setup, nodes, null);
        }
        ClusterCredentials credentials = new ClusterCredentials(setup.directory());
        List<NodePlan> enrolled = new ArrayList<>();
        for (NodePlan node : nodes) {
            enrolled.add(credentials.enroll(node));
        }
        return new ClusterSettings(setup, enrolled, credentials);
    }

    String properties(NodePlan node, String clusterId) {
        Map<String, String> values = new TreeMap<>(setup.config());
        values.putAll(node.layout(nodes.stream()
                        .filter(plan -> setup.isVoter(plan.nodeId()))
                        .map(NodePlan::voter)
                        .toList())
                .clusterId(clusterId)
                .settings());
        values.putAll(node.listeners(setup));
        values.put("broker.rack", setup.rackOf(node));
        if (credentials != null) {
            values.putAll(credentials.nodeSettings(node.nodeId()));
            values.computeIfPresent("super.users", setup.config()::getOrDefault);
        }
        return PropertiesText.of(values);
    }

    ClientConfig administrator() {
        return credentials == null ? anonymous() : credentials.asAdministrator(anonymous());
    }

    ClientConfig workload() {
        return credentials == null ? anonymous() : credentials.asWorkload(anonymous());
    }

    private ClientConfig anonymous() {
        return ClientConfig.of(nodes.stream().map(NodePlan::address).collect(Collectors.joining(",")))
                .with("auto.offset.reset", "earliest")
                .with("delivery.timeout.ms", "30000")
                .with("request.timeout.ms", "3000")
                .with("max.block.ms", "10000");
    }
}
