// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("ci")
class PastConfigurationsTest {
    private static final int SNAPSHOT_EVERY = 10;

    @Test
    void electionsBeforeASnapshotLeaveNothingInMemory(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root).tuned(config -> config.withSnapshotEvery(SNAPSHOT_EVERY))) {
            quorum.startAll();
            for (int election = 0; election < 5; election++) {
                elect(quorum);
            }
            var client = quorum.client();

            Await.until("each voter keeps only its current configuration", () -> {
                QuorumNodeTest.submit(client, new AllocateProducerIds(1));
                return quorum.runningIds().stream().allMatch(id -> kept(quorum, id) == 1);
            });

            elect(quorum);
            quorum.awaitEqualImages(
                    QuorumNodeTest.submit(client, new AllocateProducerIds(1)).index());
            Await.until("all voters replicate", () -> quorum.replicating().containsAll(List.of(1, 2, 3)));
            assertThat(quorum.fatal()).isEmpty();
        }
    }

    private static void elect(TestQuorum quorum) {
        int controller = quorum.awaitController();
        Await.until("another controller", () -> {
            quorum.node(controller)
                    .endpoint()
                    .transferLeadership(controller % 3 + 1, 5_000)
                    .toCompletableFuture()
                    .join();
            return quorum.awaitController() != controller;
        });
    }

    private static int kept(TestQuorum quorum, int id) {
        try {
            Object state = RatisFields.get(quorum.node(id).division().division(), "state");
            Object manager = RatisFields.get(state, "configurationManager");
            synchronized (manager) {
                return ((Map<?, ?>) RatisFields.get(manager, "configurations")).size();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
