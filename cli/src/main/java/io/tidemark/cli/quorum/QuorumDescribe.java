// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.quorum;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "describe",
        description = "Show the voters, the leader, its term, the applied index and the cluster's feature level.")
final class QuorumDescribe implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    QuorumDescribe(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        DescribeQuorumResponse quorum;
        List<String> cutOff;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            quorum = admin.describeQuorum();
            cutOff = cutOffVoters(admin, quorum);
        }
        int leader = quorum.getController().getNodeId();
        if (output.isJson()) {
            cutOff.forEach(session.terminal()::warn);
            session.terminal()
                    .json(new Report(
                            quorum.getClusterId(),
                            leader,
                            quorum.getTerm(),
                            quorum.getAppliedIndex(),
                            quorum.getFeatureLevel(),
                            QuorumText.json(quorum.getVotersList())));
        } else {
            session.terminal()
                    .line("Leader: " + (leader < 0 ? "none" : leader) + "  Term: " + quorum.getTerm()
                            + "  Applied index: " + quorum.getAppliedIndex() + "  Feature level: "
                            + quorum.getFeatureLevel());
            quorum.getVotersList().forEach(voter -> session.terminal().line(QuorumText.line(voter)));
            cutOff.forEach(session.terminal()::line);
        }
        return leader < 0 ? ExitCode.UNHEALTHY : ExitCode.OK;
    }

    private static List<String> cutOffVoters(Admin admin, DescribeQuorumResponse quorum) {
        int leader = quorum.getController().getNodeId();
        return quorum.getVotersList().stream()
                .filter(voter -> leader >= 0 && voter.getNodeId() != leader)
                .filter(voter -> admin.lacksController(NodeAddress.parse(voter.getAddress())))
                .map(voter -> "Node " + voter.getNodeId() + " is cut off: it responds at " + voter.getAddress()
                        + " but knows no leader; check the network between it and the others")
                .toList();
    }

    record Report(
            String clusterId,
            int leader,
            long term,
            long appliedIndex,
            int featureLevel,
            List<QuorumText.Voter> voters) {}
}
