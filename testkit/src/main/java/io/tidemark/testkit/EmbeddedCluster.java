// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-process cluster for tests. It runs real nodes on loopback ports, with their logs in a temporary
 * directory that {@link #close} deletes. Each is a broker and a voter, unless a {@link #builder} separates the roles.
 * The JVM must run with {@link #JVM_OPTIONS}. Thread-safe.
 *
 * <pre>{@code
 * try (var cluster = EmbeddedCluster.of(3);
 *         var producer = Producer.create(cluster.clientConfig())) {
 *     ...
 * }
 * }</pre>
 */
public final class EmbeddedCluster implements AutoCloseable {
    /** The options that the test JVM needs, for example in Surefire's {@code argLine}. */
    public static final String JVM_OPTIONS = JvmOptions.NEEDED;

    private static final Duration READY_LIMIT = Duration.ofSeconds(60);
    private static final long POLL_NS = 20_000_000;

    /** Clusters that are open at the same time need distinct ids, so that one can mirror another. */
    private static final Map<String, Path> OPEN = new ConcurrentHashMap<>();

    private final Path directory;
    private final String clusterId;
    private final SortedMap<Integer, NodeConfig> configs = new ConcurrentSkipListMap<>();
    private final Map<Integer, Map<String, String>> nodeSettings = new TreeMap<>();
    private final SortedSet<Integer> brokerIds = new TreeSet<>();
    private final SortedMap<Integer, Node> running = new TreeMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private volatile @Nullable ClusterSecurity security;

    private EmbeddedCluster(Path directory) {
        this.directory = directory;
        String id = "embedded";
        for (int number = 2; OPEN.putIfAbsent(id, directory) != null; number++) {
            id = "embedded-" + number;
        }
        this.clusterId = id;
    }

    /**
     * Starts nodes 1 to {@code nodes} and waits until all are ready.
     *
     * @param nodes number of nodes, at least 1; three tolerate the loss of one
     * @throws IllegalStateException if the cluster does not start
     */
    public static EmbeddedCluster of(int nodes) {
        return of(nodes, Map.of());
    }

    /**
     * Starts a cluster with additional settings for every node.
     *
     * @throws IllegalStateException if a setting is invalid or the cluster does not start
     */
    public static EmbeddedCluster of(int nodes, Map<String, String> settings) {
        return builder().nodes(nodes).settings(settings).start();
    }

    /** Like {@link #of(int)}, with TLS, required authentication and enforced ACLs. See {@link #security}. */
    public static EmbeddedCluster secure(int nodes) {
        return secure(nodes, Map.of());
    }

    /** Starts a secured cluster with additional settings for every node, which override the generated security settings. */
    public static EmbeddedCluster secure(int nodes, Map<String, String> settings) {
        return builder().nodes(nodes).settings(settings).secure().start();
    }

    /** Describes a cluster with separate roles, or with settings that differ between nodes. */
    public static Builder builder() {
        return new Builder();
    }

    /** Describes a cluster. Ids count from 1: first the {@link #nodes}, then the {@link #brokers}, then the {@link #voters}. */
    public static final class Builder {
        private final Map<String, String> shared = new TreeMap<>();
        private final SortedMap<Integer, Map<String, String>> byNode = new TreeMap<>();
        private int nodes;
        private int brokers;
        private int voters;
        private boolean isSecure;

        private Builder() {}

        /** Sets the number of nodes that are both a broker and a voter; 0 by default. */
        public Builder nodes(int count) {
            nodes = count;
            return this;
        }

        /** Sets the number of nodes that are only a broker; 0 by default. */
        public Builder brokers(int count) {
            brokers = count;
            return this;
        }

        /** Sets the number of nodes that are only a voter; 0 by default. */
        public Builder voters(int count) {
            voters = count;
            return this;
        }

        /** Adds a setting for every node. The cluster itself chooses ids, roles, voters, listeners and directories. */
        public Builder set(String key, String value) {
            shared.put(key, value);
            return this;
        }

        /** Adds a setting for one node. It overrides any other value, including the cluster's choice of {@code log.dirs}. */
        public Builder set(int nodeId, String key, String value) {
            byNode.computeIfAbsent(nodeId, id -> new TreeMap<>()).put(key, value);
            return this;
        }

        /** Adds several settings for every node; see {@link #set(String, String)}. */
        public Builder settings(Map<String, String> settings) {
            shared.putAll(settings);
            return this;
        }

        /** Enables TLS, required authentication and ACLs. See {@link EmbeddedCluster#security}. */
        public Builder secure() {
            isSecure = true;
            return this;
        }

        /**
         * Starts all nodes and waits until they are ready.
         *
         * @throws IllegalArgumentException if there is no broker or no voter, or a setting is for a node that does not exist
         * @throws IllegalStateException if a setting is invalid or the cluster does not start
         */
        public EmbeddedCluster start() {
            if (nodes < 0 || brokers < 0 || voters < 0 || nodes + brokers < 1 || nodes + voters < 1) {
                throw new IllegalArgumentException("a cluster of " + nodes + " nodes, " + brokers + " brokers and "
                        + voters + " voters is not possible; ask for 1 or more nodes, or for both brokers and voters");
            }
            for (int nodeId : byNode.keySet()) {
                if (nodeId < 1 || nodeId > size()) {
                    throw new IllegalArgumentException(
                            "there is no node " + nodeId + " to configure, only 1 to " + size());
                }
            }
            return launch(this);
        }

        private int size() {
            return nodes + brokers + voters;
        }

        private boolean isBroker(int nodeId) {
            return nodeId <= nodes + brokers;
        }

        private boolean isVoter(int nodeId) {
            return nodeId <= nodes || !isBroker(nodeId);
        }
    }

    private static EmbeddedCluster launch(Builder plan) {
        JvmOptions.require();
        EmbeddedCluster cluster;
        try {
            cluster = new EmbeddedCluster(Files.createTempDirectory("tidemark-embedded"));
        } catch (IOException refused) {
            throw new UncheckedIOException("no directory for a cluster", refused);
        }
        try {
            if (plan.isSecure) {
                cluster.security = new ClusterSecurity(cluster, cluster.directory.resolve("certs"), plan.size());
            }
            cluster.format(plan);
            for (int nodeId : cluster.nodeIds()) {
                cluster.start(nodeId);
            }
            cluster.awaitReady();
            return cluster;
        } catch (RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private void format(Builder plan) {
        int nodes = plan.size();
        List<Integer> ports = FreePorts.take(3 * nodes);
        List<VoterAddress> voters = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            if (plan.isVoter(id)) {
                voters.add(NodeLayout.voter(id, "127.0.0.1", ports.get(2 * id - 2), ports.get(2 * id - 1)));
            }
        }
        for (int id = 1; id <= nodes; id++) {
            Map<String, String> all = new TreeMap<>(plan.shared);
            if (security != null) {
                security.nodeSettings(id).forEach(all::putIfAbsent);
            }
            String listener = "127.0.0.1:" + ports.get(2 * id - 1);
            all.putAll(new NodeLayout(id, listener, directory.resolve("node-" + id), voters).settings());
            if (!plan.isBroker(id)) {
                all.put("process.roles", "quorum");
            } else if (plan.isVoter(id) && plan.shared.containsKey("process.roles")) {
                all.put("process.roles", plan.shared.get("process.roles"));
            }
            // The nodes share the JVM, so none should size itself for the whole machine.
            all.putIfAbsent("num.shards", "2");
            all.putIfAbsent("group.initial.rebalance.delay.ms", "0");
            if (plan.isBroker(id)) {
                brokerIds.add(id);
                all.putIfAbsent("kafka.listener", "127.0.0.1:" + ports.get(2 * nodes + id - 1));
            }
            all.putAll(plan.byNode.getOrDefault(id, Map.of()));
            configure(id, all);
            try {
                DirectoryFormat.format(dataDirectory(id), clusterId, id);
            } catch (IOException refused) {
                throw new IllegalStateException(refused.getMessage(), refused);
            }
        }
    }

    private synchronized void configure(int nodeId, Map<String, String> changes) {
        Map<String, String> all = new TreeMap<>(nodeSettings.getOrDefault(nodeId, Map.of()));
        all.putAll(changes);
        try {
            configs.put(nodeId, NodeConfig.load(null, Map.of(), all));
        } catch (ConfigException refused) {
            throw new IllegalStateException(refused.getMessage(), refused);
        }
        nodeSettings.put(nodeId, all);
    }

    private NodeConfig config(int nodeId) {
        NodeConfig config = configs.get(nodeId);
        if (config == null) {
            throw new IllegalArgumentException("there is no node " + nodeId);
        }
        return config;
    }

    /** Ids of all nodes, running or not. */
    public SortedSet<Integer> nodeIds() {
        return new TreeSet<>(configs.keySet());
    }

    /** Ids of the nodes that run. */
    public synchronized SortedSet<Integer> runningNodeIds() {
        return new TreeSet<>(running.keySet());
    }

    /** The addresses of all brokers, as {@code bootstrap.servers} takes them. */
    public String bootstrapServers() {
        return brokerIds.stream().map(this::address).collect(Collectors.joining(","));
    }

    /** The {@code bootstrap.servers} for Kafka clients of any version; empty if {@code kafka.listener} was set to "". */
    public String kafkaBootstrap() {
        return brokerIds.stream()
                .map(this::kafkaAddress)
                .filter(address -> !address.isEmpty())
                .collect(Collectors.joining(","));
    }

    /** One node's {@code HOST:PORT}. */
    public String address(int nodeId) {
        return config(nodeId).listener().toString();
    }

    /** The {@code HOST:PORT} of one node's Kafka listener; empty if it has none. */
    public String kafkaAddress(int nodeId) {
        KafkaSettings kafka = KafkaSettings.of(config(nodeId));
        return kafka == null ? "" : kafka.advertisedListener().toString();
    }

    /** Configuration of a client of this cluster; on a secured cluster, of the super user. */
    public ClientConfig clientConfig() {
        return security == null
                ? ClientConfig.of(bootstrapServers())
                : security.certificateConfig(ClusterSecurity.ADMIN);
    }

    /**
     * The cluster's certificates, and configurations for other users.
     *
     * @throws IllegalStateException if the cluster is not secured
     */
    public ClusterSecurity security() {
        if (security == null) {
            throw new IllegalStateException("the cluster is not secured: start it with EmbeddedCluster.secure");
        }
        return security;
    }

    /**
     * Starts a node that does not run; it serves soon after, see {@link #awaitReady}.
     *
     * @throws IllegalStateException when it does not start; the message says why
     */
    public synchronized void start(int nodeId) {
        start(nodeId, Map.of());
    }

    /** Like {@link #start(int)}, after changing some of the node's settings. The changes also apply to later starts. */
    public synchronized void start(int nodeId, Map<String, String> changes) {
        if (!configs.containsKey(nodeId) || running.containsKey(nodeId)) {
            throw new IllegalArgumentException(
                    running.containsKey(nodeId) ? "node " + nodeId + " runs already" : "there is no node " + nodeId);
        }
        if (!changes.isEmpty()) {
            configure(nodeId, changes);
        }
        try {
            running.put(
                    nodeId,
                    Node.start(config(nodeId), (reason, cause) -> faults.add("node " + nodeId + ": " + reason)));
        } catch (StartupException refused) {
            throw new IllegalStateException("node " + nodeId + ": " + refused.getMessage(), refused);
        }
    }

    /** Shuts a node down gracefully, transferring its leaderships first. */
    public void stop(int nodeId) {
        take(nodeId).stop();
    }

    /** Stops a node abruptly, like {@code kill -9}. Restart it with {@link #start}. */
    public void kill(int nodeId) {
        take(nodeId).abandon();
    }

    /** A node's data directory. While the node is stopped, a test may copy or replace it. */
    public Path dataDirectory(int nodeId) {
        NodeConfig config = configs.get(nodeId);
        return config == null ? directory.resolve("node-" + nodeId) : config.dataDirectory();
    }

    private synchronized Node take(int nodeId) {
        Node node = running.remove(nodeId);
        if (node == null) {
            throw new IllegalArgumentException("node " + nodeId + " does not run");
        }
        return node;
    }

    /**
     * Waits until every node that was started serves.
     *
     * @throws IllegalStateException when one does not within a minute; the message says why
     */
    public void awaitReady() {
        long startNs = System.nanoTime();
        String reason = notReady();
        while (!reason.isEmpty()) {
            if (System.nanoTime() - startNs > READY_LIMIT.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("the cluster is not ready: " + reason);
            }
            LockSupport.parkNanos(POLL_NS);
            reason = notReady();
        }
    }

    /** Why a node does not serve, as its readiness check reports; empty if it serves. */
    public synchronized String notReady(int nodeId) {
        Node node = running.get(nodeId);
        return node == null ? "it does not run" : node.notReady();
    }

    private synchronized String notReady() {
        for (Map.Entry<Integer, Node> node : running.entrySet()) {
            String reason = node.getValue().notReady();
            if (!reason.isEmpty()) {
                return "node " + node.getKey() + ": " + reason;
            }
        }
        return "";
    }

    /** The fatal errors that would have terminated a node's process. A test can assert that there are none. */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    /** Stops all nodes immediately and deletes their data. */
    @Override
    public synchronized void close() {
        running.values().forEach(Node::abandon);
        running.clear();
        OPEN.remove(clusterId, directory);
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException left) {
            throw new UncheckedIOException("cannot remove " + directory, left);
        }
    }
}
