// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.quorum;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.tidemark.cli.CommandRun;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The quorum commands against real nodes, sent through a broker-only node. */
@Timeout(180)
@Tag("ci")
class QuorumOperationsTest {
    private final List<String> written = new ArrayList<>();

    @Test
    void aSurvivorWithLaggingMetadataIsRecoveredWithoutLosingRecords(@TempDir Path root) throws Exception {
        try (TestNodes nodes = new TestNodes(root)) {
            startCluster(nodes);
            assertThat(nodes.recover(1, "--yes").err())
                    .contains("is in use", "node 1 is still running", "tidemark quorum describe")
                    .doesNotContain("log.dirs");
            assertThat(nodes.recover(4, "--yes").err()).contains("does not have the quorum role");
            nodes.kill(1);
            write(nodes);
            nodes.kill(4, 2, 3);

            CommandRun plan = nodes.recover(1);
            assertThat(plan.exitCode()).isEqualTo(2);
            assertThat(plan.out())
                    .contains("Removed voters: 2, 3", "Topics kept: orders", "wait for: 1, 4", "may be lost");
            assertThat(nodes.recover(1, "--yes").exitCode()).isZero();
            nodes.start(1, 4);
            write(nodes);

            assertAllRecordsAreRead(nodes);
        }
    }

    @Test
    @Tag("full")
    void aRecoveredQuorumGrowsBackWithAnOldAndANewDisk(@TempDir Path root) throws Exception {
        try (TestNodes nodes = new TestNodes(root)) {
            startCluster(nodes);
            nodes.kill(1);
            nodes.await("topic add-partitions orders --to 2");
            write(nodes, 1, "unknown to the survivor");
            nodes.kill(4, 2, 3);
            assertThat(nodes.recover(1, "--yes").exitCode()).isZero();

            nodes.format(3);
            nodes.start(1, 2, 3, 4);
            assertThat(nodes.await("quorum describe").out()).doesNotContain("Voter: 2", "Voter: 3");
            nodes.awaitOutput("cluster health", "broker 2 has the quorum role but is not a voter");
            nodes.awaitOutput("cluster health", "broker 3 has the quorum role but is not a voter");
            assertThat(nodes.run("cluster health").out()).doesNotContain("broker 4 has the quorum role");
            nodes.await("quorum add " + nodes.address(2));
            nodes.await("quorum add " + nodes.address(3));
            nodes.await("cluster health");
            nodes.kill(1);
            write(nodes);

            assertAllRecordsAreRead(nodes);
            assertThat(nodes.disk(4).resolve("topics")).isDirectoryContaining("glob:**.stray");
        }
    }

    @Test
    @Tag("full")
    void aBrokerOnlyNodeServesEveryQuorumCommand(@TempDir Path root) throws Exception {
        try (TestNodes nodes = new TestNodes(root)) {
            startCluster(nodes);
            List.of("doctor", "broker can-stop 1", "features describe", "features upgrade", "quorum transfer 2")
                    .forEach(nodes::await);
            assertThat(nodes.run("quorum add " + nodes.address(4)).err()).contains("does not have the quorum role");

            nodes.kill(3);
            assertThat(nodes.run("cluster health").out()).contains("voter 3 is not replicating");
            assertThat(nodes.run("broker can-stop 1").out()).contains("quorum would have 1 of 3 voters live");
            assertThat(nodes.await("quorum remove 3").out()).doesNotContain("Voter: 3");

            nodes.kill(1, 2);
            CommandRun health = nodes.run("cluster health");
            assertThat(health.exitCode()).isEqualTo(3);
            assertThat(health.out()).contains("quorum has no leader");
        }
    }

    @Test
    @Tag("full")
    void withoutAQuorumCommandsExplainTheirWaitAndOnlyTheGrpcProbePasses(@TempDir Path root) throws Exception {
        try (TestNodes nodes = new TestNodes(root)) {
            startCluster(nodes);
            nodes.kill(1, 2, 3);

            assertThat(nodes.runOnTerminal("consume orders").err())
                    .contains("still waiting", "no leader can be elected");
            assertThat(nodes.notReady(4)).isEqualTo("broker has no valid lease");
            assertThat(nodes.grpcHealth(4)).isEqualTo(ServingStatus.SERVING);
        }
    }

    @Test
    @Tag("full")
    void aDecommissionedVoterHandsOverItsOnlyCopiesAndIsThenRemoved(@TempDir Path root) throws Exception {
        try (TestNodes nodes = new TestNodes(root)) {
            nodes.format(1, 2, 3, 4);
            nodes.start(1, 2, 3, 4);
            for (int id = 1; id <= 4; id++) {
                nodes.awaitOutput("balancer status", id + "       live");
            }
            nodes.await("balancer set --disk-max-percent 100");
            nodes.await("topic create orders --partitions 4 --replication-factor 1");
            for (int partition = 0; partition < 4; partition++) {
                write(nodes, partition, "record-" + partition);
            }

            CommandRun emptied = nodes.run("broker decommission 3 --wait --timeout 90");
            assertThat(emptied.out()).as(emptied.err()).isEqualTo("Brokers [3] are empty.\n");
            assertThat(emptied.err()).contains("nodes [3] still vote");

            nodes.await("quorum remove 3");
            nodes.kill(3);
            assertThat(nodes.await("broker decommission 3 --wait --unregister --ignore-unknown")
                            .out())
                    .contains("unregistered");
            assertThat(nodes.await("consume orders").out().lines())
                    .containsExactlyInAnyOrder("record-0", "record-1", "record-2", "record-3");
        }
    }

    private void startCluster(TestNodes nodes) throws Exception {
        nodes.format(1, 2, 3, 4);
        nodes.start(1, 2, 3, 4);
        nodes.await("topic create orders --partitions 1 --replication-factor 4");
        write(nodes);
        nodes.await("cluster health");
    }

    /** Each record comes from a new producer, so a reused producer id would drop it as a duplicate. */
    private void write(TestNodes nodes) throws Exception {
        String value = "record-" + written.size();
        write(nodes, 0, value);
        written.add(value);
    }

    private static void write(TestNodes nodes, int partition, String value) throws Exception {
        try (Producer producer = Producer.create(ClientConfig.of(nodes.address(4)))) {
            producer.send(new ProducerRecord(
                            "orders",
                            OptionalInt.of(partition),
                            OptionalLong.empty(),
                            null,
                            value.getBytes(UTF_8),
                            List.of()))
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private void assertAllRecordsAreRead(TestNodes nodes) {
        assertThat(nodes.await("consume orders").out().lines()).isEqualTo(written);
    }
}
