// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Storage;
import io.tidemark.cli.InProcess;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.image.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A running cluster at feature level 11 refuses a rolling upgrade unharmed, and migrates once it has stopped, even without one node. */
@Tag("full")
@Timeout(600)
class OlderClusterTest {
    private static final Path CURRENT = Path.of(System.getProperty("tidemark.home"));
    private static final Path OLD = Release.V0_4_0.home();
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int BATCH = 50;

    private long written;

    @Test
    void itRefusesThisReleaseWhileItRunsAndMigratesWithoutAnAbsentNode(@TempDir Path directory) throws IOException {
        assertThat(OLD).as("the release; run build/install-release").isDirectory();
        Path home = Files.createSymbolicLink(directory.resolve("home"), OLD);
        ClusterSetup setup = new ClusterSetup(home, directory, 3, Storage.PLAIN, List.of(), false, Map.of());
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork())) {
            cluster.createTopic(ORDERS.topic(), 1, Map.of());
            writeAndCheck(cluster);
            assertToolsRefuse(cluster, directory);

            assertThat(cluster.stop(List.of(1))).isTrue();
            assertThat(refusedStart(cluster, 1, CURRENT))
                    .contains("a rolling upgrade needs level 12", "stop all nodes");
            start(cluster, 1, OLD);
            cluster.awaitWhole(ORDERS.topic(), SingleNode.LIMIT);
            writeAndCheck(cluster);

            cluster.kill(cluster.nodeIds());
            start(cluster, 1, CURRENT);
            start(cluster, 2, CURRENT);
            ProcessCluster.await("two nodes serve", SingleNode.LIMIT, () -> cluster.isReady(1) && cluster.isReady(2));
            // After unclean stops, the controller first waits for the log of the absent replica.
            ProcessCluster.await(
                    "a leader",
                    SingleNode.LIMIT,
                    () -> cluster.describe(ORDERS.topic()).getPartitions(0).getIsrCount() == 2);
            writeAndCheck(cluster);

            assertThat(refusedStart(cluster, 3, OLD)).contains("feature level is " + FeatureLevel.LATEST);
            start(cluster, 3, CURRENT);
            cluster.awaitWhole(ORDERS.topic(), SingleNode.LIMIT);
            assertThat(cluster.stop(List.of(1))).isTrue();
            writeAndCheck(cluster);

            assertThat(refusedStart(cluster, 1, OLD)).contains("feature level is " + FeatureLevel.LATEST);
            start(cluster, 1, CURRENT);
            cluster.awaitWhole(ORDERS.topic(), SingleNode.LIMIT);
            assertThat(cluster.endedByThemselves()).isEmpty();
        }
    }

    private static void assertToolsRefuse(ProcessCluster cluster, Path directory) throws IOException {
        Release.V0_4_0.unpack("sites", directory);
        String servers = " --bootstrap-server " + cluster.plan(1).reachedHost() + ":"
                + cluster.plan(1).reachedPorts().broker();
        for (String command : List.of(
                "quota set --user alice --client-id loader --produce 5MB/s",
                "mirror create dr --source " + SingleNode.freeAddress(),
                "backup restore --yes --repo " + directory.resolve("source/repository"),
                "backup run --repo " + directory.resolve("repository"))) {
            InProcess result = InProcess.run(List.of((command + servers).split(" ")));
            assertThat(result.exitCode()).as(command).isOne();
            assertThat(result.err()).as(command).contains("below feature level 12");
        }
    }

    /** Returns the output of a node that exits by itself. */
    private static String refusedStart(ProcessCluster cluster, int node, Path version) throws IOException {
        Path config = cluster.plan(node).directory().resolve("node.properties");
        NodeHost.Running started = new NodeHost.Distribution(version).start(Files.copy(config, copyOf(config)));
        NodeHost.OwnProcess own = (NodeHost.OwnProcess) started;
        try {
            ProcessCluster.await("node " + node + " exits", SingleNode.LIMIT, () -> !own.process()
                    .isAlive());
            assertThat(own.process().exitValue()).isNotZero();
            return contentOf(own.log().toFile());
        } finally {
            started.kill();
        }
    }

    private static Path copyOf(Path config) throws IOException {
        return Files.createTempDirectory(config.getParent(), "refused").resolve(config.getFileName());
    }

    private static void start(ProcessCluster cluster, int node, Path version) throws IOException {
        Files.delete(cluster.setup().home());
        Files.createSymbolicLink(cluster.setup().home(), version);
        cluster.start(node);
    }

    private void writeAndCheck(ProcessCluster cluster) {
        try (Producer producer = Producer.create(cluster.config())) {
            for (int i = 0; i < BATCH; i++) {
                byte[] value =
                        ByteBuffer.allocate(Long.BYTES).putLong(written++).array();
                producer.send(ProducerRecord.of(ORDERS.topic(), null, value)).join();
            }
        }
        assertThat(SampleData.records(cluster.config(), ORDERS))
                .hasSize((int) written)
                .allMatch(record -> ByteBuffer.wrap(record.value()).getLong() == record.offset());
    }
}
