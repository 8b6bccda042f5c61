// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = "Show a group's members, committed offsets and lag. The lag in seconds is the age of the oldest"
                + " unread record.")
final class GroupDescribe implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "GROUP", description = "Group.")
    private String groupId = "";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    GroupDescribe(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (GroupAdmin admin = session.clients().groups(cluster.clientConfig(Map.of()))) {
            DescribeGroupResponse group = admin.describeGroup(groupId);
            Map<TopicPartition, GroupLag> lags = admin.lag(group);
            if (output.isJson()) {
                session.terminal().json(json(group, lags));
            } else {
                print(group, lags);
            }
        }
        return ExitCode.OK;
    }

    private void print(DescribeGroupResponse group, Map<TopicPartition, GroupLag> lags) {
        session.terminal()
                .line("Group " + Printable.inline(groupId) + ": " + GroupText.state(group.getState()) + ", epoch "
                        + group.getGroupEpoch()
                        + ", " + group.getMembersCount() + " members, coordinator broker "
                        + group.getCoordinator().getLeaderId()
                        + (group.getProtocol().equals("classic") ? ", classic Kafka protocol" : ""));
        Map<String, GroupMember> readers = GroupText.readers(group);
        Table table = new Table("PARTITION", "COMMITTED", "END", "LAG", "LAG-SECONDS", "READER");
        lags.forEach((partition, lag) -> {
            GroupMember reader = readers.remove(partition.toString());
            table.row(
                    partition,
                    lag.committedOffset(),
                    lag.endOffset(),
                    lag.records(),
                    GroupText.seconds(lag.lagMs()),
                    reader == null ? "-" : GroupText.name(reader));
        });
        readers.forEach((partition, reader) -> table.row(partition, "-", "-", "-", "-", GroupText.name(reader)));
        table.print(session.terminal());
    }

    private GroupJson json(DescribeGroupResponse group, Map<TopicPartition, GroupLag> lags) {
        List<MemberJson> members = group.getMembersList().stream()
                .map(member -> new MemberJson(
                        member.getMemberId(), member.getInstanceId(), member.getClientId(), member.getMemberEpoch()))
                .toList();
        Map<String, GroupMember> readers = GroupText.readers(group);
        List<LagJson> partitions = new ArrayList<>();
        lags.forEach((partition, lag) -> {
            GroupMember reader = readers.get(partition.toString());
            partitions.add(new LagJson(
                    partition.topic(),
                    partition.partition(),
                    lag.committedOffset(),
                    lag.endOffset(),
                    lag.records(),
                    lag.lagMs().isEmpty() ? null : lag.lagMs().getAsLong(),
                    reader == null ? null : reader.getMemberId()));
        });
        return new GroupJson(
                groupId,
                GroupText.state(group.getState()),
                group.getGroupEpoch(),
                group.getCoordinator().getLeaderId(),
                members,
                partitions,
                group.getProtocol());
    }

    private record GroupJson(
            String group,
            String state,
            int epoch,
            int coordinator,
            List<MemberJson> members,
            List<LagJson> partitions,
            String protocol) {}

    private record MemberJson(String id, String instance, String client, int epoch) {}

    private record LagJson(
            String topic,
            int partition,
            long committed,
            long end,
            long lag,
            @Nullable Long lagMs,
            @Nullable String reader) {}
}
