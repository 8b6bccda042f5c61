// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.ControllerHint;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.Endpoint;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.VoterReplication;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class QuorumHealthTest {
    @Test
    void aVoterThatRespondsButDoesNotReplicateIsAProblem() {
        assertThat(checked(true, true, true).problems()).isEmpty();
        assertThat(checked(true, false, true).problems()).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo(FindingCode.VOTER_NOT_REPLICATING);
            assertThat(finding.resource()).isEqualTo(Resource.voter(2));
        });
    }

    @Test
    void aLostMajorityIsAnErrorEvenWhileTheOldLeaderIsStillKnown() {
        assertThat(checked(true, false, false).problems())
                .extracting(Finding::code)
                .contains(FindingCode.QUORUM_MAJORITY_LOST);
    }

    @Test
    void aNodeMayStopOnlyIfAMajorityKeepsReplicating() {
        assertThat(blockers(1, checked(true, true, true))).isEmpty();
        assertThat(blockers(2, checked(true, false, true))).isEmpty();
        assertThat(blockers(4, checked(true, false, true))).isEmpty();
        assertThat(blockers(1, checked(true, false, true, true, true))).isEmpty();
        assertThat(blockers(1, checked(true, false, true))).containsExactly(FindingCode.STOP_LOSES_QUORUM);
        assertThat(blockers(1, checked(true, true))).containsExactly(FindingCode.STOP_LOSES_QUORUM);
        assertThat(blockers(1, checked(true))).containsExactly(FindingCode.STOP_LOSES_QUORUM);
    }

    @Test
    void noNodeMayStopWithoutAController() {
        DescribeQuorumResponse leaderless = quorum(3)
                .setController(ControllerHint.newBuilder().setNodeId(-1))
                .build();

        assertThat(blockers(4, QuorumHealth.of(leaderless, address -> true)))
                .containsExactly(FindingCode.QUORUM_NO_LEADER);
    }

    @Test
    void votersAreProbedIfNoControllerHasCheckedThem() {
        assertThat(QuorumHealth.of(quorum(3).build(), address -> address.port() != 3)
                        .live())
                .containsOnly(1, 2);
    }

    @Test
    void aRunningBrokerWithTheQuorumRoleButNoVoteIsAProblem() {
        DescribeClusterResponse.Builder cluster = DescribeClusterResponse.newBuilder();
        for (int id = 1; id <= 4; id++) {
            cluster.addBrokersBuilder()
                    .setBrokerId(id)
                    .setFenced(id == 3)
                    .setEndpoint(Endpoint.newBuilder().setHost("localhost").setPort(id));
        }
        Predicate<NodeAddress> hasQuorumRole = address -> address.port() != 4;

        List<Finding> findings = checked(true).nonVoters(cluster.build(), hasQuorumRole);

        assertThat(findings).extracting(Finding::resource).containsExactly(Resource.broker(2));
        assertThat(findings.get(0).code()).isEqualTo(FindingCode.QUORUM_ROLE_NOT_VOTING);
        assertThat(findings.get(0).remedy()).contains("tidemark quorum add localhost:2");
        assertThat(checked(false).nonVoters(cluster.build(), hasQuorumRole)).isEmpty();
    }

    private static List<FindingCode> blockers(int nodeId, QuorumHealth quorum) {
        return StopCheck.blockers(nodeId, List.of(), quorum, BrokerSites.NONE).stream()
                .map(Finding::code)
                .toList();
    }

    private static QuorumHealth checked(boolean... replicating) {
        DescribeQuorumResponse.Builder quorum = quorum(replicating.length);
        for (int i = 0; i < replicating.length; i++) {
            quorum.addReplication(VoterReplication.newBuilder().setNodeId(i + 1).setReplicating(replicating[i]));
        }
        return QuorumHealth.of(quorum.build(), address -> true);
    }

    private static DescribeQuorumResponse.Builder quorum(int voters) {
        DescribeQuorumResponse.Builder quorum = DescribeQuorumResponse.newBuilder()
                .setController(ControllerHint.newBuilder().setNodeId(1));
        for (int id = 1; id <= voters; id++) {
            quorum.addVoters(QuorumVoter.newBuilder().setNodeId(id).setAddress("localhost:" + id));
        }
        return quorum;
    }
}
