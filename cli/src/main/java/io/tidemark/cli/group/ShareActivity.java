// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.SharePartitionActivity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the partition leaders know about a share group.
 *
 * @param partitions null if a broker did not respond
 */
record ShareActivity(@Nullable Map<TopicPartition, SharePartitionActivity> partitions) {
    /** Warns about dead letters that are not written, and about a broker that does not respond. */
    static ShareActivity read(GroupAdmin admin, String groupId, Terminal terminal) {
        try {
            List<SharePartitionActivity> all = admin.describeSharePartitions(groupId);
            if (!warnOfLastingCauses(admin, groupId, terminal)) {
                all.stream()
                        .map(SharePartitionActivity::getDeadLetterProblem)
                        .filter(problem -> !problem.isEmpty())
                        .distinct()
                        .forEach(terminal::warn);
            }
            Map<TopicPartition, SharePartitionActivity> byPartition = new HashMap<>();
            all.forEach(each -> byPartition.put(new TopicPartition(each.getTopic(), each.getPartition()), each));
            return new ShareActivity(byPartition);
        } catch (TidemarkException e) {
            terminal.warn("the records in flight are unknown: " + e.getMessage());
            return new ShareActivity(null);
        }
    }

    /** Warns about the configs, topics and ACLs that keep the group's dead letters waiting. Returns whether there are any. */
    static boolean warnOfLastingCauses(GroupAdmin admin, String groupId, Terminal terminal) {
        List<DeadLetterProblem> problems = admin.describeDeadLetterProblems(groupId);
        problems.forEach(problem -> terminal.warn(
                "dead letters cannot be written, so their records stay unfinished: " + problem.getMessage()));
        return !problems.isEmpty();
    }

    /** Null if unknown. */
    @Nullable
    Integer inFlight(TopicPartition partition) {
        return partitions == null
                ? null
                : partitions
                        .getOrDefault(partition, SharePartitionActivity.getDefaultInstance())
                        .getInFlight();
    }

    Table table(DescribeGroupResponse group, Map<TopicPartition, GroupLag> lags) {
        Map<TopicPartition, Integer> readers = new TreeMap<>();
        group.getMembersList().stream()
                .flatMap(member -> member.getAssignmentList().stream())
                .forEach(topic -> topic.getPartitionsList()
                        .forEach(number ->
                                readers.merge(new TopicPartition(topic.getTopic(), number), 1, Integer::sum)));
        Table table = new Table("PARTITION", "START", "END", "LAG", "LAG-SECONDS", "IN-FLIGHT", "READERS");
        lags.forEach((partition, lag) -> table.row(
                partition,
                lag.committedOffset(),
                lag.endOffset(),
                lag.records(),
                GroupText.seconds(lag.lagMs()),
                Objects.toString(inFlight(partition), "?"),
                readers.getOrDefault(partition, 0)));
        readers.keySet().removeAll(lags.keySet());
        readers.forEach((partition, count) -> table.row(partition, "-", "-", "-", "-", "-", count));
        return table;
    }
}
