// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the groups with their type, state and number of members.")
final class GroupList implements Callable<Integer> {
    private final Session session;

    @Option(
            names = "--lag",
            description = "Add each group's lag in records, and the records in flight of share groups.")
    private boolean withLag;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    GroupList(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<GroupJson> groups;
        try (GroupAdmin admin = session.clients().groups(cluster.clientConfig(Map.of()))) {
            List<GroupListing> listed = admin.listGroups();
            Map<String, Long> inFlight = new HashMap<>();
            if (withLag && listed.stream().anyMatch(group -> GroupText.isShare(group.getProtocol()))) {
                admin.describeSharePartitions("")
                        .forEach(each -> inFlight.merge(each.getGroupId(), (long) each.getInFlight(), Long::sum));
            }
            groups = listed.stream().map(group -> json(admin, group, inFlight)).toList();
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("groups", groups));
        } else if (withLag) {
            Table table = new Table("GROUP", "STATE", "MEMBERS", "TYPE", "LAG", "IN-FLIGHT");
            groups.forEach(group -> table.row(
                    group.group(),
                    group.state(),
                    group.members(),
                    group.type(),
                    cell(group.lag()),
                    cell(group.inFlight())));
            table.print(session.terminal());
        } else {
            Table table = new Table("GROUP", "STATE", "MEMBERS", "TYPE");
            groups.forEach(group -> table.row(group.group(), group.state(), group.members(), group.type()));
            table.print(session.terminal());
        }
        return ExitCode.OK;
    }

    private record GroupJson(
            String group,
            String state,
            int members,
            String protocol,
            String type,
            @Nullable Long lag,
            @Nullable Long inFlight) {}

    private static Object cell(@Nullable Long number) {
        return number == null ? "-" : number;
    }

    private GroupJson json(GroupAdmin admin, GroupListing group, Map<String, Long> inFlight) {
        return new GroupJson(
                group.getGroupId(),
                GroupText.state(group.getState()),
                group.getMemberCount(),
                group.getProtocol(),
                GroupText.type(group.getProtocol()),
                withLag ? lag(admin, group.getGroupId()) : null,
                withLag && GroupText.isShare(group.getProtocol())
                        ? inFlight.getOrDefault(group.getGroupId(), 0L)
                        : null);
    }

    /** Null for a group that was deleted after the listing. */
    private static @Nullable Long lag(GroupAdmin admin, String groupId) {
        try {
            return admin.lag(admin.describeGroup(groupId)).values().stream()
                    .mapToLong(GroupLag::records)
                    .sum();
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_GROUP_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
