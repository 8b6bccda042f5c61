// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientSecurity;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.StayingNames;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.Inventory;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.source.UnlistedStates;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.Quota;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.v1.UserDescription;
import io.tidemark.v1.UserRecord;
import io.tidemark.v1.WhoAmIResponse;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.TopicStates;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads a Tidemark cluster's metadata with the admin clients. */
final class TidemarkSource implements MirrorSource, InspectedSource {
    private static final Map<String, String> SAFE_DEFAULTS = Map.of(
            TopicConfigs.DURABILITY.name(), TopicConfigs.DURABILITY.defaultText(),
            TopicConfigs.DELETE_GRACE_MS.name(), TopicConfigs.DELETE_GRACE_MS.defaultText());

    private final ClientConfig config;
    private final Admin admin;
    private final GroupAdmin groups;
    private final RetractionClient retractions;
    private final KnownOffsets known = new KnownOffsets();
    private volatile ExportUsersResponse export = ExportUsersResponse.getDefaultInstance();
    private volatile Map<ByteString, TopicStatus> histories = Map.of();

    /** What the source has refused to list. It is not asked again, because it would audit each denial. */
    private final Set<String> denied = ConcurrentHashMap.newKeySet();

    TidemarkSource(ClientConfig config) {
        this.config = config;
        this.admin = Admin.create(config);
        this.groups = GroupAdmin.create(config);
        this.retractions = new RetractionClient(config);
    }

    @Override
    public String clusterId() {
        return call(() -> {
            String id = admin.describeCluster().getClusterId();
            retractions.refuseOlderCluster("mirror cluster " + id);
            return id;
        });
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
        histories = topics.stream()
                .filter(topic ->
                        topic.getStatus().getForksCount() + topic.getStatus().getGapsCount() > 0
                                || topic.getStatus().getOriginsCount() > 0
                                || topic.getStatus().getAwaitsRetractions())
                .collect(Collectors.toMap(
                        TopicDescription::getTopicId, TopicDescription::getStatus, (same, last) -> last));
        List<String> switched = topics.stream().anyMatch(topic -> isReadOnlyOfLink(topic.getStatus()))
                ? switchedLinkOwners()
                : List.of();
        return topics.stream()
                .filter(topic -> !ReservedNames.isInternalTopic(topic.getName()) && !UnlistedStates.contain(topic))
                .map(topic -> topic(topic, switched))
                .sorted(Comparator.comparing(SourceTopic::name))
                .toList();
    }

    @Override
    public TopicStatus history(UUID topicId) {
        return histories.getOrDefault(WireIds.toWire(topicId), TopicStatus.getDefaultInstance());
    }

    @Override
    public List<Retraction> retractions(ListRetractionsRequest request) {
        return call(() -> retractions.list(request)).getRetractionsList();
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
                status.getCleanupHeld(),
                StayingNames.isWritable(status));
    }

    @Override
    public Map<String, String> configs(String topic) {
        return effective(call(() -> admin.describeConfigs(topic)));
    }

    /** A copy stores these values as overrides, so an older source's unsafe defaults would outlast its upgrade or a failover. */
    static Map<String, String> effective(List<ConfigEntry> entries) {
        Map<String, String> configs = new TreeMap<>();
        for (ConfigEntry entry : entries) {
            String name = entry.getName();
            boolean isUnset = entry.getSource() == ConfigSource.CONFIG_SOURCE_DEFAULT;
            configs.put(name, isUnset ? SAFE_DEFAULTS.getOrDefault(name, entry.getValue()) : entry.getValue());
        }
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
                            offset.getMirrored(),
                            offset.hasShare() ? offset.getShare() : null))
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
    public ListGroupConfigsResponse groupConfigs() {
        return call(groups::listGroupConfigs);
    }

    @Override
    public Map<String, List<SourceOffset>> listedOffsets() {
        return known.unchanged();
    }

    @Override
    public List<Acl> acls() {
        return call(admin.security()::describeAcls);
    }

    @Override
    public Optional<List<UserRecord>> users() {
        if (!new ClientSecurity(config).usesTls()) {
            throw new SourceException(
                    "passwords are copied only over TLS; add the source's CA to its file in mirror.credentials.dir",
                    null);
        }
        try {
            export = admin.security().exportUsers(export);
            return Optional.of(export.getUsersList());
        } catch (TidemarkException failure) {
            if (failure.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw new SourceException(
                        failure.getMessage() + "; list the mirror's user in the source's credential.export.users",
                        failure);
            }
            throw unavailable(failure);
        }
    }

    @Override
    public List<Quota> quotas() {
        return call(admin.security()::describeAllQuotas);
    }

    @Override
    public Set<ByteString> carriedFrom(String clusterId) {
        return call(admin.mirrors()::list).stream()
                .map(MirrorDescription::getLink)
                .filter(link -> MirrorLinks.isFollowing(link)
                        && link.getSourceClusterId().equals(clusterId))
                .flatMap(link -> link.getCarriedList().stream())
                .collect(Collectors.toSet());
    }

    @Override
    public void catchUp() {
        // This empty change returns once the node's image is up to date.
        try {
            admin.alterTopics(List.of());
        } catch (TidemarkException failure) {
            // A user without Describe on the cluster can still copy topics.
            if (failure.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw unavailable(failure);
            }
        }
    }

    @Override
    public boolean lacksTopic(String name) {
        String subject = "Topic " + name;
        try {
            if (!denied.contains(subject)) {
                admin.describeTopics(List.of(name));
            }
            return false;
        } catch (TidemarkException failure) {
            if (failure.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                denied.add(subject);
            }
            return failure.code() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
        }
    }

    @Override
    public TopicLifetimes lifetimes(long sinceMs) {
        return call(() -> admin.listTopicLifetimes(sinceMs));
    }

    @Override
    public Inventory inventory() {
        Map<String, String> notes = new TreeMap<>();
        String hidden = call(this::hidden);
        if (!hidden.isEmpty()) {
            notes.put(Inventory.HIDDEN, hidden);
        }
        return new Inventory(
                call(() -> admin.describeTopics(List.of())).stream()
                        .filter(topic -> UnlistedStates.contain(topic))
                        .map(TopicDescription::getName)
                        .toList(),
                Map.of(Inventory.GroupKind.CONFIGURED, groupConfigs().getHiddenGroupIdsList()),
                list("Users", "Describe", () -> admin.security().describeUsers(List.of()), notes).stream()
                        .map(UserDescription::getName)
                        .toList(),
                list("Quotas", "DescribeConfigs", admin.security()::describeAllQuotas, notes).stream()
                        .map(quota -> QuotaEntity.of(quota).toString())
                        .toList(),
                list("ACLs", "Describe", admin.security()::describeAcls, notes),
                notes);
    }

    /** What ACLs hide from the link; empty if nothing. */
    private String hidden() {
        WhoAmIResponse user = admin.security().whoAmI();
        if (user.getSuperUser() || user.getAuthorization() != AuthorizationMode.AUTHORIZATION_MODE_ENFORCE) {
            return "";
        } else if (!user.hasHidesTopics()) {
            return Inventory.MAY_HIDE;
        }
        boolean hidesGroups = groups.hidesGroups();
        String kinds = user.getHidesTopics() ? (hidesGroups ? "topics and groups" : "topics") : "groups";
        return user.getHidesTopics() || hidesGroups
                ? "the source has " + kinds + " that " + user.getPrincipal()
                        + " may not describe, and they are not copied even if the filters select them"
                : "";
    }

    private <T> List<T> list(String subject, String operation, Supplier<List<T>> request, Map<String, String> notes) {
        try {
            if (!denied.contains(subject)) {
                return request.get();
            }
        } catch (TidemarkException failure) {
            if (failure.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw unavailable(failure);
            }
            denied.add(subject);
        }
        notes.put(subject, Inventory.denied(operation));
        return List.of();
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
        retractions.close();
    }
}
