// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.move.MoveOrders;
import io.tidemark.cli.move.MoveText;
import io.tidemark.cli.move.Planner;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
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
        name = "alter",
        description = "Change a topic's configs or its replication factor. A change that deletes records needs --yes.",
        footer = {
            "",
            "Examples:",
            "  tidemark topic alter orders --replication-factor 3 --throttle 20MB",
            "  tidemark topic alter orders --set retention.ms=3d --remove segment.bytes"
        })
final class TopicAlter implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "NAME", description = "Topic.")
    private String name = "";

    @Option(
            names = {"--set", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A config to set; may be repeated.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--remove", paramLabel = "KEY", description = "A config to reset to its default; may be repeated.")
    private List<String> remove = new ArrayList<>();

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description =
                    "Add or remove replicas until each partition has N. 'partition reassign --verify' shows the progress.")
    private @Nullable Integer replicationFactor;

    @Option(
            names = "--throttle",
            paramLabel = "BYTES_PER_S",
            converter = Units.ByteRate.class,
            description = "With --replication-factor: limit how fast each broker copies new replicas, such as 20MB.")
    private @Nullable Long throttle;

    @Option(names = "--if-exists", description = "Succeed if there is no such topic.")
    private boolean ifExists;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TopicAlter(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (throttle != null && (throttle < 1 || replicationFactor == null)) {
            throw CommandException.usage("--throttle must be at least 1 and requires --replication-factor");
        }
        if (name.isEmpty()) {
            throw CommandException.usage(
                    "the topic's name is empty; for the cluster's defaults, use 'tidemark config set'");
        }
        if (replicationFactor != null) {
            return resize(replicationFactor);
        }
        if (set.isEmpty() && remove.isEmpty()) {
            throw CommandException.usage("nothing to change: pass --set, --remove or --replication-factor");
        }
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config)) {
            if (ifExists && TopicText.isAbsent(admin, name)) {
                return TopicText.printAbsent(session.terminal(), output, name);
            }
            if (!new CleanupPlan(session, config, admin).allowsConfigs(consent, name, set, remove)) {
                return ExitCode.OK;
            }
            admin.alterConfigs(name, set, remove);
            ConfigWarnings.print(admin, name, set.keySet(), session.terminal());
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("altered", name));
        } else {
            session.terminal().line("Altered topic " + name + ".");
        }
        return ExitCode.OK;
    }

    private int resize(int factor) {
        if (factor < 1) {
            throw CommandException.usage("--replication-factor must be at least 1, not " + factor);
        }
        if (!set.isEmpty() || !remove.isEmpty()) {
            throw CommandException.usage("--replication-factor cannot be combined with --set or --remove");
        }
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            if (ifExists && TopicText.isAbsent(admin, name)) {
                return TopicText.printAbsent(session.terminal(), output, name);
            }
            TopicDescription topic = TopicText.requireFound(admin.describeTopics(List.of(name)));
            String minIsr =
                    topic.getConfigsOrDefault("min.insync.replicas", "1").strip();
            if (factor < Integer.parseInt(minIsr)) {
                throw CommandException.failed("replication factor " + factor
                        + " is below the topic's min.insync.replicas=" + minIsr + "; lower that first");
            }
            List<Reassignment> moves =
                    new Planner(admin.describeCluster(), admin.describeTopics(List.of())).resize(name, factor);
            if (moves.isEmpty() || consent.isDryRun()) {
                MoveText.planned(
                        session.terminal(),
                        output,
                        moves,
                        "Topic " + name + " already has replication factor " + factor + ".");
                return ExitCode.OK;
            }
            if (factor == 1) {
                session.terminal().news("warning: with one replica, losing one disk loses records of topic " + name);
            }
            return MoveOrders.carryOutAsList(
                    session.terminal(), output, admin, MoveOrders.throttled(moves, throttle == null ? 0 : throttle));
        }
    }
}
