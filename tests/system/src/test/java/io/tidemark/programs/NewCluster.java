// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.cluster.LocalNode;
import io.tidemark.cli.cluster.NodeLife;
import io.tidemark.cli.cluster.PortPlan;
import io.tidemark.cli.terminal.Home;
import io.tidemark.command.Polling;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The node processes and settings that {@code tidemark cluster start} creates, on free ports. */
final class NewCluster implements AutoCloseable {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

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

    /** Stops a node with SIGTERM, starts it again and waits for its {@code /in-sync} probe. */
    void restart(int nodeId) throws IOException {
        LocalNode node = cluster.layout().node(nodeId);
        cluster.stop(List.of(node), STOP_LIMIT);
        cluster.start(node);
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest probe = HttpRequest.newBuilder(URI.create("http://" + node.metricsAddress() + "/in-sync"))
                .timeout(STOP_LIMIT)
                .build();
        Polling.await()
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions()
                .until(() -> http.send(probe, BodyHandlers.discarding()).statusCode() == 200);
    }

    /** The value of the command's {@code --cluster} option. */
    String directory() {
        return cluster.layout().directory().toString();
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
