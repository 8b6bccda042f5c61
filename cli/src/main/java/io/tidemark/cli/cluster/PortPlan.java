// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.metadata.ratis.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which ports the nodes of a local cluster listen on: three for each node, and optionally one for Kafka clients. */
public final class PortPlan {
    private static final int KINDS = 3;
    private static final int QUORUM_DISTANCE = 100;
    private static final int METRICS_DISTANCE = 200;

    private final int nodeCount;
    private final List<Integer> ports;

    private PortPlan(int nodeCount, List<Integer> ports) {
        this.nodeCount = nodeCount;
        this.ports = ports;
    }

    /**
     * Ports counted from a base: clients at base, quorum 100 above, metrics 200 above, one up for each further node.
     *
     * @param basePort 0 for any free ports
     */
    static PortPlan of(int nodeCount, int basePort, RandomGenerator random) {
        if (basePort == 0) {
            return free(nodeCount, random);
        }
        if (basePort < 1 || basePort + METRICS_DISTANCE + nodeCount > 65_535) {
            throw CommandException.usage("--base-port must be 1 to " + (65_535 - METRICS_DISTANCE - nodeCount));
        }
        List<Integer> ports = new ArrayList<>();
        for (int node = 0; node < nodeCount; node++) {
            ports.addAll(
                    List.of(basePort + node, basePort + QUORUM_DISTANCE + node, basePort + METRICS_DISTANCE + node));
        }
        return new PortPlan(nodeCount, ports);
    }

    private static PortPlan free(int nodeCount, RandomGenerator random) {
        try {
            return new PortPlan(nodeCount, FreePorts.take(nodeCount * KINDS, random));
        } catch (IllegalStateException none) {
            throw CommandException.failed(String.valueOf(none.getMessage()));
        }
    }

    /** Free ports for so many nodes. */
    public static PortPlan anyFree(int nodeCount) {
        return free(nodeCount, RandomGenerator.getDefault());
    }

    /**
     * Adds a Kafka port for each node. It has no fixed distance from the base port, because clusters may be placed side by side
     * at any distance that keeps their other ports apart.
     *
     * @param firstPort the port of node 1; 0 for any free ports
     */
    public PortPlan withKafka(int firstPort) {
        if (firstPort < 0 || firstPort > 65_536 - nodeCount) {
            throw CommandException.usage("--kafka-port must be 0 to " + (65_536 - nodeCount));
        }
        Stream<Integer> candidates = firstPort == 0
                ? anyFree(2 * nodeCount).ports.stream()
                : IntStream.range(firstPort, firstPort + nodeCount).boxed();
        List<Integer> kafka = candidates
                .filter(port -> !ports.contains(port))
                .limit(nodeCount)
                .toList();
        if (kafka.size() < nodeCount) {
            throw CommandException.usage("--kafka-port " + firstPort
                    + " overlaps the cluster's other ports: change it, or move those with --base-port");
        }
        return new PortPlan(
                nodeCount, Stream.concat(ports.stream(), kafka.stream()).toList());
    }

    /** Names each node's client port as its port for Kafka clients. */
    PortPlan withKafkaOnClientPorts() {
        Stream<Integer> clientPorts = IntStream.rangeClosed(1, nodeCount).mapToObj(this::clientPort);
        return new PortPlan(
                nodeCount, Stream.concat(ports.stream(), clientPorts).toList());
    }

    /** Refuses when something listens on one of the ports already. */
    void requireFree() {
        for (int port : ports) {
            if (!FreePorts.isFree(port)) {
                throw CommandException.failed("port " + port + " of " + LocalNode.HOST
                        + " is in use: stop the process that uses it, or choose other ports with "
                        + (ports.indexOf(port) < nodeCount * KINDS ? "--base-port" : "--kafka-port"));
            }
        }
    }

    int nodeCount() {
        return nodeCount;
    }

    /** Where a node, counted from 1, serves clients. */
    public int clientPort(int nodeId) {
        return ports.get((nodeId - 1) * KINDS);
    }

    /** Where it is part of the quorum. */
    public int quorumPort(int nodeId) {
        return ports.get((nodeId - 1) * KINDS + 1);
    }

    /** The port of a node's HTTP endpoint. */
    public int metricsPort(int nodeId) {
        return ports.get((nodeId - 1) * KINDS + 2);
    }

    /** Where it serves Kafka clients; 0 if the plan has no such ports. */
    public int kafkaPort(int nodeId) {
        return ports.size() > nodeCount * KINDS ? ports.get(nodeCount * KINDS + nodeId - 1) : 0;
    }
}
