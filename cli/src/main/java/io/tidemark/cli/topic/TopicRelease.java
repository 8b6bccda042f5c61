// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "release",
        description = "Resume retention and compaction of a topic. Needs --yes if retention would then delete records.")
final class TopicRelease implements Callable<Integer> {
    private final Session session;

    @Parameters(index = "0", paramLabel = "NAME", description = "Topic.")
    private String name = "";

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TopicRelease(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config)) {
            TopicDescription topic = TopicText.requireFound(admin.describeTopics(List.of(name)));
            if (!new CleanupPlan(session, config, admin).allowsRelease(consent, topic)) {
                return ExitCode.OK;
            }
            TopicHold.set(admin, name, false);
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("released", name));
        } else {
            session.terminal().line("Resumed retention and compaction of topic " + name + ".");
        }
        return ExitCode.OK;
    }
}
