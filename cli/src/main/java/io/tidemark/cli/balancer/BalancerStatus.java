// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.balancer;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = "Show the balancer's moves and why others wait. Exits with 3 if one needs an operator.")
final class BalancerStatus implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    BalancerStatus(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        BalancerReport report;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            report = BalancerReport.of(admin.describeBalancer());
        }
        if (output.isJson()) {
            session.terminal().json(report);
        } else {
            report.print(session.terminal());
        }
        return report.needsOperator() ? ExitCode.UNHEALTHY : ExitCode.OK;
    }
}
