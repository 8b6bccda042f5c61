// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.TestCluster;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import io.tidemark.v1.ControllerHint;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class QuorumMigrationTest {
    @Test
    void aMajorityMigratesPastAnAbsentBrokerASilentVoterAndAReservedName(@TempDir Path root) throws Exception {
        TestCluster old = TestCluster.ofRelease(7);
        UUID id = new UUID(1, 1);
        old.ok(new ClusterCommand.CreateTopic("__transaction_state", id, 1, 1, new TreeMap<>(), List.of()));
        try (TestQuorum quorum = new TestQuorum(root)) {
            store(quorum, old.image);
            RemoteMetadataClient client = quorum.client();
            Queue<Integer> levels = new ConcurrentLinkedQueue<>();
            client.addListener((before, after, delta) -> levels.add(after.featureLevel()));

            quorum.start(1);
            quorum.start(2);
            Await.until("a node has an image", () -> !levels.isEmpty());
            quorum.start(3);
            quorum.awaitEqualImages(client.image().index());

            assertThat(levels).containsOnly(FeatureLevel.LATEST);
            assertThat(client.image().topicIds()).containsEntry("__transaction_state.user", id);
            assertThat(client.image().brokers()).containsOnlyKeys(0);
            for (int voter = 1; voter <= 3; voter++) {
                Path snapshots = new QuorumBootstrap(quorum.config(voter).directory(), 0)
                        .groupDirectory()
                        .resolve("sm");
                quorum.kill(voter);
                assertThat(Objects.requireNonNull(
                                        ImageSnapshots.readOnly(snapshots).load())
                                .featureLevel())
                        .as("the level that keeps an older release from starting")
                        .isEqualTo(FeatureLevel.LATEST);
            }
            assertThat(quorum.fatal()).isEmpty();
        }
    }

    @Test
    void aNodeDoesNotJoinOlderNodesBelowTheLevelOfARollingUpgrade() {
        assertThat(OlderNodes.refusal(List.of(voter(11, 11, 5)))).contains("node 2", "level 11", "stop all nodes");
        assertThat(OlderNodes.refusal(List.of(voter(12, 11, 5)))).contains("features upgrade");

        assertThat(OlderNodes.refusal(List.of(voter(12, 12, 5)))).isNull();
        assertThat(OlderNodes.refusal(List.of(voter(13, 7, 5)))).isNull();
        assertThat(OlderNodes.refusal(List.of(voter(11, 11, 5), voter(13, 13, 5))))
                .isNull();
        assertThat(OlderNodes.refusal(
                        List.of(voter(12, 11, 5).toBuilder().clearController().build())))
                .isNull();
    }

    @Test
    void aVoterThatIsPastTheMigrationWithoutItsLevelHasSkippedIt() {
        SkippedMigration skipped = new SkippedMigration();
        assertThat(skipped.isShownBy(List.of(voter(13, 13, 3)), 20, 11)).isFalse();
        assertThat(skipped.isShownBy(List.of(voter(13, 13, 40)), 40, 11)).isFalse();
        assertThat(skipped.isShownBy(List.of(voter(13, 13, 50)), 41, 13)).isFalse();
        assertThat(skipped.isShownBy(List.of(voter(13, 13, 50)), 41, 11)).isTrue();
    }

    private static DescribeQuorumResponse voter(int supportedLevel, int level, long appliedIndex) {
        return DescribeQuorumResponse.newBuilder()
                .setNodeId(2)
                .setSupportedFeatureLevel(supportedLevel)
                .setFeatureLevel(level)
                .setAppliedIndex(appliedIndex)
                .setController(ControllerHint.newBuilder().setEndpoint(Endpoint.getDefaultInstance()))
                .build();
    }

    /** Gives every voter this image as its snapshot. */
    private static void store(TestQuorum quorum, ClusterImage image) throws IOException {
        List<QuorumMember> members = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            members.add(quorum.config(id).member());
        }
        for (int id = 1; id <= 3; id++) {
            FormattedDirectory directory = quorum.config(id).directory();
            new QuorumBootstrap(directory, 0).create(1, image);
            new QuorumOriginFile(directory).write(new QuorumOrigin(0, members));
        }
    }
}
