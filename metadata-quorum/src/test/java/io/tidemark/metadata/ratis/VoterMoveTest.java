// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.remote.QuorumMember;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("ci")
class VoterMoveTest {
    @Test
    void theOthersFindAVoterThatMovedWithoutBeingReconfigured(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            int moved = quorum.anyFollower();
            quorum.kill(moved);
            quorum.move(moved);
            quorum.start(moved);

            awaitAllReplicating(quorum);
        }
    }

    @Test
    @Tag("full")
    void allVotersMoveAtOnceAndThenSwapAddresses(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            ClusterImage before = quorum.node(1).image();
            quorum.runningIds().forEach(quorum::kill);
            List<VoterAddress> original = List.copyOf(quorum.addresses());
            List.of(1, 2, 3).forEach(quorum::move);
            quorum.startAll();
            awaitAllReplicating(quorum);

            quorum.runningIds().forEach(quorum::kill);
            original.forEach(address -> quorum.move(address.nodeId() % 3 + 1, address.raft(), address.grpc()));
            quorum.startAll();
            awaitAllReplicating(quorum);

            quorum.kill(quorum.awaitController());
            assertThat(TestQuorum.withoutTerms(
                            quorum.node(quorum.awaitController()).image()))
                    .isEqualTo(TestQuorum.withoutTerms(before));
        }
    }

    @Test
    @Tag("full")
    void aNodeAtAnotherVotersAddressDoesNotAcknowledgeForIt(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 5)) {
            quorum.startAll();
            int gone = quorum.anyFollower();
            quorum.kill(gone);
            int moved = quorum.anyFollower();
            quorum.kill(moved);
            quorum.move(
                    moved,
                    quorum.addresses().get(gone - 1).raft(),
                    quorum.addresses().get(moved - 1).grpc());
            quorum.start(moved);

            quorum.add(moved);

            assertThat(quorum.replicating()).contains(moved).doesNotContain(gone);
        }
    }

    @Test
    @Tag("full")
    void aReformattedVoterDoesNotCountUntilItIsAdded(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            int lost = quorum.anyFollower();
            quorum.kill(lost);
            quorum.reformat(lost);
            quorum.start(lost);
            Await.until(
                    "the new disk learns of the quorum",
                    () -> quorum.node(lost).view().founded());
            Await.until("the other voters replicate", () -> quorum.replicating().size() >= 2);
            assertThat(quorum.replicating()).hasSize(2).doesNotContain(lost);
            assertThat(quorum.node(lost).image().clusterId()).isNotEqualTo(TestQuorum.CLUSTER);

            quorum.add(lost);

            awaitAllReplicating(quorum);
        }
    }

    private static void awaitAllReplicating(TestQuorum quorum) {
        Await.until("every voter knows the new addresses", () -> quorum.runningIds().stream()
                .allMatch(id -> quorum.node(id).view().voters().stream()
                        .map(QuorumMember::address)
                        .toList()
                        .containsAll(quorum.addresses())));
        Await.until("all voters replicate", () -> quorum.replicating().size() == 3);
        assertThat(quorum.fatal()).isEmpty();
    }
}
