// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import io.tidemark.cli.cluster.PortPlan;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A node to run.
 *
 * @param nodeId node id, from 1
 * @param directory the directory of its configuration, data and log
 * @param host address that its process binds
 * @param ports ports that its process binds
 * @param reachedHost address at which others reach it
 * @param reachedPorts ports where others reach it
 * @param https how the harness reads its protected pages; null if it has no TLS
 */
public record NodePlan(
        int nodeId,
        Path directory,
        String host,
        Ports ports,
        String reachedHost,
        Ports reachedPorts,
        @Nullable SSLSocketFactory https) {
    /** A node without TLS. */
    public NodePlan(int nodeId, Path directory, String host, Ports ports, String reachedHost, Ports reachedPorts) {
        this(nodeId, directory, host, ports, reachedHost, reachedPorts, null);
    }

    NodePlan withHttps(SSLSocketFactory sockets) {
        return new NodePlan(nodeId, directory, host, ports, reachedHost, reachedPorts, sockets);
    }

    /**
     * Ports of a node.
     *
     * @param broker gRPC listener
     * @param quorum listener of the metadata quorum
     * @param metrics HTTP listener of metrics and state
     * @param kafka Kafka listener, if the cluster has one
     */
    public record Ports(int broker, int quorum, int metrics, int kafka) {
        /** Without a Kafka listener. */
        public Ports(int broker, int quorum, int metrics) {
            this(broker, quorum, metrics, 0);
        }

        /** Distinct free loopback ports for the given number of nodes. */
        static List<Ports> free(int nodeCount) {
            PortPlan plan = PortPlan.anyFree(nodeCount).withKafka(0);
            return IntStream.rangeClosed(1, nodeCount)
                    .mapToObj(id -> new Ports(
                            plan.clientPort(id), plan.quorumPort(id), plan.metricsPort(id), plan.kafkaPort(id)))
                    .toList();
        }
    }

    /** Its rack, which it shares with no other node. */
    public String rack() {
        return "rack-" + nodeId;
    }

    /** The data directory. */
    public Path dataDirectory() {
        return directory.resolve("data");
    }

    /** The file that receives its output. */
    public Path logFile() {
        return directory.resolve("node.log");
    }

    Path configFile() {
        return directory.resolve("node.properties");
    }

    /** Its address for clients. */
    public String address() {
        return reachedHost + ":" + reachedPorts.broker();
    }

    /** Its address for Kafka clients. */
    public String kafkaAddress() {
        return reachedHost + ":" + reachedPorts.kafka();
    }

    VoterAddress voter() {
        return NodeLayout.voter(nodeId, reachedHost, reachedPorts.quorum(), reachedPorts.broker());
    }

    NodeLayout layout(List<VoterAddress> voters) {
        return new NodeLayout(nodeId, host + ":" + ports.broker(), dataDirectory(), voters)
                .metricsListener(host + ":" + ports.metrics());
    }

    /** Its further listeners, and the addresses at which the network forwards to it. */
    Map<String, String> listeners(ClusterSetup setup) {
        Map<String, String> values = new TreeMap<>();
        values.put("advertised.listeners", address());
        if (!host.startsWith("127.")) {
            // Only the run's own network namespaces reach that address.
            values.put("insecure", "true");
        }
        if (setup.hasKafka()) {
            values.put("kafka.listener", host + ":" + ports.kafka());
            values.put("kafka.advertised.listener", kafkaAddress());
        }
        if (setup.isVoter(nodeId)) {
            values.put("controller.listener", host + ":" + ports.quorum());
        }
        return values;
    }
}
