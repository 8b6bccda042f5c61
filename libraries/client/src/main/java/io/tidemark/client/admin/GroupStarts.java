// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.TopicPartition;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupMember;
import io.tidemark.v1.TopicPartitions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Where a group's lag starts in the partitions that it has not committed. */
public final class GroupStarts {
    private GroupStarts() {}

    /** Offset 0 of each assigned partition without a commit, in order, as {@link GroupAdmin#lag} takes it. */
    public static List<CommittedOffset> withoutCommit(DescribeGroupResponse group) {
        Map<TopicPartition, CommittedOffset> starts = new TreeMap<>();
        for (GroupMember member : group.getMembersList()) {
            for (TopicPartitions topic : member.getAssignmentList()) {
                // Only a commit shows that its topic has no retractions.
                CommittedOffset.Builder start = CommittedOffset.newBuilder()
                        .setTopic(topic.getTopic())
                        .setTopicId(topic.getTopicId())
                        .setHasRetractions(true);
                for (int partition : topic.getTopic().isEmpty() ? List.<Integer>of() : topic.getPartitionsList()) {
                    starts.put(
                            new TopicPartition(topic.getTopic(), partition),
                            start.setPartition(partition).build());
                }
            }
        }
        group.getOffsetsList().stream()
                .filter(offset -> !offset.getTopic().isEmpty() && offset.getOffset() >= 0)
                .forEach(offset -> starts.remove(new TopicPartition(offset.getTopic(), offset.getPartition())));
        return List.copyOf(starts.values());
    }
}
