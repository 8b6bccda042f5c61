// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.v1.GroupListing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the groups with their type, state, number of members and lag in records.")
final class GroupList implements Callable<Integer> {
    /** The listing must not wait for an offline partition, or for thousands of groups. */
    private static final long LAG_WAIT_MS = 5_000;

    private final Session session;

    @Option(
            names = "--lag",
            description =
                    "Wait for each group's lag beyond five seconds, and add the records in flight of share groups.")
    private boolean withLag;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    GroupList(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<GroupJson> groups = new ArrayList<>();
        try (GroupAdmin admin = session.clients().groups(cluster.clientConfig(Map.of()))) {
            List<GroupListing> listed = admin.listGroups();
            Map<String, Long> inFlight = new HashMap<>();
            if (withLag && listed.stream().anyMatch(group -> GroupText.isShare(group.getProtocol()))) {
                admin.describeSharePartitions("")
                        .forEach(each -> inFlight.merge(each.getGroupId(), (long) each.getInFlight(), Long::sum));
            }
            List<String> ids = listed.stream().map(GroupListing::getGroupId).toList();
            List<TotalLag> lags = withLag
                    ? ids.stream().map(id -> TotalLag.of(admin, id)).toList()
                    : TotalLag.within(LAG_WAIT_MS, admin, ids);
            for (int i = 0; i < listed.size(); i++) {
                groups.add(json(listed.get(i), lags.get(i), inFlight));
            }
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
            Table table = new Table("GROUP", "STATE", "MEMBERS", "TYPE", "LAG");
            groups.forEach(
                    group -> table.row(group.group(), group.state(), group.members(), group.type(), cell(group.lag())));
            table.print(session.terminal());
        }
        long partial = groups.stream()
                .filter(group -> group.lag() != null && !group.lagComplete())
                .count();
        if (partial > 0 && !output.isJson()) {
            session.terminal()
                    .warn("the lag of " + partial + " group(s) leaves out partitions that have no commit or one beyond"
                            + " their end, or that you may not describe; -o json shows which groups");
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
            @Nullable Long inFlight,
            boolean lagComplete) {}

    private static Object cell(@Nullable Long number) {
        return number == null ? "-" : number;
    }

    private GroupJson json(GroupListing group, TotalLag lag, Map<String, Long> inFlight) {
        return new GroupJson(
                group.getGroupId(),
                GroupText.state(group.getState()),
                group.getMemberCount(),
                group.getProtocol(),
                GroupText.type(group.getProtocol()),
                lag.records(),
                withLag && GroupText.isShare(group.getProtocol())
                        ? inFlight.getOrDefault(group.getGroupId(), 0L)
                        : null,
                lag.isComplete());
    }
}
