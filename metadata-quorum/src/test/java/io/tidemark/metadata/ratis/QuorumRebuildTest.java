// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Lifetimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class QuorumRebuildTest {
    @Test
    void refusesAQuorumThatNeedsNoRecoveryAndANodeWithoutMetadata(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            quorum.kill(1);
            quorum.awaitController();
            assertThatThrownBy(() -> prepare(quorum)).hasMessageContaining("no recovery is needed");
            quorum.runningIds().forEach(quorum::kill);
            assertThatThrownBy(() -> prepare(quorum, 2)).hasMessageContaining("are a majority");
            assertThatThrownBy(() -> prepare(quorum, 9)).hasMessageContaining("must be among the voters [1, 2, 3]");
            prepare(quorum).commit();
            assertThatThrownBy(() -> prepare(quorum)).hasMessageContaining("already the only voter");
            quorum.reformat(1);
            assertThatThrownBy(() -> prepare(quorum)).hasMessageContaining("contains no cluster metadata");
        }
    }

    @Test
    void anInterruptedRecoveryLeavesTheOldQuorumAndCanBeRepeated(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            ClusterImage before = quorum.node(1).image();
            quorum.runningIds().forEach(quorum::kill);
            Path obstacle = Files.createDirectory(quorum.directory(1).resolve(QuorumOriginFile.FILE + ".tmp"));
            assertThatThrownBy(() -> prepare(quorum).commit()).isInstanceOf(IOException.class);
            Files.delete(obstacle);

            quorum.startAll();
            assertThat(TestQuorum.withoutTerms(quorum.node(1).image())).isEqualTo(TestQuorum.withoutTerms(before));

            quorum.runningIds().forEach(quorum::kill);
            // Without snapshots the image must come from the log, as after kill -9.
            TestQuorum.deleteTree(new QuorumBootstrap(quorum.config(1).directory(), 0)
                    .groupDirectory()
                    .resolve("sm"));
            prepare(quorum).commit();
            quorum.start(1);
            assertThat(quorum.awaitController()).isEqualTo(1);
            assertThat(quorum.node(1).image().nextProducerId()).isGreaterThan(before.nextProducerId());
            assertThat(Lifetimes.limits(before).getForgottenUntilMs()).isZero();
            assertThat(Lifetimes.limits(quorum.node(1).image()).getForgottenUntilMs())
                    .as("the lost part of the log may have deleted topics")
                    .isPositive();
        }
    }

    @Test
    void anOldMajorityThatReturnsStopsAndCanBeAddedAgain(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            quorum.runningIds().forEach(quorum::kill);
            prepare(quorum).commit();
            quorum.start(2);
            quorum.start(3);
            quorum.awaitController();

            quorum.start(1);
            Await.until("both old voters stop", () -> quorum.fatal().size() == 2);
            assertThat(quorum.fatal()).allMatch(reason -> reason.contains("recovered without this node"));
            quorum.runningIds().forEach(quorum::kill);
            assertThat(quorum.start(2).node().view().voters()).isEmpty();
            assertThat(quorum.start(3).node().view().voters()).isEmpty();

            quorum.start(1);
            quorum.add(2);
            quorum.add(3);
            quorum.awaitEqualImages(quorum.node(1).image().index());
            quorum.runningIds().forEach(quorum::kill);
            quorum.start(2);
            quorum.start(3);
            assertThat(quorum.node(quorum.awaitController()).view().voters()).hasSize(3);
        }
    }

    private static QuorumRebuild prepare(TestQuorum quorum, Integer... surviving) throws Exception {
        return QuorumRebuild.prepare(quorum.config(1), Set.of(surviving));
    }
}
