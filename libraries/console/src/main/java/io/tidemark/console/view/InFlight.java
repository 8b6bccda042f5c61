// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.SharePartitionActivity;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records that the members of share groups hold.
 *
 * @param partitions null if a broker did not respond
 */
record InFlight(@Nullable List<SharePartitionActivity> partitions) {
    /** Asks every broker, but only if one of the shown groups is a share group. An empty id selects all groups. */
    static InFlight read(GroupAdmin admin, String groupId, List<DescribeGroupResponse> shown) {
        try {
            return new InFlight(
                    shown.stream().anyMatch(InFlight::isShare) ? admin.describeSharePartitions(groupId) : List.of());
        } catch (TidemarkException e) {
            return new InFlight(null);
        }
    }

    static boolean isShare(DescribeGroupResponse group) {
        return group.getProtocol().equals("share");
    }

    /** The sum over some partitions; null for a consumer group, or if it is unknown. */
    @Nullable
    Integer of(String groupId, DescribeGroupResponse group, Predicate<TopicPartition> selects) {
        return partitions == null || !isShare(group)
                ? null
                : partitions.stream()
                        .filter(each -> each.getGroupId().equals(groupId)
                                && selects.test(new TopicPartition(each.getTopic(), each.getPartition())))
                        .mapToInt(SharePartitionActivity::getInFlight)
                        .sum();
    }
}
