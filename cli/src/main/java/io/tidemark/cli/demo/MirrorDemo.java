// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.trial.TrialPlan;
import io.tidemark.client.admin.Admin;
import java.io.IOException;

/** Starts two clusters, and keeps a Kafka application running while the writes move between them. */
record MirrorDemo(DemoPlan plan, Session session, Narrator narrator) {

    /** Returns the exit code. */
    int run(DemoCluster east, boolean json) throws IOException {
        if (plan.recordCount() > TrialPlan.RECORDS_MAX) {
            throw CommandException.usage("--scenario mirror needs --records of at most " + TrialPlan.RECORDS_MAX);
        }
        // The first cluster binds its ports before the second chooses free ones.
        try (Admin eastAdmin = session.clients().admin(DemoSteps.start(narrator, "east", east.nodes()));
                DemoCluster west = DemoCluster.create(plan, session);
                Admin westAdmin = session.clients().admin(DemoSteps.start(narrator, "west", west.nodes()))) {
            SwitchReport report = new SwitchRun(
                            plan,
                            session,
                            narrator,
                            new SwitchRun.Site(east.nodes(), eastAdmin),
                            new SwitchRun.Site(west.nodes(), westAdmin))
                    .run();
            if (plan.keepsFiles()) {
                narrator.tell("kept", "east " + east.directory() + ", west " + west.directory());
            }
            if (json) {
                session.terminal().json(report);
            } else {
                session.terminal().line("");
                report.lines().forEach(session.terminal()::line);
            }
            return report.passed() ? ExitCode.OK : ExitCode.ERROR;
        }
    }
}
