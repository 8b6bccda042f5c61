// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Three voters and a broker-only node, whose settings can change at each restart. */
final class RollingCluster implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3, 4);
    private static final int VOTERS = 3;

    private final Path directory;
    private final List<Integer> ports = FreePorts.take(IDS.size() + VOTERS);
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    RollingCluster(Path directory) throws IOException {
        this.directory = directory;
        for (int id : IDS) {
            DirectoryFormat.format(directory.resolve("node-" + id), "rolling", id);
        }
    }

    int port(int id) {
        return ports.get(id - 1);
    }

    int raftPort(int id) {
        return ports.get(IDS.size() + id - 1);
    }

    String bootstrapServers() {
        return IDS.stream().map(id -> "127.0.0.1:" + port(id)).collect(Collectors.joining(","));
    }

    NodeConfig config(int id, Map<String, String> settings) throws ConfigException {
        Map<String, String> all = new TreeMap<>(settings);
        List<VoterAddress> voters = IDS.stream()
                .limit(VOTERS)
                .map(voter -> NodeLayout.voter(voter, "127.0.0.1", raftPort(voter), port(voter)))
                .toList();
        all.putAll(new NodeLayout(id, "127.0.0.1:" + port(id), directory.resolve("node-" + id), voters).settings());
        return NodeConfig.load(null, Map.of(), all);
    }

    void start(int id, Map<String, String> settings) throws ConfigException, StartupException {
        nodes.put(id, Node.start(config(id, settings), (reason, cause) -> faults.add(reason)));
    }

    void stop(int id) {
        Objects.requireNonNull(nodes.remove(id)).stop();
    }

    boolean isReady() {
        return nodes.values().stream().allMatch(node -> node.notReady().isEmpty());
    }

    @Override
    public void close() {
        nodes.values().forEach(Node::abandon);
        nodes.clear();
        assertThat(faults).isEmpty();
    }
}
