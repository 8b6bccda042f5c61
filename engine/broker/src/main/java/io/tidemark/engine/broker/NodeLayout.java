// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Assembles the settings that place a node in a cluster, for programs that start nodes themselves. Not thread-safe. */
public final class NodeLayout {
    private final SortedMap<String, String> settings = new TreeMap<>();

    /**
     * A broker, which also votes if {@code voters} lists it.
     *
     * @param listener the {@code HOST:PORT} that it binds for clients and other nodes
     */
    public NodeLayout(int nodeId, String listener, Path dataDirectory, List<VoterAddress> voters) {
        boolean isVoter = voters.stream().anyMatch(voter -> voter.nodeId() == nodeId);
        settings.put("node.id", Integer.toString(nodeId));
        settings.put("process.roles", isVoter ? "broker,quorum" : "broker");
        settings.put("listeners", listener);
        settings.put("log.dirs", dataDirectory.toString());
        settings.put(
                "controller.quorum.voters",
                voters.stream()
                        .map(voter -> voter.nodeId() + "@" + voter.raft() + ":"
                                + voter.grpc().port())
                        .collect(Collectors.joining(",")));
    }

    /** A voter as other nodes reach it. */
    public static VoterAddress voter(int nodeId, String host, int quorumPort, int clientPort) {
        return new VoterAddress(nodeId, new Endpoint(host, quorumPort), new Endpoint(host, clientPort));
    }

    /** Sets the id of the cluster, which the data directory must match. */
    public NodeLayout clusterId(String id) {
        settings.put("cluster.id", id);
        return this;
    }

    /** Serves metrics and readiness at {@code HOST:PORT}. */
    public NodeLayout metricsListener(String address) {
        settings.put("metrics.listener", address);
        return this;
    }

    /** A new, modifiable map of the settings. */
    public SortedMap<String, String> settings() {
        return new TreeMap<>(settings);
    }
}
