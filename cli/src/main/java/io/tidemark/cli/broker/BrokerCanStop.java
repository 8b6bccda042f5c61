// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.broker;

import io.tidemark.cli.health.Findings;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "can-stop",
        description =
                "Check whether a node can stop now without interrupting reads, writes with acks=all or the quorum,"
                        + " and without leaving a partition in one of two sites."
                        + " Exits with 3 if it cannot.",
        footer = {"", "Example, a rolling restart:", "  until tidemark broker can-stop 2; do sleep 1; done"})
final class BrokerCanStop implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "ID", description = "Node id of a broker or voter.")
    private int brokerId;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    BrokerCanStop(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<Finding> reasons;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            if (admin.describeQuorum().getVotersList().stream().noneMatch(voter -> voter.getNodeId() == brokerId)) {
                BrokerLoad.find(admin.describeCluster(), brokerId);
            }
            reasons = new Diagnostics(admin).stopBlockers(brokerId);
        }
        if (output.isJson()) {
            session.terminal()
                    .json(new Report(reasons.isEmpty(), Findings.summaries(reasons), Findings.entries(reasons)));
        } else if (reasons.isEmpty()) {
            session.terminal().line("Broker " + brokerId + " may be stopped.");
        } else {
            Findings.print(session.terminal(), reasons);
        }
        return reasons.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    record Report(boolean canStop, List<String> reasons, List<Findings.Entry> findings) {}
}
