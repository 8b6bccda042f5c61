// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TopicDescription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description = "Create a topic. A tiny retention without a unit needs --yes.",
        footer = {"", "Example:", "  tidemark topic create orders --partitions 6 --replication-factor 3"})
final class TopicCreate implements Callable<Integer> {
    private static final int SAFE_REPLICATION_FACTOR = 3;

    private final Session session;

    @Parameters(paramLabel = "NAME", description = "1 to 249 characters of letters, digits, '.', '_' and '-'.")
    private String name = "";

    @Option(names = "--partitions", paramLabel = "N", description = "Number of partitions. Default: 1.")
    private @Nullable Integer partitionCount;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description =
                    "Replicas of each partition. Default: 3, or the number of brokers when there are fewer; 4 with primary.rack.")
    private @Nullable Integer replicationFactor;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "A topic config, such as retention.ms or min.insync.replicas; may be repeated.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Succeed if the topic exists, and leave it as it is.")
    private boolean ifNotExists;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TopicCreate(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        int partitions = positive("--partitions", partitionCount);
        int replicas = positive("--replication-factor", replicationFactor);
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config)) {
            if (!new CleanupPlan(session, config, admin).allowsCreation(consent, name, configs)) {
                return ExitCode.OK;
            }
            try {
                print(admin.createTopic(name, partitions, replicas, configs));
            } catch (TidemarkException refused) {
                if (!ifNotExists || refused.code() != ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS) {
                    throw refused;
                }
                print(
                        TopicText.requireFound(admin.describeTopics(List.of(name))),
                        "Topic " + name + " already exists, and was not changed");
                return ExitCode.OK;
            }
            ConfigWarnings.print(admin, name, configs.keySet(), session.terminal());
        }
        return ExitCode.OK;
    }

    /** The number given, which must be positive; 0, the cluster's default, when none was given. */
    private static int positive(String option, @Nullable Integer given) {
        if (given == null) {
            return 0;
        }
        if (given < 1) {
            throw CommandException.usage(option + " must be at least 1, not " + given);
        }
        return given;
    }

    private static int replicas(TopicDescription topic) {
        return topic.getPartitionsCount() == 0 ? 0 : topic.getPartitions(0).getReplicasCount();
    }

    private void print(TopicDescription topic) {
        int replicas = replicas(topic);
        if (replicationFactor == null && replicas < SAFE_REPLICATION_FACTOR) {
            session.terminal()
                    .news("warning: replication factor " + replicas
                            + ", limited by the number of brokers; add brokers, or "
                            + "pass --replication-factor to silence this warning");
        }
        print(topic, "Created topic " + topic.getName());
    }

    private void print(TopicDescription topic, String outcome) {
        if (output.isJson()) {
            session.terminal().json(TopicJson.of(topic, null));
        } else {
            session.terminal()
                    .line(outcome + ": " + topic.getPartitionsCount() + " partition(s), replication factor "
                            + replicas(topic) + ".");
        }
    }
}
