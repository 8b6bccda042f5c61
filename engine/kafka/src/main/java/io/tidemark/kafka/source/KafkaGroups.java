// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.wire.ShareStates;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Reads the share groups and group configs of a Kafka cluster. Thread-safe; calls block. */
final class KafkaGroups {
    /** Kafka audits each denial, so what it has denied is asked for again only after this long. */
    private static final long DENIAL_MS = 60_000;

    private final KafkaSource source;
    private volatile Set<String> shareGroups = Set.of();
    private final Set<String> denied = new HashSet<>();
    private long forgetDenialsMs = Long.MIN_VALUE;
    private boolean mayList;

    KafkaGroups(KafkaSource source) {
        this.source = source;
    }

    /** Takes a listing of all groups, and returns the ids of those that can have a position. */
    List<String> onListed(Collection<GroupListing> groups) {
        Set<String> shares = groups.stream()
                .filter(group -> group.type().equals(Optional.of(GroupType.SHARE)))
                .map(GroupListing::groupId)
                .collect(Collectors.toSet());
        shareGroups = shares;
        return groups.stream()
                .filter(group -> KafkaInventory.mayHaveOffsets(group) || shares.contains(group.groupId()))
                .map(GroupListing::groupId)
                .sorted()
                .toList();
    }

    boolean isShareGroup(String groupId) {
        return shareGroups.contains(groupId);
    }

    /** Kafka reveals no state above a start offset, so all records from there are delivered again. */
    List<SourceOffset> startOffsets(String groupId) {
        List<SourceOffset> offsets = new ArrayList<>();
        source.get(source.admin()
                        .listShareGroupOffsets(Map.of(groupId, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(groupId))
                .forEach((partition, position) -> {
                    if (position != null) {
                        offsets.add(new SourceOffset(
                                partition.topic(),
                                partition.partition(),
                                position.startOffset(),
                                "",
                                false,
                                ShareStates.EMPTY));
                    }
                });
        return offsets;
    }

    /** The partitions without a start offset in the topics in which a share group has one. Its copy reads them from the beginning. */
    List<String> unstartedPartitions(String groupId) {
        Map<String, Set<Integer>> started = new TreeMap<>();
        startOffsets(groupId).stream().filter(offset -> offset.offset() >= 0).forEach(offset -> started.computeIfAbsent(
                        offset.topic(), none -> new HashSet<>())
                .add(offset.partition()));
        List<String> unstarted = new ArrayList<>();
        source.get(source.admin().describeTopics(started.keySet()).allTopicNames())
                .forEach((name, topic) -> topic.partitions().stream()
                        .filter(each -> !started.getOrDefault(name, Set.of()).contains(each.partition()))
                        .forEach(each -> unstarted.add(groupId + " in " + name + "-" + each.partition())));
        return unstarted;
    }

    /** Without DescribeConfigs on the cluster, the groups with configs are unknown, and the share groups count as hidden. */
    synchronized ListGroupConfigsResponse configs() {
        if (MonotonicClock.nowMs() >= forgetDenialsMs) {
            Set<AclOperation> allowed = source.get(source.admin()
                    .describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                    .authorizedOperations());
            mayList = allowed == null || allowed.contains(AclOperation.DESCRIBE_CONFIGS);
            denied.clear();
            forgetDenialsMs = MonotonicClock.nowMs() + DENIAL_MS;
        }
        ListGroupConfigsResponse.Builder response = ListGroupConfigsResponse.newBuilder();
        List<ConfigResource> groups = mayList ? configuredGroups() : null;
        if (groups == null) {
            return response.addAllHiddenGroupIds(new TreeSet<>(shareGroups)).build();
        }
        response.setSupported(true);
        denied.retainAll(groups.stream().map(ConfigResource::name).collect(Collectors.toSet()));
        source.admin()
                .describeConfigs(groups.stream()
                        .filter(group -> !denied.contains(group.name()))
                        .toList())
                .values()
                .forEach((group, configs) -> {
                    try {
                        response.addGroups(explicit(group.name(), source.get(configs)));
                    } catch (SourceException failure) {
                        if (!(failure.getCause() instanceof AuthorizationException)) {
                            throw failure;
                        }
                        denied.add(group.name());
                    }
                });
        return response.addAllHiddenGroupIds(new TreeSet<>(denied)).build();
    }

    /** Null if they cannot be listed, as before Kafka 4.1. */
    private @Nullable List<ConfigResource> configuredGroups() {
        try {
            return List.copyOf(source.get(source.admin()
                    .listConfigResources(Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                    .all()));
        } catch (SourceException failure) {
            if (failure.getCause() instanceof UnsupportedVersionException
                    || failure.getCause() instanceof AuthorizationException) {
                mayList = false;
                return null;
            }
            throw failure;
        }
    }

    private static GroupConfigRecord explicit(String groupId, Config configs) {
        GroupConfigRecord.Builder row = GroupConfigRecord.newBuilder().setGroupId(groupId);
        configs.entries().stream()
                .filter(entry ->
                        entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG && entry.value() != null)
                .forEach(entry -> row.putConfigs(entry.name(), entry.value()));
        return row.build();
    }
}
