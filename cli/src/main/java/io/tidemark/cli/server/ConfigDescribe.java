// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ConfigEntry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "describe",
        description = "Print the effective value and the source of every topic config, or the stored limits.",
        footer = {"", "Examples:", "  tidemark config describe --topic orders", "  tidemark config describe --limits"})
final class ConfigDescribe implements Callable<Integer> {
    private final Session session;

    @Option(names = "--topic", paramLabel = "NAME", description = "Topic. Default: the cluster-wide defaults.")
    private String topic = "";

    @Option(
            names = "--limits",
            description =
                    "Print the stored limits on connections and on the tier's traffic instead. One broker's start with broker.ID.")
    private boolean limits;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    ConfigDescribe(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (limits && !topic.isEmpty()) {
            throw CommandException.usage("--limits cannot be combined with --topic");
        }
        List<ConfigEntry> entries;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            entries = limits ? admin.describeConnectionLimits() : admin.describeConfigs(topic);
        }
        if (output.isJson()) {
            session.terminal()
                    .json(Map.of(
                            "configs",
                            entries.stream().map(ConfigDescribe::json).toList()));
        } else if (limits && entries.isEmpty()) {
            session.terminal().line("No limits on connections are stored; each node uses its own settings.");
        } else {
            Table table = new Table("CONFIG", "VALUE", "SET");
            entries.forEach(entry -> table.row(entry.getName(), entry.getValue(), words(entry)));
            table.print(session.terminal());
        }
        return ExitCode.OK;
    }

    private static EntryJson json(ConfigEntry entry) {
        return new EntryJson(entry.getName(), entry.getValue(), words(entry), entry.getDocumentation());
    }

    private static String words(ConfigEntry entry) {
        return entry.getSource().name().replace("CONFIG_SOURCE_", "").toLowerCase(Locale.ROOT);
    }

    private record EntryJson(String name, String value, String source, String documentation) {}
}
