// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration of a test cluster.
 *
 * @param home the directory of the unpacked distribution
 * @param directory the directory for all files of the cluster
 * @param nodeCount number of nodes; the first three are brokers and voters, others only brokers
 * @param storage the storage that backs the data directories
 * @param jvmOptions more options for every node's JVM
 * @param hasSeams whether the nodes run the agent that injects clock jumps and disk failures
 * @param config settings for every node, in addition to those that the harness generates
 */
public record ClusterSetup(
        Path home,
        Path directory,
        int nodeCount,
        Storage storage,
        List<String> jvmOptions,
        boolean hasSeams,
        Map<String, String> config) {
    private static final int VOTERS = 3;

    /** Makes the paths absolute, because each node runs in its own working directory. */
    public ClusterSetup {
        home = home.toAbsolutePath();
        directory = directory.toAbsolutePath();
    }

    /** Three nodes with timeouts short enough for a fault to show within seconds. One node coordinates all groups. */
    public static ClusterSetup threeNodes(Path home, Path directory) {
        Map<String, String> config = Map.of(
                "log.scrub.interval.ms",
                "1000",
                "replica.lag.time.max.ms",
                "3000",
                "offsets.topic.num.partitions",
                "1",
                "offsets.topic.replication.factor",
                "3",
                "group.consumer.session.timeout.ms",
                "3000",
                "group.consumer.heartbeat.interval.ms",
                "500");
        return new ClusterSetup(home, directory, 3, Storage.PLAIN, List.of(), false, config);
    }

    /** With another kind of storage. */
    public ClusterSetup on(Storage other) {
        return new ClusterSetup(home, directory, nodeCount, other, jvmOptions, hasSeams, config);
    }

    /** With one more setting on every node, unless it is set already. */
    public ClusterSetup withDefault(String key, String value) {
        Map<String, String> more = new TreeMap<>(config);
        more.putIfAbsent(key, value);
        return new ClusterSetup(home, directory, nodeCount, storage, jvmOptions, hasSeams, more);
    }

    /** With a Kafka listener on every node; the harness fills in its addresses. */
    public ClusterSetup withKafka() {
        return withDefault("kafka.listener", "");
    }

    /** Whether the nodes have Kafka listeners. */
    public boolean hasKafka() {
        return config.containsKey("kafka.listener");
    }

    /** With TLS, required logins and enforced ACLs; the harness fills in the certificates. */
    public ClusterSetup secured() {
        return withDefault("ssl.certificate.location", "").withDefault("ssl.reload.interval.ms", "1000");
    }

    /** Whether the harness secures the cluster. */
    public boolean isSecure() {
        return "".equals(config.get("ssl.certificate.location"));
    }

    /** With other options for the JVMs. */
    public ClusterSetup with(List<String> options) {
        return new ClusterSetup(home, directory, nodeCount, storage, options, hasSeams, config);
    }

    /** With additional broker-only nodes, and with or without the fault injection agent in each node. */
    public ClusterSetup having(int extraBrokers, boolean seams) {
        return new ClusterSetup(home, directory, nodeCount + extraBrokers, storage, jvmOptions, seams, config);
    }

    /** With these racks, in the order of the node ids. Otherwise each node has a rack of its own. */
    public ClusterSetup inRacks(String... racks) {
        return withDefault("broker.rack", String.join(",", racks));
    }

    String rackOf(NodePlan node) {
        String racks = config.get("broker.rack");
        return racks == null ? node.rack() : racks.split(",", -1)[node.nodeId() - 1];
    }

    /** Whether a node votes in the metadata quorum. */
    public boolean isVoter(int nodeId) {
        return nodeId <= VOTERS;
    }
}
