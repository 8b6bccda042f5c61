// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import com.google.gson.JsonObject;
import io.tidemark.chaos.seam.SeamAgent;
import io.tidemark.chaos.seam.SeamSettings;
import io.tidemark.cli.cluster.NodeProcess;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The node processes, which exit with this process, and their network. One thread injects the faults, by node id. */
public final class ProcessCluster implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration READY_LIMIT = Duration.ofMinutes(2);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    private final ClusterSetup setup;
    private final ClusterSettings settings;
    private final Network network;
    private final SortedMap<Integer, NodePlan> plans = new TreeMap<>();
    private final SortedMap<Integer, SupervisedNode> processes = new TreeMap<>();
    private final SortedMap<Integer, NodeStorage> storages = new TreeMap<>();
    private final SortedSet<Integer> frozen = new TreeSet<>();
    private final List<String> selfExits = new ArrayList<>();
    private final List<String> forcedStops = new ArrayList<>();
    private final String clusterId = "chaos-" + UUID.randomUUID();
    private final Admin admin;
    private final Thread interruption = new Thread(this::end, "cluster-end");
    private volatile boolean ended;
    private volatile boolean hasOffsetsTopic;
    private volatile boolean keepsData = true;
    private int killCount;

    private ProcessCluster(ClusterSetup setup, Network network, List<NodePlan> nodes) throws IOException {
        this.setup = setup;
        this.network = network;
        this.settings = ClusterSettings.create(setup, nodes);
        settings.nodes().forEach(node -> plans.put(node.nodeId(), node));
        this.admin = Admin.create(settings.administrator());
    }

    /** Starts a cluster and waits until every node may lead. Closing the cluster also closes the network. */
    public static ProcessCluster start(ClusterSetup setup, Network network) throws IOException {
        ProcessCluster cluster = new ProcessCluster(setup, network, network.plan(setup.directory(), setup.nodeCount()));
        Runtime.getRuntime().addShutdownHook(cluster.interruption);
        try {
            Remains.sweep();
            cluster.layOut();
            cluster.startMissing();
            cluster.awaitReady(READY_LIMIT);
            if (setup.isSecure()) {
                cluster.credentials().createWorkloadUser(cluster.admin, cluster.nodes());
            }
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void layOut() throws IOException {
        List<String> options = new ArrayList<>(setup.jvmOptions());
        if (setup.hasSeams()) {
            options.add("-javaagent:" + SeamAgent.writeJar(setup.directory()));
        }
        for (NodePlan node : plans.values()) {
            Files.createDirectories(node.directory());
            NodeStorage storage = new NodeStorage(node, setup.storage());
            storages.put(node.nodeId(), storage);
            storage.create();
            Files.writeString(node.configFile(), settings.properties(node, clusterId));
            DirectoryFormat.format(node.dataDirectory(), clusterId, node.nodeId());
            List<String> command = new ArrayList<>(Remains.endsWithHarness());
            command.addAll(storage.prefix());
            command.addAll(network.prefix(node.nodeId()));
            command.addAll(SupervisedNode.command(setup.home(), node.configFile(), options));
            processes.put(node.nodeId(), new SupervisedNode(node, command));
        }
    }

    /** The cluster's setup. */
    public ClusterSetup setup() {
        return setup;
    }

    /** The cluster's network, for fault injection. */
    public Network network() {
        return network;
    }

    /** Its nodes by id. */
    public Collection<NodePlan> nodes() {
        return plans.values();
    }

    /** Its node ids. */
    public List<Integer> nodeIds() {
        return List.copyOf(plans.keySet());
    }

    /** The client config. Writes time out after 30 seconds, much longer than the cluster takes to recover. */
    public ClientConfig config() {
        return settings.workload();
    }

    /** The certificates and users of a secured cluster. */
    public ClusterCredentials credentials() {
        return Objects.requireNonNull(settings.credentials(), "the cluster is not secured");
    }

    /** The id of a node's latest process. Any thread may call this. */
    public long pid(int nodeId) {
        return process(nodeId).pid();
    }

    /** Creates a topic with one replica per node, at most three. The minimum ISR defaults to two, or one on a single node. */
    public void createTopic(String topic, int partitionCount, Map<String, String> configs) {
        Map<String, String> all = new TreeMap<>(configs);
        all.putIfAbsent("min.insync.replicas", Integer.toString(Math.min(2, setup.nodeCount())));
        admin.createTopic(topic, partitionCount, replicas(), all);
    }

    /** The replication factor of every topic: three, or the number of nodes if that is lower. */
    private int replicas() {
        return Math.min(3, setup.nodeCount());
    }

    /**
     * Triggers the creation of the offsets topic, with one replica per node, at most three. It gets the durability of the
     * topic under load.
     *
     * @param topic an existing topic
     * @param configs configs of the topic under load
     */
    public void createOffsetsTopic(String topic, Map<String, String> configs) {
        try (GroupConsumer consumer = GroupConsumer.create(config().with("group.id", "first"))) {
            consumer.committed(List.of(new TopicPartition(topic, 0)));
        }
        String durability = configs.get("durability");
        if (durability != null) {
            admin.alterConfigs(OffsetsTopic.NAME, Map.of("durability", durability), List.of());
        }
        int kept = describe(OffsetsTopic.NAME).getPartitions(0).getReplicasCount();
        if (kept != replicas()) {
            throw new IllegalStateException("groups are kept on " + kept + " nodes only");
        }
        hasOffsetsTopic = true;
    }

    /** The group coordinator as some node reports it; -1 if there is none or no node responds. */
    public int coordinator() {
        try {
            return describe(OffsetsTopic.NAME).getPartitions(0).getLeader();
        } catch (TidemarkException e) {
            return -1;
        }
    }

    /** A description as some node sees it. */
    public TopicDescription describe(String topic) {
        return admin.describeTopics(List.of(topic)).get(0);
    }

    /** The active controller's node; -1 when not known. */
    public int controller() {
        return admin.describeCluster().getControllerId();
    }

    /** Kills the given nodes at once with {@code kill -9}, and waits until they have exited. */
    public void kill(Collection<Integer> nodeIds) {
        Collection<NodeProcess> running = toEnd(nodeIds).values();
        killCount += running.size();
        NodeProcess.killAll(running);
        frozen.removeAll(nodeIds);
    }

    private SortedMap<Integer, NodeProcess> toEnd(Collection<Integer> nodeIds) {
        SortedMap<Integer, NodeProcess> running = new TreeMap<>();
        nodeIds.forEach(this::noteSelfExit);
        nodeIds.forEach(nodeId -> process(nodeId).toEnd().ifPresent(process -> running.put(nodeId, process)));
        return running;
    }

    /** Number of processes ended by force so far. */
    public int killCount() {
        return killCount;
    }

    /** Stops nodes with SIGTERM, all at once, and kills those that take too long. Returns whether all shut down gracefully. */
    public boolean stop(Collection<Integer> nodeIds) {
        thaw(nodeIds);
        SortedMap<Integer, NodeProcess> running = toEnd(nodeIds);
        int killed = NodeProcess.stopAll(running.values(), STOP_LIMIT);
        killCount += killed;
        boolean isOrderly = killed == 0;
        for (Map.Entry<Integer, NodeProcess> node : running.entrySet()) {
            int nodeId = node.getKey();
            if (!node.getValue().hasExitedGracefully()) {
                isOrderly = false;
                NodeProcess.killAll(List.of(node.getValue()));
                forcedStops.add(
                        "node " + nodeId + " did not shut down gracefully within " + STOP_LIMIT.toSeconds() + " s");
            }
        }
        return isOrderly;
    }

    /** Graceful shutdowns so far that had to be ended by force. */
    public List<String> forcedStops() {
        return List.copyOf(forcedStops);
    }

    /** Freezes a node with SIGSTOP. */
    public void freeze(int nodeId) {
        signal(nodeId, "STOP");
        frozen.add(nodeId);
    }

    /** Resumes frozen nodes. */
    public void thaw(Collection<Integer> nodeIds) {
        for (int nodeId : nodeIds) {
            if (frozen.remove(nodeId)) {
                signal(nodeId, "CONT");
            }
        }
    }

    private void signal(int nodeId, String signal) {
        try {
            process(nodeId).signal(signal);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (IOException | CommandException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The kernel's state letter for a node's process: T while frozen, and empty once it has exited. */
    public String processState(int nodeId) throws IOException {
        return process(nodeId).state();
    }

    /** Whether a node's process runs, frozen or not. */
    public boolean isAlive(int nodeId) {
        return process(nodeId).isAlive();
    }

    private SupervisedNode process(int nodeId) {
        SupervisedNode process = processes.get(nodeId);
        if (process == null) {
            throw new IllegalArgumentException("no node " + nodeId);
        }
        return process;
    }

    /** Starts every node that is not running, and records those that had exited by themselves. */
    public void startMissing() {
        processes.keySet().forEach(this::start);
    }

    /** Starts a node if it does not run. */
    public void start(int nodeId) {
        if (ended) {
            throw new IllegalStateException("the cluster has ended");
        }
        SupervisedNode process = process(nodeId);
        noteSelfExit(nodeId);
        try {
            process.start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        network.placed(nodeId, process.pid());
    }

    private void noteSelfExit(int nodeId) {
        if (process(nodeId).hasEndedByItself()) {
            selfExits.add("node " + nodeId + " ended by itself");
        }
    }

    /** Sets whether the node's current incarnation is allowed to exit by itself. */
    public void expectEnd(int nodeId, boolean may) {
        process(nodeId).expectEnd(may);
    }

    /** Nodes that exited by themselves, as noticed when they were started again. */
    public List<String> selfExits() {
        return List.copyOf(selfExits);
    }

    /** Node ids of processes that exited by themselves and are not started again yet. */
    public List<Integer> endedByThemselves() {
        return processes.entrySet().stream()
                .filter(entry -> entry.getValue().hasEndedByItself())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Discards a stopped node's unflushed data. Returns evidence of the change; empty if no file changed. */
    public String cutPower(int nodeId) throws IOException {
        return storage(nodeId).cutPower();
    }

    /** Fills a node's disk and returns the number of bytes used. */
    public long fillDisk(int nodeId) throws IOException {
        return storage(nodeId).fill();
    }

    /** Bytes left on a node's disk. */
    public long usableBytes(int nodeId) throws IOException {
        return storage(nodeId).usableBytes();
    }

    /** Frees the space that {@link #fillDisk} used. */
    public void drainDisk(int nodeId) throws IOException {
        storage(nodeId).drain();
    }

    /** Gives a stopped node an empty disk, formatted for it; returns the disk's id. */
    public UUID formatAnew(int nodeId) throws IOException {
        Path data = plan(nodeId).dataDirectory();
        storage(nodeId).empty();
        DirectoryFormat.format(data, clusterId, nodeId);
        return DirectoryFormat.open(data).directoryId();
    }

    private NodeStorage storage(int nodeId) {
        NodeStorage storage = storages.get(nodeId);
        if (storage == null) {
            throw new IllegalArgumentException("no node " + nodeId);
        }
        return storage;
    }

    /** Waits until every node reports ready. A failure includes the reason why a node is not ready. */
    private void awaitReady(Duration limit) throws IOException {
        try {
            await("every node ready", limit, () -> !endedByThemselves().isEmpty() || areReady());
        } catch (IllegalStateException late) {
            throw new IllegalStateException(late.getMessage() + ": " + NodePages.readiness(plans.values()), late);
        }
        for (int nodeId : endedByThemselves()) {
            throw new IllegalStateException("node " + nodeId + " ended as it started: "
                    + Files.readString(plan(nodeId).logFile()));
        }
    }

    private boolean areReady() {
        return plans.values().stream().allMatch(NodePages::isReady);
    }

    /** Whether a node reports ready. */
    public boolean isReady(int nodeId) {
        return NodePages.isReady(plan(nodeId));
    }

    /** Waits until every partition of the topic and of the offsets topic has a leader and all replicas in sync. */
    public void awaitWhole(String topic, Duration limit) {
        await("every replica of " + topic + " in sync", limit, () -> isWhole(topic));
        if (hasOffsetsTopic) {
            await("every replica of groups in sync", limit, () -> isWhole(OffsetsTopic.NAME));
        }
    }

    private boolean isWhole(String topic) {
        try {
            return describe(topic).getPartitionsList().stream().allMatch(ProcessCluster::isWhole) && areReady();
        } catch (TidemarkException e) {
            // Nodes may be down; the caller retries until its limit.
            return false;
        }
    }

    private static boolean isWhole(PartitionRecord partition) {
        return partition.getLeader() >= 0 && partition.getIsrCount() == partition.getReplicasCount();
    }

    /** Waits until a condition holds. */
    public static void await(String what, Duration limit, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        for (long askedNanos = System.nanoTime(); !condition.getAsBoolean(); askedNanos = System.nanoTime()) {
            if (System.nanoTime() > deadlineNanos) {
                throw new IllegalStateException("not within " + limit.toSeconds() + " s: " + what);
            }
            // An expensive condition is polled less often, to leave the processors to the nodes.
            LockSupport.parkNanos(POLL.toNanos() + Math.min(10 * POLL.toNanos(), 4 * (System.nanoTime() - askedNanos)));
        }
    }

    /** A node's state document; null if it does not respond. */
    public static @org.jspecify.annotations.Nullable JsonObject state(NodePlan node) {
        return NodePages.state(node);
    }

    /** Returns the administrative operations on this cluster. */
    public ClusterChanges changes() {
        return new ClusterChanges(admin);
    }

    /** The plan of a node. */
    public NodePlan plan(int nodeId) {
        NodePlan plan = plans.get(nodeId);
        if (plan == null) {
            throw new IllegalArgumentException("no node " + nodeId);
        }
        return plan;
    }

    /** Configures the fault injection agent of a node. */
    public void setSeams(int nodeId, SeamSettings settings) throws IOException {
        settings.write(plan(nodeId).directory());
    }

    /** How many times the given faults took effect in the node's current incarnation. */
    public long seamsSeen(int nodeId, SeamSettings settings) throws IOException {
        return settings.seen(plan(nodeId).directory());
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(interruption);
        } catch (IllegalStateException e) {
            return; // The JVM is shutting down, so the hook cleans up.
        }
        try {
            admin.close();
        } finally {
            remove();
        }
    }

    /** Marks the nodes' data as unneeded, so that it may be discarded with its file systems. */
    public void forgoData() {
        keepsData = false;
    }

    /** Removes the whole cluster when the harness is interrupted. */
    private void end() {
        keepsData = false;
        try {
            remove();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void remove() throws IOException {
        if (ended) {
            return;
        }
        ended = true;
        kill(processes.keySet().stream().toList());
        for (Map.Entry<Integer, NodeStorage> storage : storages.entrySet()) {
            remove(plan(storage.getKey()), storage.getValue());
        }
        network.close();
    }

    /** Removes a node's storage. If its data cannot be kept, the reason goes to its directory and the run's result stands. */
    private void remove(NodePlan node, NodeStorage storage) throws IOException {
        if (!keepsData) {
            storage.remove();
            return;
        }
        try {
            storage.removeButKeepFiles();
        } catch (IOException e) {
            Files.writeString(node.directory().resolve("data-not-kept.txt"), e + "\n");
        }
    }
}
