// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.cluster.NodeLife;
import io.tidemark.cli.cluster.PortPlan;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A cluster in a temporary directory that leaves nothing behind: closing it, Ctrl-C and SIGTERM end its processes and remove
 * its files, and its nodes end by themselves when this process does.
 */
final class DemoCluster implements AutoCloseable {
    private final Path directory;
    private final LocalCluster nodes;
    private final boolean keepsFiles;
    private final Thread hook;
    private boolean cleared;
    private volatile boolean interrupted;

    private DemoCluster(Path directory, LocalCluster nodes, boolean keepsFiles, Session session) {
        this.directory = directory;
        this.nodes = nodes;
        this.keepsFiles = keepsFiles;
        this.hook = new Thread(
                () -> {
                    interrupted = true;
                    session.terminal()
                            .news("interrupted: stopping the nodes" + (keepsFiles ? "" : " and removing " + directory));
                    clear();
                },
                "demo-clean-up");
    }

    static DemoCluster create(DemoPlan plan, Session session) throws IOException {
        return create(plan, session, false);
    }

    static DemoCluster create(DemoPlan plan, Session session, boolean hasTwoSites) throws IOException {
        Path directory = TemporaryDirectory.create("tidemark-demo-");
        try {
            LocalCluster nodes = hasTwoSites
                    ? LocalCluster.createTwoSites(directory, Home.ofLauncher(), session.clients(), NodeLife.ATTACHED)
                    : LocalCluster.create(
                            directory,
                            PortPlan.anyFree(DemoPlan.NODE_COUNT),
                            Home.ofLauncher(),
                            session.clients(),
                            NodeLife.ATTACHED);
            DemoCluster cluster = new DemoCluster(directory, nodes, plan.keepsFiles(), session);
            Runtime.getRuntime().addShutdownHook(cluster.hook);
            return cluster;
        } catch (IOException | RuntimeException e) {
            TemporaryDirectory.delete(directory);
            throw e;
        }
    }

    /** Whether the process is being ended from outside, which ends everything else too. */
    boolean isInterrupted() {
        return interrupted;
    }

    LocalCluster nodes() {
        return nodes;
    }

    Path directory() {
        return directory;
    }

    @Override
    public void close() {
        clear();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is ending: the hook runs, finds the work done, and ends.
            return;
        }
    }

    /** Synchronized, so that the shutdown hook does not let the JVM exit while another thread is still removing files. */
    private synchronized void clear() {
        if (cleared) {
            return;
        }
        cleared = true;
        nodes.killAll();
        if (!keepsFiles) {
            TemporaryDirectory.delete(directory);
        }
    }
}
