// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.source;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.source.BackupSource.Position;
import io.tidemark.backup.source.BackupSource.Read;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.v1.Acl;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Quota;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.Warnings;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.SiteDefaults;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a Tidemark cluster through the client API. */
public final class ClusterSource implements BackupSource {
    private static final long CLOCK_CHECK_MS = 60_000;

    private final Admin admin;
    private final GroupAdmin groups;
    private final RetractionClient retractions;
    private final LeaderReads reads;
    private @Nullable String clusterId;
    private int brokerCount = 1;
    private long clockOffsetMs;
    private long nextClockCheckMs = Long.MIN_VALUE;
    private Map<UUID, TopicSettings> listed = Map.of();
    private Map<UUID, TopicDescription> described = Map.of();
    private List<String> brokers = List.of();
    private long listedMs;
    private long nextReportWithinMs;
    private ExportUsersResponse export = ExportUsersResponse.getDefaultInstance();

    /** Partitions that the cluster lost by starting from older data. They read as empty until they are added again, in a session that began when they were found missing. */
    private final Map<Missing, ReadSession> lost = new HashMap<>();

    private final Set<Missing> unlisted = new HashSet<>();

    private record Missing(UUID topicId, int partition) {}

    /** Connects on first use. */
    public ClusterSource(ClientConfig config) {
        ClientConfig staying = config.with("follow.redirects", "false");
        this.admin = Admin.create(staying);
        this.groups = GroupAdmin.create(staying);
        this.retractions = new RetractionClient(staying);
        this.reads = new LeaderReads(TransferClient.create(staying));
    }

    @Override
    public String clusterId() {
        if (clusterId == null) {
            String id = admin.describeCluster().getClusterId();
            if (id.isEmpty()) {
                throw staleMetadata();
            }
            retractions.refuseOlderCluster("back up cluster " + id);
            clusterId = id;
        }
        return clusterId;
    }

    @Override
    public ListGroupConfigsResponse groupConfigs() {
        return groups.listGroupConfigs();
    }

    @Override
    public List<Retraction> retractions() {
        return retractions
                .list(ListRetractionsRequest.newBuilder().setWithRetired(true).build())
                .getRetractionsList();
    }

    @Override
    public Map<UUID, Long> erasedUntilMs() {
        return admin.describeBackups().getStatusesList().stream()
                .collect(Collectors.toMap(status -> TopicIds.of(status.getTopicId()), status -> ErasedCopies.named(
                                status, ErasedCopies.REPLICAS)
                        .getErasedUntilMs()));
    }

    @Override
    public long nowMs() {
        return System.currentTimeMillis() + clockOffsetMs;
    }

    @Override
    public Map<UUID, TopicSettings> topics() {
        checkCluster();
        long beforeMs = nowMs();
        Map<UUID, TopicSettings> topics = list();
        // A node that is catching up must not make topics look deleted. A new process cannot tell what is missing.
        if (listedMs == 0 || !unlisted.isEmpty() || !topics.keySet().containsAll(listed.keySet())) {
            // This empty change returns once the node is up to date. A topic it still lacks then does not exist.
            admin.alterTopics(List.of());
            topics = list();
            checkCluster();
            unlisted.forEach(partition -> lost.put(partition, new ReadSession("", -1, beforeMs)));
            unlisted.clear();
        }
        listed = topics;
        listedMs = beforeMs;
        reads.onListing(topics);
        lost.keySet().removeIf(partition -> !isUnlisted(partition));
        return topics;
    }

    private Map<UUID, TopicSettings> list() {
        Map<String, String> inherited = admin.describeConfigs("").stream()
                .filter(entry -> !entry.getName().equals(SiteDefaults.PRIMARY_RACK))
                .filter(entry -> entry.getSource() == ConfigSource.CONFIG_SOURCE_CLUSTER
                        || entry.getSource() == ConfigSource.CONFIG_SOURCE_NODE)
                .collect(Collectors.toMap(ConfigEntry::getName, ConfigEntry::getValue));
        Map<UUID, TopicSettings> topics = new LinkedHashMap<>();
        Map<UUID, TopicDescription> descriptions = new HashMap<>();
        for (TopicDescription topic : admin.describeTopics(List.of())) {
            if (topic.getPartitionsCount() > 0
                    && !isTransactionState(topic.getName())
                    && topic.getStatus().getState() != TopicState.TOPIC_STATE_RESTORING) {
                topics.put(TopicIds.of(topic.getTopicId()), ListedSettings.of(topic, inherited));
                descriptions.put(TopicIds.of(topic.getTopicId()), topic);
            }
        }
        described = descriptions;
        return topics;
    }

    @Override
    public Optional<TopicDescription> description(UUID topicId) {
        return Optional.ofNullable(described.get(topicId));
    }

    @Override
    public List<String> brokers() {
        return brokers;
    }

    @Override
    public Map<Position, Read> read(List<Position> positions, int maxBytes) {
        Map<Position, Read> results = new LinkedHashMap<>();
        List<Position> present = new ArrayList<>();
        for (Position position : positions) {
            Missing partition = new Missing(position.topicId(), position.partition());
            if (lost.containsKey(partition)) {
                results.put(
                        position,
                        position.offset() > 0
                                ? new Diverged()
                                : new Records(List.of(), 0, 0, 0, 0, listedMs, 0, lost.get(partition)));
            } else {
                present.add(position);
                if (isUnlisted(partition)) {
                    unlisted.add(partition);
                }
            }
        }
        reads.read(present, maxBytes, brokerCount).forEach(results::putIfAbsent);
        return results;
    }

    @Override
    public Map<Position, Read> drain() {
        return reads.drain();
    }

    @Override
    public boolean setReadAhead(int renewalMs) {
        reads.setReadAhead(renewalMs);
        return true;
    }

    /** A backup holds only decided transactions, and needs no coordinator's state. */
    private static boolean isTransactionState(String topic) {
        return topic.equals(ReservedNames.TRANSACTION_TOPIC);
    }

    private boolean isUnlisted(Missing partition) {
        TopicSettings topic = listed.get(partition.topicId());
        return topic != null && partition.partition() >= topic.partitionCount();
    }

    @Override
    public boolean isHidden(String topic) {
        return !admin.security().mayDescribeTopic(topic);
    }

    /** The cluster keeps the reports about a topic until it is purged, and returns them whatever the topic's ACLs. */
    @Override
    public Optional<Set<UUID>> backedUpTopics() {
        // In this order, a topic that is purged between the two requests does not seem to exist.
        List<TopicListing> deleted = admin.listDeletedTopics();
        Set<UUID> ids = new HashSet<>();
        admin.describeBackups().getStatusesList().forEach(status -> ids.add(TopicIds.of(status.getTopicId())));
        deleted.forEach(topic -> ids.remove(TopicIds.of(topic.getTopicId())));
        return Optional.of(ids);
    }

    @Override
    public TopicLifetimes lifetimes(long sinceMs) {
        return admin.listTopicLifetimes(sinceMs);
    }

    @Override
    public ClusterHistory history(HistoryPosition since) {
        return admin.describeHistory(since);
    }

    @Override
    public List<String> exclusions() {
        return Warnings.messages(leftOut());
    }

    @Override
    public List<PlanWarning> leftOut() {
        return Exclusions.of(admin);
    }

    @Override
    public Optional<List<Acl>> acls() {
        return Optional.of(admin.security().describeAcls());
    }

    @Override
    public Optional<List<UserRecord>> users() {
        export = admin.security().exportUsers(export);
        return Optional.of(export.getUsersList());
    }

    @Override
    public Optional<List<Quota>> quotas() {
        return Optional.of(admin.security().describeAllQuotas());
    }

    @Override
    public void report(Map<UUID, Long> restorableUntilMs) {
        record(ByteString.EMPTY, restorableUntilMs);
    }

    @Override
    public void report(String location, Map<UUID, Long> restorableUntilMs) {
        record(locationId(location), restorableUntilMs);
    }

    @Override
    public void promiseReports(long withinMs) {
        nextReportWithinMs = withinMs;
    }

    @Override
    public Map<UUID, Long> reported(String location) {
        ByteString id = locationId(location);
        Map<UUID, Long> untilMs = new HashMap<>();
        for (BackupStatus status : admin.describeBackups().getStatusesList()) {
            UUID topicId = TopicIds.of(status.getTopicId());
            if (status.getLocationId().equals(id)) {
                untilMs.put(topicId, status.getRestorableUntilMs());
            }
            status.getOtherLocationsList().stream()
                    .filter(other -> other.getLocationId().equals(id))
                    .forEach(other -> untilMs.put(topicId, other.getRestorableUntilMs()));
        }
        return untilMs;
    }

    private void record(ByteString locationId, Map<UUID, Long> restorableUntilMs) {
        admin.recordBackups(restorableUntilMs.entrySet().stream()
                .map(topic -> BackupStatus.newBuilder()
                        .setTopicId(TopicIds.bytes(topic.getKey()))
                        .setRestorableUntilMs(topic.getValue())
                        .setLocationId(locationId)
                        .setKeepsRetractions(true)
                        .setNextReportWithinMs(nextReportWithinMs)
                        .build())
                .toList());
    }

    /** How the cluster knows a repository. */
    public static ByteString locationId(String location) {
        return TopicIds.bytes(UUID.nameUUIDFromBytes(location.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void close() {
        reads.close();
        retractions.close();
        groups.close();
        admin.close();
    }

    private void checkCluster() {
        DescribeClusterResponse cluster = admin.describeCluster();
        if (cluster.getClusterId().isEmpty()) {
            throw staleMetadata();
        }
        if (!cluster.getClusterId().equals(clusterId())) {
            throw new BackupException(
                    BackupException.Kind.WRONG_CLUSTER,
                    "The backup began on cluster " + clusterId + ", but its servers now belong to cluster "
                            + cluster.getClusterId() + ". Use a separate location for each cluster.");
        }
        brokerCount = Math.max(1, cluster.getBrokersCount());
        brokers = cluster.getBrokersList().stream()
                .map(broker -> NodeAddress.of(broker.getEndpoint()).toString())
                .toList();
        if (MonotonicClock.nowMs() >= nextClockCheckMs
                && cluster.getBrokersList().stream()
                        .filter(broker -> !broker.getFenced())
                        .anyMatch(this::adoptClock)) {
            nextClockCheckMs = MonotonicClock.nowMs() + CLOCK_CHECK_MS;
        }
    }

    /** Corrects the local clock by as much as it provably differs. Returns false if the broker does not respond. */
    private boolean adoptClock(BrokerDescription broker) {
        try {
            long sentMs = System.currentTimeMillis();
            long brokerMs = admin.describeReplicas(broker, List.of(TopicSettings.GROUP_OFFSETS))
                    .getWallTimeMs();
            if (brokerMs <= 0) {
                return false;
            }
            clockOffsetMs = brokerMs - Math.max(sentMs, Math.min(brokerMs, System.currentTimeMillis()));
            return true;
        } catch (TidemarkException e) {
            return false;
        }
    }

    private static TidemarkException staleMetadata() {
        return new TidemarkException(
                ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE,
                "the contacted node has outdated cluster metadata",
                Outcome.NOT_WRITTEN);
    }
}
