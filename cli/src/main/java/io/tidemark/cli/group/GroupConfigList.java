// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "configs",
        description = "Show a group's effective configs, or without a group the configs that are set on any group.")
final class GroupConfigList implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Group; it need not exist.")
    private @Nullable String groupId;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    private record ConfigJson(String group, String name, String value, String source) {}

    GroupConfigList(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<ConfigJson> configs;
        try (GroupAdmin admin = session.clients().groups(cluster.clientConfig(Map.of()))) {
            configs = groupId == null ? allSet(admin) : effective(admin, groupId);
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("configs", configs));
        } else {
            Table table = new Table("GROUP", "CONFIG", "VALUE", "SOURCE");
            configs.forEach(config -> table.row(config.group(), config.name(), config.value(), config.source()));
            table.print(session.terminal());
        }
        return ExitCode.OK;
    }

    private List<ConfigJson> allSet(GroupAdmin admin) {
        ListGroupConfigsResponse listing = admin.listGroupConfigs();
        if (listing.getHiddenGroupIdsCount() > 0) {
            session.terminal()
                    .warn("the configs of " + listing.getHiddenGroupIdsCount()
                            + " groups are left out: they need the permission DescribeConfigs");
        }
        List<ConfigJson> configs = new ArrayList<>();
        for (GroupConfigRecord group : listing.getGroupsList()) {
            String source = group.getMirror().isEmpty() ? "group" : "mirror";
            new TreeMap<>(group.getConfigsMap())
                    .forEach((name, value) -> configs.add(new ConfigJson(group.getGroupId(), name, value, source)));
        }
        return configs;
    }

    private static List<ConfigJson> effective(GroupAdmin admin, String groupId) {
        return admin.describeGroupConfigs(groupId).stream()
                .map(entry -> new ConfigJson(groupId, entry.getName(), entry.getValue(), source(entry)))
                .toList();
    }

    private static String source(ConfigEntry entry) {
        return switch (entry.getSource()) {
            case CONFIG_SOURCE_GROUP -> "group";
            case CONFIG_SOURCE_NODE -> "node";
            default -> "default";
        };
    }
}
