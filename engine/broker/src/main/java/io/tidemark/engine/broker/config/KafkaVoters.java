// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.metadata.image.Endpoint;
import io.tidemark.text.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives {@code controller.quorum.voters} from the ways in which Kafka names a quorum. A node becomes the only voter only where
 * its file proves that it is alone, because the nodes of one cluster must not each found their own.
 */
final class KafkaVoters {
    private static final String VOTERS = ConfigKey.CONTROLLER_QUORUM_VOTERS.name();
    private static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";
    private static final String KAFKA_VOTER = "\\d+@(\\[[^,]*]|[^:,]+):\\d+";
    private static final String ONE_LOCAL_ADDRESS = "(localhost|127\\.0\\.0\\.1):\\d+(/[^,]*)?";

    private KafkaVoters() {}

    /** Sets the voters where they follow from the other settings, and adds what it assumed to {@code warnings}. */
    static void complete(Map<String, String> values, List<String> warnings) {
        try {
            NodeValues node = new NodeValues(ConfigKey.ALL.canonical(values));
            Optional<ListenerAddress> listener = ConfigKey.LISTENER_ROLES.node(node);
            if (listener.isEmpty() || !node.hasQuorumRole()) {
                return;
            }
            String given = values.getOrDefault(VOTERS, "");
            String voters = given.isEmpty() ? loneVoter(node) : given;
            List<String> entries =
                    Stream.of(voters.split(",", -1)).map(String::strip).toList();
            if (entries.stream().allMatch(entry -> entry.matches(KAFKA_VOTER))) {
                int port = node.advertisedListener().port();
                values.put(
                        VOTERS,
                        entries.stream().map(entry -> entry + ":" + port).collect(Collectors.joining(",")));
                values.remove(BOOTSTRAP);
                warnings.add("assuming " + VOTERS + "=" + values.get(VOTERS) + ", "
                        + (given.isEmpty()
                                ? "a cluster with one voter"
                                : "where each voter has this node's client port")
                        + "; set it to confirm or correct that");
            }
        } catch (IllegalArgumentException invalid) {
            // The check of each value reports it.
            return;
        }
    }

    /** This node in Kafka's form; empty if the cluster may have other voters. */
    private static String loneVoter(NodeValues node) {
        String bootstrap = node.explicit().getOrDefault(BOOTSTRAP, "");
        if (!bootstrap.isEmpty()) {
            return isOwn(HostPort.parse(bootstrap), node) ? node.nodeId() + "@" + bootstrap : "";
        }
        // Without any listener, the node is out of reach of other machines.
        boolean isLocal = node.explicit().getOrDefault("zookeeper.connect", "").matches(ONE_LOCAL_ADDRESS)
                && Stream.of(ConfigKey.LISTENERS, ConfigKey.ADVERTISED_LISTENERS, ConfigKey.CONTROLLER_LISTENER)
                        .noneMatch(key -> node.isSet(key.name()));
        return isLocal ? node.nodeId() + "@127.0.0.1:9093" : "";
    }

    private static boolean isOwn(HostPort address, NodeValues node) {
        Endpoint raft = new Endpoint(address.host(), address.port());
        return node.get(ConfigKey.CONTROLLER_LISTENER)
                        .or(() -> ConfigKey.LISTENER_ROLES.raft(node).map(ListenerAddress::address))
                        .filter(bound -> bound.port() == raft.port())
                        .isPresent()
                && node.advertisedListener().host().equals(raft.host());
    }
}
