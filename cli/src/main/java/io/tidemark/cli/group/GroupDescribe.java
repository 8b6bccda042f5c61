// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.client.admin.GroupStarts;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.view.GroupBlocker;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description =
                "Show a group's members, committed offsets and lag, and what blocks it. The lag in seconds is the age of the oldest"
                        + " unread record. For a share group, it also shows the records in flight.")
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
            // First, because an offline partition is a cause, and also makes the lag fail.
            List<GroupBlocker> blockers = blockers();
            Map<TopicPartition, GroupLag> lags = admin.lag(group);
            ShareActivity shares = GroupText.isShare(group.getProtocol())
                    ? ShareActivity.read(admin, groupId, session.terminal())
                    : null;
            Map<TopicPartition, GroupLag> unstarted = shares == null ? withoutCommit(admin, group) : Map.of();
            if (output.isJson()) {
                session.terminal().json(json(group, lags, unstarted, shares, blockers));
            } else {
                printSummary(group);
                (shares == null ? table(group, lags, unstarted) : shares.table(group, lags)).print(session.terminal());
                warnOfRecords(unstarted);
                if (group.getHidesTopics()) {
                    session.terminal().warn("the group also reads topics that you may not describe; they are left out");
                }
            }
        }
        return ExitCode.OK;
    }

    private List<GroupBlocker> blockers() {
        try (ClusterSource source = new ClusterSource(cluster.clientConfig(Map.of()))) {
            List<GroupBlocker> found = GroupBlocker.find(source, groupId);
            if (!output.isJson()) {
                found.forEach(each -> session.terminal().warn(Printable.inline(each.message() + " " + each.remedy())));
            }
            return found;
        }
    }

    /** The lag from the log start of the assigned partitions that have no commit. Their reader may have begun later. */
    private Map<TopicPartition, GroupLag> withoutCommit(GroupAdmin admin, DescribeGroupResponse group) {
        DescribeGroupResponse.Builder starts =
                DescribeGroupResponse.newBuilder().addAllOffsets(GroupStarts.withoutCommit(group));
        try {
            return starts.getOffsetsCount() == 0 ? Map.of() : admin.lag(starts.build());
        } catch (TidemarkException e) {
            session.terminal().warn("the ends of the partitions without a commit are unknown: " + e.getMessage());
            return Map.of();
        }
    }

    private void warnOfRecords(Map<TopicPartition, GroupLag> unstarted) {
        long partitions =
                unstarted.values().stream().filter(lag -> lag.records() > 0).count();
        if (partitions > 0) {
            session.terminal()
                    .warn(
                            "the group has no commit in " + partitions + " of its assigned partitions, where up to "
                                    + unstarted.values().stream()
                                            .mapToLong(GroupLag::records)
                                            .sum()
                                    + " records are unread; if this lasts, check whether the reader is failing on its first record");
        }
    }

    private void printSummary(DescribeGroupResponse group) {
        session.terminal()
                .line((GroupText.isShare(group.getProtocol()) ? "Share group " : "Group ") + Printable.inline(groupId)
                        + ": " + GroupText.state(group.getState()) + ", epoch "
                        + group.getGroupEpoch()
                        + ", " + group.getMembersCount() + " members, coordinator broker "
                        + group.getCoordinator().getLeaderId()
                        + (group.getProtocol().equals("classic") ? ", classic Kafka protocol" : ""));
    }

    private static Table table(
            DescribeGroupResponse group, Map<TopicPartition, GroupLag> lags, Map<TopicPartition, GroupLag> unstarted) {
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
        Map<String, String> ends = new HashMap<>();
        unstarted.forEach((partition, lag) -> ends.put(partition.toString(), String.valueOf(lag.endOffset())));
        readers.forEach((partition, reader) ->
                table.row(partition, "-", ends.getOrDefault(partition, "-"), "-", "-", GroupText.name(reader)));
        return table;
    }

    private GroupJson json(
            DescribeGroupResponse group,
            Map<TopicPartition, GroupLag> lags,
            Map<TopicPartition, GroupLag> unstarted,
            @Nullable ShareActivity shares,
            List<GroupBlocker> blockers) {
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
                    reader == null || shares != null ? null : reader.getMemberId(),
                    shares == null ? null : shares.inFlight(partition)));
        });
        List<UnstartedJson> withoutCommit = new ArrayList<>();
        unstarted.forEach((partition, lag) -> withoutCommit.add(new UnstartedJson(
                partition.topic(),
                partition.partition(),
                lag.logStartOffset(),
                lag.endOffset(),
                lag.records(),
                readers.getOrDefault(partition.toString(), GroupMember.getDefaultInstance())
                        .getMemberId())));
        return new GroupJson(
                groupId,
                GroupText.state(group.getState()),
                group.getGroupEpoch(),
                group.getCoordinator().getLeaderId(),
                members,
                partitions,
                group.getProtocol(),
                GroupText.type(group.getProtocol()),
                withoutCommit,
                group.getHidesTopics(),
                blockers);
    }

    private record GroupJson(
            String group,
            String state,
            int epoch,
            int coordinator,
            List<MemberJson> members,
            List<LagJson> partitions,
            String protocol,
            String type,
            List<UnstartedJson> partitionsWithoutCommit,
            boolean hidesTopics,
            List<GroupBlocker> blockers) {}

    private record UnstartedJson(String topic, int partition, long start, long end, long lagMax, String reader) {}

    private record MemberJson(String id, String instance, String client, int epoch) {}

    private record LagJson(
            String topic,
            int partition,
            long committed,
            long end,
            long lag,
            @Nullable Long lagMs,
            @Nullable String reader,
            @Nullable Integer inFlight) {}
}
