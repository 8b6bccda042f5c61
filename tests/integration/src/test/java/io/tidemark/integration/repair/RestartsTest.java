// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.FindingCode;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an orchestrator does to nodes: it stops them without looking, replaces their volumes and kills them. */
@Timeout(240)
@Tag("ci")
class RestartsTest {
    private static final Map<String, String> SETTINGS =
            Map.of("controlled.shutdown.safe.wait.ms", "600000", "quorum.auto.replace", "true");

    @Test
    void aStopWaitsForTheNodeThatIsDownButNotForATopicWithOneReplica(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, SETTINGS)) {
            nodes.start(1, 2, 3);
            nodes.createTopic("orders", 1, 3, 1, 2, 3);
            nodes.createTopic("single", 3, 1);
            try (Writes writes = new Writes(nodes, "orders")) {
                CompletableFuture<Void> first = nodes.stop(1);
                CompletableFuture<Void> second = nodes.stop(2);
                CompletableFuture.anyOf(first, second).get();
                int stopped = first.isDone() ? 1 : 2;
                CompletableFuture<Void> waiting = stopped == 1 ? second : first;

                writes.awaitMore(50);
                Nodes.await("can-stop agrees", () -> new Diagnostics(nodes.admin())
                        .stopBlockers(3 - stopped).stream()
                                .anyMatch(finding -> finding.code() == FindingCode.STOP_BREAKS_MIN_ISR));
                assertThat(waiting).isNotDone();
                assertThat(nodes.passes(3 - stopped, "/joined")).isTrue();

                nodes.launch(stopped);
                waiting.get();
                writes.verify();
            }
        }
    }

    @Test
    @Tag("full")
    void aNodeStaysJoinedWithoutAQuorumAndStopsWhenItsWaitIsOver(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, Map.of("controlled.shutdown.safe.wait.ms", "500"))) {
            nodes.start(1, 2, 3);
            nodes.kill(1, 2);
            Nodes.await("node 3 notices", () -> !nodes.passes(3, "/in-sync") && !nodes.passes(3, "/ready"));

            assertThat(nodes.page(3, "/joined")).isEqualTo("joined\n");
            nodes.stop(3).get();
        }
    }

    @Test
    @Tag("full")
    void aVoterWithANewVolumeRegainsItsVoteAndItsReplicas(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, SETTINGS)) {
            nodes.start(1, 2, 3);
            nodes.createTopic("orders", 3, 3, 1, 2, 3);
            try (Writes writes = new Writes(nodes, "orders")) {
                writes.awaitMore(50);
                nodes.kill(3);
                nodes.loseVolume(3);
                nodes.start(3);

                nodes.kill(1);
                nodes.createTopic("needs-the-new-vote", 1, 2, 2, 3);
                writes.verify();
            }
        }
    }

    @Test
    @Tag("full")
    void killingEveryNodeAtOnceCausesNoUncleanElection(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, SETTINGS)) {
            nodes.start(1, 2, 3);
            nodes.createTopic("orders", 3, 3, 1, 2, 3);
            try (Writes writes = new Writes(nodes, "orders")) {
                writes.awaitMore(50);
                nodes.kill(1, 2, 3);
                nodes.start(1, 2, 3);

                writes.verify();
                nodes.awaitInSync("orders");
                assertThat(nodes.partitions("orders")).allMatch(each -> each.getLastUncleanLeaderEpoch() < 0);
            }
        }
    }
}
