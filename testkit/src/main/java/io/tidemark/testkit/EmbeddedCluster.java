// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.StartupException;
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
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-process cluster for tests. Each node is a real broker and voter on loopback ports, with its logs in a temporary
 * directory that {@link #close} deletes. The JVM must run with {@link #JVM_OPTIONS}. Thread-safe.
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
    private static final long LOOK_NS = 20_000_000;

    /** Clusters that are open at the same time need distinct ids, so that one can mirror another. */
    private static final Map<String, Path> OPEN = new ConcurrentHashMap<>();

    private final Path directory;
    private final String clusterId;
    private final SortedMap<Integer, NodeConfig> configs = new TreeMap<>();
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
        return launch(nodes, settings, false);
    }

    /** Like {@link #of(int)}, with TLS, required authentication and enforced ACLs. See {@link #security}. */
    public static EmbeddedCluster secure(int nodes) {
        return secure(nodes, Map.of());
    }

    /** Starts a secured cluster with additional settings for every node, which override the generated security settings. */
    public static EmbeddedCluster secure(int nodes, Map<String, String> settings) {
        return launch(nodes, settings, true);
    }

    private static EmbeddedCluster launch(int nodes, Map<String, String> settings, boolean isSecure) {
        if (nodes < 1) {
            throw new IllegalArgumentException("a cluster of " + nodes + " nodes is not possible; ask for 1 or more");
        }
        JvmOptions.require();
        EmbeddedCluster cluster;
        try {
            cluster = new EmbeddedCluster(Files.createTempDirectory("tidemark-embedded"));
        } catch (IOException refused) {
            throw new UncheckedIOException("no directory for a cluster", refused);
        }
        try {
            if (isSecure) {
                cluster.security = new ClusterSecurity(cluster, cluster.directory.resolve("certs"), nodes);
            }
            cluster.format(nodes, settings);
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

    private void format(int nodes, Map<String, String> settings) {
        List<Integer> ports = FreePorts.take(3 * nodes);
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(2 * id - 2) + ":" + ports.get(2 * id - 1));
        }
        for (int id = 1; id <= nodes; id++) {
            Path home = dataDirectory(id);
            Map<String, String> all = new TreeMap<>(settings);
            if (security != null) {
                security.nodeSettings(id).forEach(all::putIfAbsent);
            }
            all.put("node.id", String.valueOf(id));
            all.put("log.dirs", home.toString());
            all.put("listeners", "127.0.0.1:" + ports.get(2 * id - 1));
            // The nodes share the JVM, so none should size itself for the whole machine.
            all.putIfAbsent("num.shards", "2");
            all.putIfAbsent("group.initial.rebalance.delay.ms", "0");
            all.putIfAbsent("kafka.listener", "127.0.0.1:" + ports.get(2 * nodes + id - 1));
            all.put("controller.quorum.voters", String.join(",", voters));
            try {
                DirectoryFormat.format(home, clusterId, id);
                configs.put(id, NodeConfig.load(null, Map.of(), all));
            } catch (IOException | ConfigException refused) {
                throw new IllegalStateException(refused.getMessage(), refused);
            }
        }
    }

    /** Ids of all nodes, running or not. */
    public SortedSet<Integer> nodeIds() {
        return new TreeSet<>(configs.keySet());
    }

    /** Ids of the nodes that run. */
    public synchronized SortedSet<Integer> runningNodeIds() {
        return new TreeSet<>(running.keySet());
    }

    /** The addresses of all nodes, as {@code bootstrap.servers} takes them. */
    public String bootstrapServers() {
        return configs.values().stream()
                .map(config -> config.listener().toString())
                .collect(Collectors.joining(","));
    }

    /** The {@code bootstrap.servers} for Kafka clients of any version; empty if {@code kafka.listener} was set to "". */
    public String kafkaBootstrap() {
        return configs.values().stream()
                .map(KafkaSettings::of)
                .filter(Objects::nonNull)
                .map(kafka -> kafka.advertisedListener().toString())
                .collect(Collectors.joining(","));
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
        NodeConfig config = configs.get(nodeId);
        if (config == null || running.containsKey(nodeId)) {
            throw new IllegalArgumentException(
                    config == null ? "there is no node " + nodeId : "node " + nodeId + " runs already");
        }
        try {
            running.put(nodeId, Node.start(config, (reason, cause) -> faults.add("node " + nodeId + ": " + reason)));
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
        return directory.resolve("node-" + nodeId);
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
            LockSupport.parkNanos(LOOK_NS);
            reason = notReady();
        }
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
