// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.group;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.coordinator.ConsumerTimes;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.DeleteGroupRequest;
import io.tidemark.v1.DeleteOffsetsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Group operations for Kafka's protocols, which have no {@code tidemark.v1} messages. Thread-safe and non-blocking. A
 * request that is malformed or not permitted on its group throws {@code RejectedRequestException}. The adapter resolves
 * and authorizes topics with {@code TopicAccess}. The empty group id, the default of older clients, can only hold offsets.
 */
public final class KafkaGroupRequests {
    /** Most characters of the metadata of a committed offset. */
    public static final int METADATA_MAX_CHARS = OffsetCommitCall.METADATA_MAX_CHARS;

    private final GroupHost host;
    private final GroupSettings settings;
    private final Supplier<ClusterImage> image;
    private final Authorizer authorizer;

    KafkaGroupRequests(GroupHost host, GroupSettings settings, Supplier<ClusterImage> image, Authorizer authorizer) {
        this.host = host;
        this.settings = settings;
        this.image = image;
        this.authorizer = authorizer;
    }

    /** The same for one group, whose configs may override it. */
    public int heartbeatIntervalMs(String groupId) {
        return ConsumerTimes.of(image.get(), groupId, settings).heartbeatIntervalMs();
    }

    /** When an offset expires that is committed with this retention time, which is -1 for the broker's. */
    public long expireTimestampMs(long wallMs, long retentionMs) {
        return retentionMs == -1
                ? CommittedOffset.NO_EXPIRY_TIME
                : wallMs + Math.min(Math.max(0, retentionMs), Long.MAX_VALUE - wallMs);
    }

    /** The cause of a failure and its remedy, in one line. */
    public static String message(GroupReply reply) {
        return GroupWire.outcome(reply).message();
    }

    /** The broker id of a group's coordinator, or -1 if it has none yet. */
    public int findCoordinator(RequestContext context, String groupId) {
        admit(context, Permission.GROUP_DESCRIBE, groupId);
        PartitionKey key = host.partitionOf(groupId);
        PartitionImage partition = key == null ? null : image.get().partition(key);
        if (partition == null) {
            host.createTopic();
        }
        return partition == null || host.hasWithdrawnFrom(key) ? -1 : partition.leader();
    }

    /** Passes a request to the group's coordinator. The reply arrives on the group thread. */
    public CompletionStage<GroupReply> submit(RequestContext context, KafkaGroupRequest request) {
        admit(context, Permission.GROUP_READ, request.groupId());
        GroupValidation.check(request);
        if (!(request instanceof KafkaGroupRequest.CommitOffsets)) {
            GroupValidation.checkId("group_id", request.groupId());
        }
        return send(context, request);
    }

    /** Returns the committed state of a group. */
    public CompletionStage<GroupReply> describe(RequestContext context, String groupId) {
        admit(context, Permission.GROUP_DESCRIBE, groupId);
        return send(context, new GroupRequest.Describe(groupId));
    }

    /** Deletes an empty group and its offsets. */
    public CompletionStage<GroupReply> delete(RequestContext context, String groupId) {
        admit(context, Permission.GROUP_DELETE, groupId);
        return authorizer
                .audit()
                .recording(
                        context,
                        DeleteGroupRequest.newBuilder().setGroupId(groupId).build(),
                        send(context, new GroupRequest.Delete(groupId)),
                        GroupWire::errorOf);
    }

    /** Deletes the offsets of partitions that no member subscribes to. */
    public CompletionStage<GroupReply> deleteOffsets(RequestContext context, String groupId, List<PartitionKey> keys) {
        admit(context, Permission.GROUP_DELETE, groupId);
        GroupValidation.checkId("group_id", groupId);
        ControlLimits.check(keys.size(), ControlLimits.ENTRIES_MAX, "partitions");
        CompletionStage<GroupReply> deleted = send(context, new GroupRequest.DeleteOffsets(groupId, keys, true));
        DeleteOffsetsRequest request = DeleteOffsetsRequest.newBuilder()
                .setGroupId(groupId)
                .addAllTopics(new GroupWire(image, Authorizer.ALLOW_ALL, context).partitions(new TreeSet<>(keys)))
                .build();
        return authorizer.audit().recording(context, request, deleted, GroupWire::errorOf);
    }

    /** Returns this broker's groups that the caller may describe, or the failure of one of its coordinators. */
    public CompletionStage<GroupReply> list(RequestContext context) {
        CompletableFuture<List<GroupReply>> replies = new CompletableFuture<>();
        host.describeAll(replies::complete);
        return replies.thenApply(all -> {
            List<Group> groups = new ArrayList<>();
            for (GroupReply reply : all) {
                if (!(reply instanceof GroupReply.Described described)) {
                    return reply;
                }
                groups.addAll(described.groups());
            }
            groups.removeIf(group -> !authorizer.allows(context, Permission.GROUP_DESCRIBE, group.groupId()));
            return new GroupReply.Described(groups);
        });
    }

    /** As in Kafka, a denial precedes any validation error. */
    private void admit(RequestContext context, Permission permission, String groupId) {
        authorizer.require(context, permission, groupId);
        GroupValidation.checkLength("group_id", groupId);
    }

    private CompletionStage<GroupReply> send(RequestContext context, GroupRequest request) {
        return new GroupCalls(host, authorizer).submit(context, request);
    }
}
