// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "start",
        description = "Start all stopped nodes, creating the cluster if the directory has none. Returns"
                + " when every node is ready.",
        footer = {"", "Example:", "  tidemark cluster start --dir /tmp/try --nodes 3 --base-port 19092"})
final class ClusterStart implements Callable<Integer> {
    private static final int DEFAULT_NODES = 3;
    private static final int DEFAULT_BASE_PORT = 9092;
    private static final int MOST_NODES = 9;

    private final Session session;

    @Mixin
    private DirectoryOption directory = new DirectoryOption();

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes of a new cluster. Default: 3.")
    private @Nullable Integer nodeCount;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "First client port of a new cluster; quorum ports are 100 above, metrics 200 above. 0: any"
                    + " free ports. Default: 9092.")
    private @Nullable Integer basePort;

    @Option(
            names = "--kafka-port",
            paramLabel = "PORT",
            description = "First of additional ports for Kafka clients of a new cluster. 0: any free ports. Default:"
                    + " none, since the client ports serve Kafka clients too.")
    private @Nullable Integer kafkaPort;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting to save in every node's node.properties; may be repeated. To change one of an"
                    + " existing cluster, stop the cluster first.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--secure",
            description = "Create the cluster with TLS, required authentication and ACLs, and with an administrator"
                    + " whose certificate the other commands use.")
    private boolean secure;

    @Option(
            names = "--two-sites",
            description = "Create five nodes: two brokers in each of the racks east and west, and a voter in a third."
                    + " Sets primary.rack=east.")
    private boolean twoSites;

    @Mixin
    private OutputOptions output = new OutputOptions();

    ClusterStart(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        long startNanos = System.nanoTime();
        LocalCluster cluster = ClusterLayout.exists(directory.path()) ? reopen() : create();
        int started = cluster.startAll();
        try {
            cluster.awaitReady(cluster.layout().nodes(), session.terminal()::news);
            if (twoSites) {
                cluster.declareSites();
            }
        } catch (CommandException e) {
            session.terminal().news("some nodes may still be running: stop them with 'tidemark cluster stop'");
            throw e;
        }
        report(cluster.status(), started, (System.nanoTime() - startNanos) / 1e9);
        return ExitCode.OK;
    }

    private LocalCluster create() throws IOException {
        int nodes = nodeCount != null ? nodeCount : twoSites ? LocalSites.NODE_COUNT : DEFAULT_NODES;
        if (twoSites && nodes != LocalSites.NODE_COUNT) {
            throw CommandException.usage("--two-sites creates " + LocalSites.NODE_COUNT + " nodes: omit --nodes");
        }
        if (nodes < 1 || nodes > MOST_NODES) {
            throw CommandException.usage("--nodes must be 1 to " + MOST_NODES + ", not " + nodes);
        }
        int firstPort = basePort == null ? DEFAULT_BASE_PORT : basePort;
        PortPlan ports = PortPlan.of(nodes, firstPort, RandomGenerator.getDefault());
        ports = kafkaPort == null || kafkaPort == ports.clientPort(1)
                ? ports.withKafkaOnClientPorts()
                : ports.withKafka(kafkaPort);
        ports.requireFree();
        Path path = directory.path();
        ClusterLayout layout = ClusterLayout.plan(path, ClusterIds.random(), ports);
        layout = twoSites ? layout.acrossTwoSites() : layout;
        return LocalCluster.create(
                secure ? layout.secured() : layout,
                settingsFor(layout),
                Home.ofLauncher(),
                session.clients(),
                NodeLife.OWN);
    }

    private NodeSettings settingsFor(ClusterLayout layout) {
        if (layout.hasTwoSites() && settings.containsKey("broker.rack")) {
            throw CommandException.usage("--set cannot change broker.rack, which names the two sites: omit it");
        }
        return new NodeSettings(settings);
    }

    private LocalCluster reopen() throws IOException {
        LocalCluster cluster = directory.open(session);
        if (secure && !cluster.layout().isSecure()) {
            throw CommandException.usage(
                    directory.path() + " contains a cluster that was created without --secure:"
                            + " use another --dir, or secure it by rolling restarts (see docs/operations/securing-a-cluster.md)");
        }
        if (twoSites && !cluster.layout().hasTwoSites()) {
            throw CommandException.usage(directory.path()
                    + " contains a cluster that was created without --two-sites: use another --dir for a new one");
        }
        int nodes = cluster.layout().nodes().size();
        if (nodeCount != null && nodeCount != nodes) {
            throw CommandException.usage(directory.path() + " contains a cluster of " + nodes
                    + " node(s): omit --nodes, or use another --dir for a new one");
        }
        int firstPort = cluster.layout().node(1).clientPort();
        if (basePort != null && basePort != 0 && basePort != firstPort) {
            throw CommandException.usage(directory.path() + " contains a cluster that starts at port " + firstPort
                    + ": omit --base-port, or use another --dir for a new one");
        }
        if (kafkaPort != null
                && kafkaPort != 0
                && kafkaPort != cluster.layout().node(1).kafkaPort()) {
            throw CommandException.usage(
                    directory.path() + " contains a cluster that was not created with this --kafka-port:"
                            + " omit it, and set kafka.listener in each node's node.properties");
        }
        settingsFor(cluster.layout()).saveIn(cluster.layout().nodes());
        return cluster;
    }

    private void report(ClusterStatus status, int started, double seconds) {
        if (output.isJson()) {
            session.terminal().json(status.toJson());
            return;
        }
        status.print(session.terminal());
        session.terminal().line(String.format(Locale.ROOT, "Started %d node(s) in %.1f s.", started, seconds));
    }
}
