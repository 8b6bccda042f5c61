// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.SharePartitionActivity;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Describes and changes consumer groups. Thread-safe; every call blocks at most {@code default.api.timeout.ms} and fails
 * with {@link io.tidemark.client.TidemarkException}.
 */
public interface GroupAdmin extends AutoCloseable {
    /** Connects on first use; close it to release threads and connections. */
    static GroupAdmin create(ClientConfig config) {
        return new GrpcGroupAdmin(config);
    }

    /** All groups, ordered by id. Fails if a broker does not respond, rather than return a partial list. */
    List<GroupListing> listGroups();

    /**
     * As {@link #listGroups}, with digests that equal those of {@link #describeGroup} while a group's offsets stay the same. Brokers
     * that compute none return 0.
     */
    default List<GroupListing> listGroupsWithDigests() {
        return listGroups();
    }

    /**
     * Whether {@link #listGroups} leaves out a group with members because the caller may not describe it. Brokers reveal this
     * only to a caller that may describe the cluster.
     */
    default boolean hidesActiveGroups() {
        throw new UnsupportedOperationException("this implementation cannot detect hidden groups");
    }

    /** As {@link #hidesActiveGroups}, for groups without members too. */
    default boolean hidesGroups() {
        return hidesActiveGroups();
    }

    /** A group with its members and committed offsets. */
    DescribeGroupResponse describeGroup(String groupId);

    /**
     * The group's lag in each existing partition for which it has committed an offset.
     *
     * @param group the result of {@link #describeGroup}
     */
    Map<TopicPartition, GroupLag> lag(DescribeGroupResponse group);

    /**
     * The records in flight of a share group, in the partitions that its members have recently fetched. Fails if a broker does not
     * respond.
     *
     * @param groupId empty for all share groups
     */
    default List<SharePartitionActivity> describeSharePartitions(String groupId) {
        throw new UnsupportedOperationException("this implementation has no share groups");
    }

    /**
     * The configs, topics and ACLs that keep dead letters waiting. The group need not exist or be in use. Fails if a broker does not
     * respond.
     *
     * @param groupId empty for all groups
     */
    default List<DeadLetterProblem> describeDeadLetterProblems(String groupId) {
        return List.of();
    }

    /** Deletes a group without members, and its offsets. */
    void deleteGroup(String groupId);

    /** Sets the committed offsets of a group without members, creating the group if necessary. */
    void alterGroupOffsets(String groupId, Map<TopicPartition, OffsetAndMetadata> offsets);

    /**
     * Sets start offsets of a share group without members, creating the group if necessary. All records from there are delivered
     * again, except for those that an offset's share state marks as finished.
     *
     * @param offsets each names its topic, partition and offset, and may have a state from {@link #describeGroup}
     */
    default void alterShareGroupOffsets(String groupId, List<OffsetToCommit> offsets) {
        throw new UnsupportedOperationException("this implementation has no share groups");
    }

    /**
     * Sets configs of a group and returns others to their defaults, atomically. The group need not exist.
     * A call without changes only checks the permission.
     */
    default void alterGroupConfigs(String groupId, Map<String, String> set, Collection<String> remove) {
        alterGroupConfigs(AlterGroupConfigsRequest.newBuilder()
                .setGroupId(groupId)
                .putAllSet(set)
                .addAllRemove(remove)
                .build());
    }

    /** The same with every field of the request, as a copy of dead-letter configs needs. */
    default void alterGroupConfigs(AlterGroupConfigsRequest request) {
        throw new UnsupportedOperationException("this implementation has no group configs");
    }

    /** A group's effective configs, ordered by name. The group need not exist. */
    default List<ConfigEntry> describeGroupConfigs(String groupId) {
        throw new UnsupportedOperationException("this implementation has no group configs");
    }

    /** The configs that are set on groups. */
    default ListGroupConfigsResponse listGroupConfigs() {
        return ListGroupConfigsResponse.getDefaultInstance();
    }

    @Override
    void close();
}
