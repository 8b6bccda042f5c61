// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.trial.FailoverTrial;
import io.tidemark.cli.trial.TrialPlan;
import io.tidemark.cli.trial.TrialResult;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.time.Duration;

/** Mirrors one cluster into another, kills the whole source under load, and fails over. */
record MirrorDemo(DemoPlan plan, Session session, Narrator narrator) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Returns the exit code. */
    int run(DemoCluster source, boolean json) throws IOException {
        if (plan.recordCount() > TrialPlan.RECORDS_MAX) {
            throw CommandException.usage("--scenario mirror needs --records of at most " + TrialPlan.RECORDS_MAX);
        }
        // The source binds its ports before the target chooses free ones.
        ClientConfig from = start("source", source.nodes());
        try (DemoCluster target = DemoCluster.create(plan, session)) {
            TrialResult result = failOver(source.nodes(), from, start("target", target.nodes()));
            if (plan.keepsFiles()) {
                narrator.tell("kept", "source " + source.directory() + ", target " + target.directory());
            }
            if (json) {
                session.terminal().json(result);
            } else {
                session.terminal().line("");
                result.lines().forEach(session.terminal()::line);
            }
            return result.passed() ? ExitCode.OK : ExitCode.ERROR;
        }
    }

    private ClientConfig start(String side, LocalCluster nodes) throws IOException {
        narrator.tell(
                side,
                "starting " + DemoPlan.NODE_COUNT + " nodes at "
                        + nodes.layout().bootstrap());
        nodes.startAll();
        nodes.awaitReady();
        return ClientConfig.of(nodes.layout().bootstrap());
    }

    private TrialResult failOver(LocalCluster source, ClientConfig from, ClientConfig to) throws IOException {
        try (Admin admin = session.clients().admin(from)) {
            new DemoTopic(admin).create();
        }
        try (Admin admin = session.clients().admin(to);
                InputFile input = new InputFile(plan.input())) {
            String addresses = source.layout().bootstrap();
            narrator.tell("mirror", "tidemark mirror create " + DemoPlan.TOPIC + " --source " + addresses);
            admin.mirrors()
                    .create(MirrorSpec.newBuilder()
                            .setName(DemoPlan.TOPIC)
                            .setSource(addresses)
                            .build());
            int half = plan.recordCount() / 2;
            TrialPlan load = new TrialPlan(
                    DemoPlan.TOPIC,
                    DemoPlan.PARTITION_COUNT,
                    half,
                    plan.recordCount() - half,
                    plan.linesPerSecond(),
                    TIMEOUT,
                    input::next);
            return new FailoverTrial(load, session.clients(), admin.mirrors(), from, to, narrator::tell).run(() -> {
                narrator.tell("kill", "kill -9 of every source node, under load");
                source.kill(source.layout().nodes());
            });
        }
    }
}
