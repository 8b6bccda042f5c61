// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.QuorumVoter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class VoterRacksTest {
    @Test
    void theQuorumDescribesTheLatestRackOfEachVoterEvenWhileItIsAway(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root);
                QuorumPeers peers = new QuorumPeers("test", NodeDialer.PLAINTEXT)) {
            quorum.start(1, "east");
            quorum.start(2, "west");
            quorum.start(3);
            awaitRacks(quorum, peers, "east", "west", "");

            quorum.stop(3);
            quorum.start(3, "third");
            quorum.stop(1);

            awaitRacks(quorum, peers, "east", "west", "third");
        }
    }

    @Test
    @Tag("full")
    void aVoterRelaysWhomTheOthersCannotReach(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root);
                QuorumPeers peers = new QuorumPeers("test", NodeDialer.PLAINTEXT)) {
            quorum.startAll();
            quorum.awaitController();

            quorum.stop(3);
            awaitUnreachable(quorum, peers, List.of(List.of(3), List.of(3), List.of()));

            quorum.start(3);
            awaitUnreachable(quorum, peers, List.of(List.of(), List.of(), List.of()));
        }
    }

    private static void awaitUnreachable(TestQuorum quorum, QuorumPeers peers, List<List<Integer>> byVoter) {
        Await.until(
                "the unreachable voters " + byVoter,
                () -> peers.describe(quorum.grpcEndpoints().get(1), 10_000).join().getVotersList().stream()
                        .sorted(Comparator.comparingInt(QuorumVoter::getNodeId))
                        .map(QuorumVoter::getUnreachableVotersList)
                        .toList()
                        .equals(byVoter));
    }

    private static void awaitRacks(TestQuorum quorum, QuorumPeers peers, String... racks) {
        Await.until(
                "the racks " + List.of(racks),
                () -> peers.describe(quorum.grpcEndpoints().get(1), 10_000).join().getVotersList().stream()
                        .sorted(Comparator.comparingInt(QuorumVoter::getNodeId))
                        .map(QuorumVoter::getRack)
                        .toList()
                        .equals(List.of(racks)));
    }
}
