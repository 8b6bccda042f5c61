// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.TemporaryDirectory;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.ratis.DirectoryFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster of nodes on this machine, each a process of its own. Not thread-safe, but {@link #killAll} from any thread. */
public final class LocalCluster {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
    private static final Duration DECLARE_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);
    /** When and how often a long wait is reported to the user. */
    private static final Duration NEWS_INTERVAL = Duration.ofSeconds(5);

    private final ClusterLayout layout;
    private final NodeCommandLine commandLine;
    private final ClusterWatch watch;
    private final Map<Integer, NodeProcess> children = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private LocalCluster(ClusterLayout layout, Home home, Clients clients, NodeLife life) {
        this.layout = layout;
        this.commandLine = new NodeCommandLine(home, life);
        this.watch = new ClusterWatch(layout, clients);
    }

    /** Opens the cluster of a directory. */
    static LocalCluster open(Path directory, Home home, Clients clients) {
        return new LocalCluster(ClusterLayout.read(directory), home, clients, NodeLife.OWN);
    }

    /**
     * Creates the directory layout of a new cluster without starting its nodes.
     *
     * @param ports where they listen, and so how many they are
     * @param life whether the nodes outlive this process
     */
    public static LocalCluster create(Path directory, PortPlan ports, Home home, Clients clients, NodeLife life)
            throws IOException {
        return create(
                ClusterLayout.plan(directory, ClusterIds.random(), ports),
                new NodeSettings(Map.of()),
                home,
                clients,
                life);
    }

    static LocalCluster create(ClusterLayout layout, NodeSettings settings, Home home, Clients clients, NodeLife life)
            throws IOException {
        layout.create(settings);
        return new LocalCluster(layout, home, clients, life);
    }

    /** As {@link #create}, for five nodes on free ports across two sites. Once they are ready, {@link #declareSites}. */
    public static LocalCluster createTwoSites(Path directory, Home home, Clients clients, NodeLife life)
            throws IOException {
        ClusterLayout layout =
                ClusterLayout.plan(directory, ClusterIds.random(), PortPlan.anyFree(LocalSites.NODE_COUNT));
        return create(layout.acrossTwoSites(), new NodeSettings(Map.of()), home, clients, life);
    }

    /** Sets {@code primary.rack} unless it is set, and waits until every broker knows it. All nodes must be ready. */
    public void declareSites() {
        long deadlineNanos = System.nanoTime() + DECLARE_LIMIT.toNanos();
        String problem = "not every broker has learned it";
        while (!watch.knowsPrimaryEverywhere()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw CommandException.failed("cannot set primary.rack: " + problem);
            }
            try (Admin admin = watch.admin(layout.bootstrap())) {
                if (admin.describeCluster().getPrimaryRack().isEmpty()) {
                    admin.alterConfigs("", Map.of("primary.rack", LocalSites.PRIMARY), List.of());
                }
            } catch (TidemarkException e) {
                // A new cluster is ready before it has its feature level and the racks of its voters.
                problem = String.valueOf(e.getMessage());
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** What it consists of. */
    public ClusterLayout layout() {
        return layout;
    }

    /** How it is now. */
    public ClusterStatus status() {
        return watch.now();
    }

    /** Saves settings for every node. None may be running. */
    public void configure(Map<String, String> settings) throws IOException {
        new NodeSettings(settings).saveIn(layout.nodes());
    }

    /** Kills a node and gives it an empty data directory, as a new machine has. */
    public void replaceDisk(LocalNode node) throws IOException {
        kill(List.of(node));
        TemporaryDirectory.delete(node.dataDirectory());
        DirectoryFormat.format(node.dataDirectory(), layout.clusterId(), node.nodeId());
    }

    /** Starts every node that does not run; returns how many that were. */
    public int startAll() throws IOException {
        int started = 0;
        for (LocalNode node : layout.nodes()) {
            if (start(node)) {
                started++;
            }
        }
        return started;
    }

    /** Starts a node; false when it runs already. */
    public synchronized boolean start(LocalNode node) throws IOException {
        if (process(node).isPresent()) {
            return false;
        }
        if (closed) {
            throw CommandException.failed("interrupted");
        }
        layout.closeToOthers();
        children.put(node.nodeId(), NodeProcess.start(node, commandLine));
        return true;
    }

    /** A node's process if it runs; one that was started here is known better than by its file. */
    private Optional<NodeProcess> process(LocalNode node) {
        @Nullable NodeProcess child = children.get(node.nodeId());
        return child == null ? NodeProcess.find(node) : Optional.of(child).filter(NodeProcess::isAlive);
    }

    /** Waits until every node may lead and all of them know it. */
    public void awaitReady() throws IOException {
        awaitReady(layout.nodes(), news -> {});
    }

    /**
     * Waits until each of these nodes may lead and knows that the others of them may.
     *
     * @param news receives the reason for a wait after some seconds, and again when it changes
     */
    public void awaitReady(List<LocalNode> nodes, Consumer<String> news) throws IOException {
        long deadlineNanos = System.nanoTime() + START_LIMIT.toNanos();
        long newsNanos = System.nanoTime() + NEWS_INTERVAL.toNanos();
        String told = "";
        while (!watch.isReadyEverywhere(nodes)) {
            for (LocalNode node : nodes) {
                if (process(node).isEmpty()) {
                    throw CommandException.failed("node " + node.nodeId() + " exited: " + lastWords(node));
                }
            }
            if (System.nanoTime() > deadlineNanos) {
                throw CommandException.failed("not every node is ready after " + START_LIMIT.toSeconds()
                        + " s: see 'tidemark cluster status' and the logs under " + layout.directory());
            }
            if (System.nanoTime() - newsNanos >= 0) {
                newsNanos = System.nanoTime() + NEWS_INTERVAL.toNanos();
                String waiting = waitingFor(nodes);
                if (!waiting.equals(told)) {
                    told = waiting;
                    news.accept(waiting);
                }
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** What these nodes wait for, as they say themselves, and who does not run. */
    private String waitingFor(List<LocalNode> nodes) {
        List<String> reasons = new ArrayList<>();
        for (LocalNode node : nodes) {
            String reason = ReadinessProbe.notReady(node);
            if (!reason.isEmpty()) {
                reasons.add("node " + node.nodeId() + " " + reason);
            }
        }
        List<Integer> absent = layout.nodes().stream()
                .filter(node -> process(node).isEmpty())
                .map(LocalNode::nodeId)
                .toList();
        return "still waiting: "
                + (reasons.isEmpty() ? "the nodes do not see each other yet" : String.join("; ", reasons))
                + (absent.isEmpty() ? "" : "; node(s) " + absent + " are not running: run 'tidemark cluster start'");
    }

    /** The last line of a node's log, which says why it ended. */
    private static String lastWords(LocalNode node) throws IOException {
        String log = Files.exists(node.logFile())
                ? new String(Files.readAllBytes(node.logFile()), StandardCharsets.UTF_8).strip()
                : "";
        String last = log.substring(log.lastIndexOf('\n') + 1);
        return (last.isEmpty() ? "its log is empty" : last) + " (" + node.logFile() + ")";
    }

    /**
     * Ends nodes as {@code kill -9} does, all at once, and returns when they are gone.
     *
     * @return those that did not run
     */
    public List<LocalNode> kill(List<LocalNode> nodes) {
        List<LocalNode> absent = new ArrayList<>();
        List<NodeProcess> running = new ArrayList<>();
        for (LocalNode node : nodes) {
            process(node).ifPresentOrElse(running::add, () -> absent.add(node));
        }
        try {
            NodeProcess.killAll(running);
        } catch (IllegalStateException stuck) {
            throw CommandException.failed(String.valueOf(stuck.getMessage()));
        }
        return absent;
    }

    /** Nodes that run. */
    List<LocalNode> running() {
        return layout.nodes().stream().filter(node -> process(node).isPresent()).toList();
    }

    /** Sends a signal to a node; false when it does not run. */
    public boolean signal(LocalNode node, String signal) throws IOException, InterruptedException {
        @Nullable NodeProcess process = process(node).orElse(null);
        if (process == null) {
            return false;
        }
        process.signal(signal);
        return true;
    }

    /** Stops nodes gracefully, all at once; those that do not leave in time are killed. */
    void stop(List<LocalNode> nodes) {
        stop(nodes, STOP_LIMIT);
    }

    /** As {@link #stop(List)}, with another limit. */
    public void stop(List<LocalNode> nodes, Duration limit) {
        List<NodeProcess> running = new ArrayList<>();
        nodes.forEach(node -> process(node).ifPresent(running::add));
        NodeProcess.stopAll(running, limit);
    }

    /** Kills every node permanently, and returns when all have exited. */
    public void killAll() {
        // Waits for a start in progress, whose process and files would otherwise be missed.
        synchronized (this) {
            closed = true;
        }
        kill(layout.nodes());
    }
}
