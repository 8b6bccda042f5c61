// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.topic.CleanupPlan;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.StoredLimits;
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
        name = "set",
        description =
                "Change topic configs, of one topic or as the cluster-wide default, or the brokers' limits on connections and on the tier's traffic."
                        + " A change that deletes records needs --yes.",
        footer = {
            "",
            "Examples:",
            "  tidemark config set --topic orders retention.ms=3d",
            "  tidemark config set min.insync.replicas=2 --remove retention.bytes",
            "  tidemark config set --broker 1 max.connections.per.ip=200"
        })
final class ConfigSet implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "KEY=VALUE", arity = "0..*", description = "Configs to set.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--remove", paramLabel = "KEY", description = "A config to unset; may be repeated.")
    private List<String> remove = new ArrayList<>();

    @Option(names = "--topic", paramLabel = "NAME", description = "Topic. Default: the cluster-wide defaults.")
    private @Nullable String topicName;

    @Option(names = "--broker", paramLabel = "ID", description = "Change the limits of this broker only.")
    private @Nullable Integer brokerId;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    ConfigSet(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (set.isEmpty() && remove.isEmpty()) {
            throw CommandException.usage("nothing to change: pass KEY=VALUE or --remove KEY");
        }
        if ("".equals(topicName)) {
            throw CommandException.usage("--topic is empty; leave it out to change the cluster's defaults");
        }
        String topic = topicName == null ? "" : topicName;
        if (brokerId != null && !topic.isEmpty()) {
            throw CommandException.usage("--broker cannot be combined with --topic");
        }
        Map<String, String> stored = new LinkedHashMap<>();
        set.forEach((name, value) -> stored.put(storedName(name), value));
        List<String> removed = remove.stream().map(this::storedName).toList();
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config)) {
            if (!new CleanupPlan(session, config, admin).allowsConfigs(consent, topic, stored, removed)) {
                return ExitCode.OK;
            }
            admin.alterConfigs(topic, stored, removed);
        }
        String whose = brokerId != null ? "broker " + brokerId : topic.isEmpty() ? "the cluster" : "topic " + topic;
        if (output.isJson()) {
            session.terminal().json(Map.of("altered", whose));
        } else {
            session.terminal().line("Altered " + whose + ".");
        }
        return ExitCode.OK;
    }

    private String storedName(String name) {
        if (brokerId == null) {
            return name;
        } else if (brokerId < 0 || !StoredLimits.ALL.contains(name)) {
            throw CommandException.usage(
                    "--broker needs a broker's id, and can change only " + String.join(", ", StoredLimits.ALL));
        }
        return ReplicationThrottles.configName(brokerId, name);
    }
}
