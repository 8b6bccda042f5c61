// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.cluster.NodeLife;
import io.tidemark.cli.cluster.PortPlan;
import io.tidemark.cli.terminal.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The node processes and settings that {@code tidemark cluster start} creates, on free ports. */
final class NewCluster implements AutoCloseable {
    private final LocalCluster cluster;

    NewCluster(Path directory, int nodes) throws IOException {
        cluster = LocalCluster.create(
                directory.resolve("cluster"),
                PortPlan.anyFree(nodes),
                new Home(Path.of(System.getProperty("tidemark.home"))),
                new NetworkClients(),
                NodeLife.ATTACHED);
        try {
            startAll();
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** The client ports. */
    String bootstrap() {
        return cluster.layout().bootstrap();
    }

    void kill(int nodeId) {
        assertThat(cluster.kill(List.of(cluster.layout().node(nodeId))))
                .as("nodes that were not running")
                .isEmpty();
    }

    void startAll() throws IOException {
        cluster.startAll();
        cluster.awaitReady();
    }

    @Override
    public void close() {
        cluster.killAll();
    }
}
