// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.wire.VoterPaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Which voters count towards a majority now.
 *
 * @param hasLeader whether there is an active controller
 * @param voters all voters; empty if the node that was asked does not know them
 * @param live node ids of the voters that replicate the metadata log
 */
record QuorumHealth(boolean hasLeader, List<QuorumVoter> voters, Set<Integer> live) {
    static QuorumHealth check(Admin admin) {
        return of(admin.checkQuorum(), address -> SilentNodes.answers(admin, address));
    }

    /** Uses the controller's replication check. Without one, a voter counts as live if it responds. */
    static QuorumHealth of(DescribeQuorumResponse quorum, Predicate<NodeAddress> responds) {
        Predicate<QuorumVoter> isLive = quorum.getReplicationCount() == 0
                ? voter -> responds.test(NodeAddress.parse(voter.getAddress()))
                : voter -> quorum.getReplicationList().stream()
                        .anyMatch(state -> state.getNodeId() == voter.getNodeId() && state.getReplicating());
        return new QuorumHealth(
                quorum.getController().getNodeId() >= 0,
                quorum.getVotersList(),
                Probes.matching(quorum.getVotersList(), isLive).stream()
                        .map(QuorumVoter::getNodeId)
                        .collect(Collectors.toSet()));
    }

    /** Running brokers that have the quorum role but no vote, such as an old voter after a recovery. */
    List<Finding> nonVoters(DescribeClusterResponse cluster, Predicate<NodeAddress> hasQuorumRole) {
        if (isDown() || voters.isEmpty()) {
            // The list of voters may be out of date, and no voter can be added.
            return List.of();
        }
        List<BrokerDescription> others = cluster.getBrokersList().stream()
                .filter(broker -> !broker.getFenced())
                .filter(broker -> voters.stream().noneMatch(voter -> voter.getNodeId() == broker.getBrokerId()))
                .toList();
        return Probes.matching(others, broker -> hasQuorumRole.test(NodeAddress.of(broker.getEndpoint()))).stream()
                .map(QuorumHealth::nonVoter)
                .toList();
    }

    private static Finding nonVoter(BrokerDescription broker) {
        return new Finding(
                FindingCode.QUORUM_ROLE_NOT_VOTING,
                Resource.broker(broker.getBrokerId()),
                "has the quorum role but is not a voter",
                "run 'tidemark quorum add " + NodeAddress.of(broker.getEndpoint())
                        + "', or restart the node with process.roles=broker");
    }

    /** The fenced brokers and lagging dedicated voters that run but cannot reach a working quorum. */
    List<Finding> cutOff(DescribeClusterResponse cluster, Predicate<NodeAddress> lacksController) {
        if (isDown()) {
            return List.of();
        }
        Map<Resource, NodeAddress> suspects = new LinkedHashMap<>();
        cluster.getBrokersList().stream()
                .filter(broker -> broker.getFenced() && broker.getEndpoint().getPort() > 0)
                .forEach(broker ->
                        suspects.put(Resource.broker(broker.getBrokerId()), NodeAddress.of(broker.getEndpoint())));
        voters.stream()
                .filter(voter -> !live.contains(voter.getNodeId()))
                .filter(voter -> cluster.getBrokersList().stream()
                        .noneMatch(broker -> broker.getBrokerId() == voter.getNodeId()))
                .forEach(voter ->
                        suspects.put(Resource.voter(voter.getNodeId()), NodeAddress.parse(voter.getAddress())));
        return Probes.matching(suspects.entrySet(), node -> lacksController.test(node.getValue())).stream()
                .map(node -> new Finding(
                        FindingCode.NODE_CUT_OFF,
                        node.getKey(),
                        "is cut off: it responds at " + node.getValue()
                                + " but cannot reach the quorum, which has a leader",
                        "check the network between this node and the others; do not restart the others"))
                .toList();
    }

    /** Each of two sites that has half of the voters or more, as after the removal of the third voter or a recovery. */
    List<Finding> neededSites(BrokerSites sites) {
        Map<Integer, String> racks = withVoters(sites.racks());
        List<Finding> findings = new ArrayList<>();
        for (String site : sites.names()) {
            long inside = voters.stream()
                    .filter(voter -> site.equals(racks.get(voter.getNodeId())))
                    .count();
            if (inside > 0 && 2 * inside >= voters.size()) {
                findings.add(new Finding(
                        FindingCode.QUORUM_NEEDS_SITE,
                        Resource.QUORUM,
                        "would not outlast site " + site + ", which has " + inside + " of the " + voters.size()
                                + " voter(s)",
                        "run 'tidemark quorum add HOST:PORT' until each site and a third have a voter"));
            }
        }
        return findings;
    }

    /** The racks of the brokers and of the voters, by node id. */
    Map<Integer, String> withVoters(Map<Integer, String> brokerRacks) {
        Map<Integer, String> racks = new HashMap<>(brokerRacks);
        voters.stream()
                .filter(voter -> !voter.getRack().isEmpty())
                .forEach(voter -> racks.putIfAbsent(voter.getNodeId(), voter.getRack()));
        return racks;
    }

    int majority() {
        return voters.size() / 2 + 1;
    }

    /** Whether no change of the metadata can be committed. */
    boolean isDown() {
        return !hasLeader || (!voters.isEmpty() && live.size() < majority());
    }

    /** Whether one of these voters could collect a majority from them. */
    boolean canElect(List<QuorumVoter> remaining) {
        return VoterPaths.canElect(remaining, majority());
    }

    List<QuorumVoter> liveVoters() {
        return voters.stream().filter(voter -> live.contains(voter.getNodeId())).toList();
    }

    /** Followers that both reach the controller. Nothing fails until they have to elect another. */
    private List<Finding> brokenPaths() {
        List<Finding> findings = new ArrayList<>();
        for (QuorumVoter one : liveVoters()) {
            for (QuorumVoter other : liveVoters()) {
                if (one.getNodeId() < other.getNodeId() && VoterPaths.areApart(one, other)) {
                    findings.add(new Finding(
                            FindingCode.VOTERS_DISCONNECTED,
                            Resource.voter(one.getNodeId()),
                            "and voter " + other.getNodeId() + " cannot reach each other, so an election may fail",
                            "repair the network between them, and do not stop the controller meanwhile"));
                }
            }
        }
        return findings;
    }

    List<Finding> problems() {
        List<Finding> findings = new ArrayList<>();
        if (!hasLeader) {
            findings.add(new Finding(
                    FindingCode.QUORUM_NO_LEADER,
                    Resource.QUORUM,
                    "has no leader: there is no active controller",
                    "start a majority of the voters and check that they can reach each other"));
        }
        if (!voters.isEmpty() && live.size() < majority()) {
            findings.add(new Finding(
                    FindingCode.QUORUM_MAJORITY_LOST,
                    Resource.QUORUM,
                    "has " + live.size() + " of " + voters.size() + " voters live and needs " + majority(),
                    "start the other voters; if their disks are lost, see 'tidemark quorum recover --help'"));
        }
        for (QuorumVoter voter : voters) {
            if (!live.contains(voter.getNodeId())) {
                findings.add(
                        new Finding(
                                FindingCode.VOTER_NOT_REPLICATING,
                                Resource.voter(voter.getNodeId()),
                                "is not replicating the metadata log at " + voter.getRaftAddress(),
                                "start the node or check its log; if it has a new disk or address, run 'tidemark quorum add HOST:PORT'"));
            }
        }
        findings.addAll(brokenPaths());
        return findings;
    }
}
