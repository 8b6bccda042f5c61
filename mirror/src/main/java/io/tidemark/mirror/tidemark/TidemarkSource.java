// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicStates;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.Acl;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Reads a Tidemark cluster's metadata with the admin clients. */
final class TidemarkSource implements MirrorSource {
    private static final String INTERNAL_PREFIX = "__";

    private final ClientConfig config;
    private final Admin admin;
    private final GroupAdmin groups;
    private final KnownOffsets known = new KnownOffsets();

    TidemarkSource(ClientConfig config) {
        this.config = config;
        this.admin = Admin.create(config);
        this.groups = GroupAdmin.create(config);
    }

    @Override
    public String clusterId() {
        return call(admin::describeCluster).getClusterId();
    }

    @Override
    public List<String> brokers() {
        return call(admin::describeCluster).getBrokersList().stream()
                .map(broker -> NodeAddress.of(broker.getEndpoint()).toString())
                .sorted()
                .toList();
    }

    @Override
    public List<SourceTopic> topics() {
        List<TopicDescription> topics = call(() -> admin.describeTopics(List.of()));
        List<String> switched = topics.stream().anyMatch(topic -> isReadOnlyOfLink(topic.getStatus()))
                ? switchedLinkOwners()
                : List.of();
        return topics.stream()
                .filter(topic -> !topic.getName().startsWith(INTERNAL_PREFIX))
                .filter(topic -> topic.getStatus().getState() != TopicState.TOPIC_STATE_RESTORING)
                .filter(topic -> !isDiverged(topic.getStatus()))
                .map(topic -> topic(topic, switched))
                .sorted(Comparator.comparing(SourceTopic::name))
                .toList();
    }

    private static boolean isDiverged(TopicStatus status) {
        return status.getState() == TopicState.TOPIC_STATE_READ_ONLY
                && status.getOwner().equals(MirrorLinks.DIVERGED_OWNER);
    }

    /** The topics of these owners have been promoted, so they are originals even while read-only. */
    private List<String> switchedLinkOwners() {
        return call(admin.mirrors()::list).stream()
                .filter(mirror -> !MirrorLinks.isFollowing(mirror.getLink()))
                .map(mirror -> MirrorLinks.owner(mirror.getLink().getSpec().getName()))
                .toList();
    }

    private static boolean isReadOnlyOfLink(TopicStatus status) {
        return MirrorLinks.isLinkOwner(status.getOwner()) && status.getState() == TopicState.TOPIC_STATE_READ_ONLY;
    }

    private static SourceTopic topic(TopicDescription topic, List<String> switched) {
        TopicStatus status = topic.getStatus();
        // A deleted link leaves read-only copies, which must not return to their origin either.
        boolean isCopy = TopicStates.isCopy(status.getState())
                || (isReadOnlyOfLink(status) && !switched.contains(status.getOwner()));
        List<String> origins = isCopy
                ? status.getOriginsList().stream()
                        .map(TopicOrigin::getClusterId)
                        .toList()
                : List.of();
        return new SourceTopic(
                topic.getName(),
                Objects.requireNonNull(WireIds.fromWire(topic.getTopicId())),
                topic.getPartitionsCount(),
                origins,
                status.getCleanupHeld());
    }

    @Override
    public Map<String, String> configs(String topic) {
        Map<String, String> configs = new TreeMap<>();
        call(() -> admin.describeConfigs(topic)).forEach(entry -> configs.put(entry.getName(), entry.getValue()));
        return configs;
    }

    @Override
    public List<Long> endOffsets(SourceTopic topic) {
        List<TopicPartition> partitions = IntStream.range(0, topic.partitions())
                .mapToObj(number -> new TopicPartition(topic.name(), number))
                .toList();
        try (Consumer consumer = Consumer.create(config.with("isolation.level", "read_uncommitted"))) {
            Map<TopicPartition, Long> ends = call(() -> consumer.endOffsets(partitions));
            return partitions.stream()
                    .map(partition -> Objects.requireNonNull(ends.get(partition)))
                    .toList();
        }
    }

    @Override
    public List<String> groups() {
        List<GroupListing> listed = call(groups::listGroupsWithDigests);
        known.onListed(listed);
        return listed.stream().map(GroupListing::getGroupId).distinct().toList();
    }

    @Override
    public List<SourceOffset> groupOffsets(String groupId) {
        try {
            DescribeGroupResponse group = groups.describeGroup(groupId);
            List<SourceOffset> offsets = group.getOffsetsList().stream()
                    .filter(offset -> !offset.getTopic().isEmpty() && offset.getOffset() >= 0)
                    .map(offset -> new SourceOffset(
                            offset.getTopic(),
                            offset.getPartition(),
                            offset.getOffset(),
                            offset.getMetadata(),
                            offset.getMirrored()))
                    .toList();
            known.onRead(groupId, group.getOffsetsDigest(), offsets);
            return offsets;
        } catch (TidemarkException failure) {
            if (failure.code() == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND) {
                return List.of();
            }
            throw unavailable(failure);
        }
    }

    @Override
    public Map<String, List<SourceOffset>> listedOffsets() {
        return known.unchanged();
    }

    @Override
    public List<Acl> acls() {
        return call(admin.security()::describeAcls);
    }

    private static <T> T call(Supplier<T> request) {
        try {
            return request.get();
        } catch (TidemarkException failure) {
            throw unavailable(failure);
        }
    }

    private static SourceException unavailable(TidemarkException failure) {
        String hint = failure.code() == ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED
                ? "; the brokers take its client settings from mirror.credentials.dir"
                : "";
        return new SourceException("cannot read the source cluster: " + failure.getMessage() + hint, failure);
    }

    @Override
    public void close() {
        admin.close();
        groups.close();
    }
}
