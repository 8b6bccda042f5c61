// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.DrillTopics;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.switches.Announcements;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorNameClaim;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The administrative operations on a Tidemark source. Calls block. One thread at a time. */
final class SourceControl implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceControl.class);
    private static final ReadLimits PROBE = new ReadLimits(0, 1, 1);
    private static final int CHUNK = 500;
    private static final int READ_ATTEMPTS = 12;
    private static final int PROBE_ATTEMPTS = 6;
    private static final long READ_PAUSE_MS = 30;
    private static final long RENEW_MS = 60_000;

    private final ClientConfig config;
    private final Admin admin;
    private @Nullable TransferClient transfer;
    private @Nullable NameFence nameFence;

    /** The stable ends of the partitions that the last {@link #sealedEnds} could read. Looking them up takes new logins. */
    private Map<TransferPartition, Long> probed = Map.of();

    /** The outcome of the last request to set or lift the fence on a link's names. */
    private record NameFence(long version, boolean active, boolean stored, long renewAtMs) {}

    SourceControl(SourceAddress address) {
        Map<String, String> settings = new TreeMap<>(address.settings());
        settings.put(ClientKeys.BOOTSTRAP_SERVERS.name(), address.servers());
        settings.putIfAbsent(ClientKeys.DEFAULT_API_TIMEOUT_MS.name(), "5000");
        settings.putIfAbsent(ClientKeys.REQUEST_TIMEOUT_MS.name(), "5000");
        settings.put(ClientKeys.FOLLOW_REDIRECTS.name(), "false");
        this.config = new ClientConfig(settings);
        this.admin = Admin.create(config);
    }

    void requireSource(MirrorLink link) {
        Links.requireSource(link, admin.describeCluster().getClusterId());
    }

    /** The source's topics as one node knows them, which may lag. */
    List<TopicDescription> knownTopics(MirrorLink link) {
        requireSource(link);
        return admin.describeTopics(List.of());
    }

    /** The source's current topics. */
    List<TopicDescription> topics(ClusterImage image, MirrorLink link) {
        requireSource(link);
        // A restarting node knows only some topics. This empty change returns once its image is up to date.
        admin.alterTopics(List.of());
        List<TopicDescription> topics = admin.describeTopics(List.of());
        boolean drainsGroups = link.getPhase() == MirrorPhase.MIRROR_PHASE_DRAINING
                && !link.getSpec().getSkipGroups();
        Set<String> unlisted = new TreeSet<>(drainsGroups ? Set.of(OffsetsTopic.NAME) : Set.of());
        Links.topicsOf(image, link)
                .forEach(local -> unlisted.add(local.status().getOrigins(0).getTopic()));
        topics.forEach(topic -> unlisted.remove(topic.getName()));
        for (String name : unlisted) {
            // A hidden topic would count as deleted, and stay writable while its copy is promoted.
            Links.require(
                    admin.security().mayDescribeTopic(name),
                    "the mirror's user may not describe " + name
                            + " on the source, which a switch requires; grant it there");
        }
        return topics;
    }

    /** Fails before anything becomes read-only if the source would refuse to alter the topics. */
    void requireMayAlter(List<TopicDescription> topics) {
        for (List<TopicDescription> chunk : Tasks.chunks(topics, CHUNK)) {
            admin.alterTopics(chunk.stream()
                    .map(topic -> TopicAlteration.newBuilder()
                            .setTopicId(topic.getTopicId())
                            .build())
                    .toList());
        }
    }

    /**
     * Fails before anything becomes read-only if the source would refuse the reversal at the end.
     *
     * @return why the reversed link could not copy yet; empty if it could
     */
    String checkReversal(MirrorLink reversed) {
        try {
            reverse(ReverseMirrorRequest.newBuilder()
                    .setLink(reversed)
                    .setCheckSource(true)
                    .build());
            return "";
        } catch (TidemarkException refused) {
            // The source authorizes the request before it rejects it for naming no cluster.
            Links.require(
                    refused.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                    "reversing the link needs Alter on the source cluster; grant it to the mirror's user there");
            return refused.code() == ErrorCode.ERROR_CODE_INVALID_REQUEST ? "" : String.valueOf(refused.getMessage());
        }
    }

    /**
     * Sets or lifts the fence on the names that the link selects, and returns whether the source has stored that. A source
     * that denies the request is asked again after a while.
     */
    boolean setNameFence(TargetCluster target, MirrorLink link, boolean active) {
        long nowMs = target.broker().clock().monotonicMs();
        NameFence last = nameFence;
        if (last == null
                || last.version() != link.getVersion()
                || last.active() != active
                || (!last.stored() && nowMs >= last.renewAtMs())) {
            last = new NameFence(link.getVersion(), active, sendNameFence(target, link, active), nowMs + RENEW_MS);
            nameFence = last;
        }
        return last.stored();
    }

    private boolean sendNameFence(TargetCluster target, MirrorLink link, boolean active) {
        requireSource(link);
        // A drill's link would leave a row behind each time.
        if (DrillTopics.isDrillTopic(link.getSpec().getName())) {
            return false;
        }
        try {
            admin.mirrors()
                    .alter(AlterMirrorRequest.newBuilder()
                            .setName(link.getSpec().getName())
                            .setNameFence(Announcements.nameFence(target.image().clusterId(), link, active))
                            .build());
            return true;
        } catch (TidemarkException refused) {
            // The fences of the existing topics need fewer rights, and must not wait for this one.
            if (refused.code() != ERROR_CODE_NOT_AUTHORIZED && refused.code() != ERROR_CODE_INVALID_REQUEST) {
                throw refused;
            }
            LOG.debug(
                    "The source of mirror {} refused to reserve its names",
                    link.getSpec().getName(),
                    refused);
            return false;
        }
    }

    /** Keeps the source from creating a topic for a while, and returns false if it has done so already. */
    boolean claimName(TargetCluster target, MirrorLink link, String name) {
        requireSource(link);
        try {
            admin.mirrors()
                    .alter(AlterMirrorRequest.newBuilder()
                            .setName(link.getSpec().getName())
                            .setNameClaim(MirrorNameClaim.newBuilder()
                                    .setClusterId(target.image().clusterId())
                                    .setName(name))
                            .build());
            return true;
        } catch (TidemarkException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS) {
                throw refused;
            }
            return false;
        }
    }

    void alter(List<TopicAlteration> alterations, boolean mayBeDenied) {
        try {
            admin.alterTopics(alterations);
        } catch (TidemarkException refused) {
            if (!mayBeDenied || refused.code() != ERROR_CODE_NOT_AUTHORIZED) {
                throw refused;
            }
        }
    }

    /** The current ends of the decided records, by source topic and partition number. */
    Map<String, List<Long>> stableEnds(List<TopicDescription> topics) {
        try (Consumer consumer = Consumer.create(config)) {
            return byTopic(
                    topics,
                    consumer.endOffsets(
                            topics.stream().flatMap(SourceControl::partitions).toList()));
        }
    }

    /** Does the logins and look-ups of {@link #sealedEnds} while the topics still take writes. */
    void prepareSealedEnds(List<TopicDescription> topics) {
        probed = Map.of();
        try {
            sealedEnds(topics);
        } catch (TidemarkException failure) {
            LOG.debug("Failed to read the log ends of a source before making it read-only", failure);
        }
    }

    /** The final log ends of read-only topics; -1 for a partition whose in-sync replicas have not confirmed one. */
    Map<String, List<Long>> sealedEnds(List<TopicDescription> topics) {
        List<ReadPosition> positions = probePositions(topics);
        Map<TransferPartition, Long> readable = new HashMap<>();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (List<ReadPosition> chunk : Tasks.chunks(positions, CHUNK)) {
            for (ReadResult result : probe(chunk)) {
                ends.put(result.partition().byName(), result.sealedEndOffset().orElse(-1));
                if (result.status() == ReadResult.Status.OK) {
                    readable.put(result.partition(), result.lastStableOffset());
                }
            }
        }
        probed = readable;
        return byTopic(topics, ends);
    }

    /** A read at any offset of a log reports its final end. One near that end returns the least data. */
    private List<ReadPosition> probePositions(List<TopicDescription> topics) {
        List<TransferPartition> wanted = topics.stream()
                .flatMap(topic -> partitions(topic)
                        .map(each -> new TransferPartition(each.topic(), topic.getTopicId(), each.partition())))
                .toList();
        Map<TransferPartition, Long> known = probed;
        Map<String, List<Long>> current = known.keySet().containsAll(wanted) ? Map.of() : stableEnds(topics);
        return wanted.stream()
                .map(each -> new ReadPosition(
                        each,
                        current.isEmpty()
                                ? Objects.requireNonNull(known.get(each))
                                : Objects.requireNonNull(current.get(each.topic()))
                                        .get(each.partition())))
                .toList();
    }

    /** Waits briefly for the client's metadata, which it lacks at first, and which every fence outdates. */
    private List<ReadResult> probe(List<ReadPosition> positions) {
        for (int attempt = 1; ; attempt++) {
            List<ReadResult> results = transfer().fetch(positions, PROBE).stream()
                    .flatMap(fetch -> Tasks.await(fetch.results()).stream())
                    .toList();
            if (attempt == PROBE_ATTEMPTS || results.stream().noneMatch(SourceControl::awaitsMetadata)) {
                return results;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(READ_PAUSE_MS * attempt));
        }
    }

    private static boolean awaitsMetadata(ReadResult result) {
        return switch (result.response().getError()) {
            case ERROR_CODE_LEADER_NOT_AVAILABLE, ERROR_CODE_FENCED_LEADER_EPOCH, ERROR_CODE_UNKNOWN_LEADER_EPOCH ->
                true;
            default -> false;
        };
    }

    /** Thread-safe, as is the client. */
    synchronized TransferClient transfer() {
        if (transfer == null) {
            transfer = TransferClient.create(config);
        }
        return transfer;
    }

    /** Reads stored batches, at least one, and waits briefly for a leader. The offset may be out of range. Thread-safe. */
    ReadResult read(TopicDescription topic, int partition, long offset, int maxBytes) {
        return read(topic, partition, offset, maxBytes, null);
    }

    /** The same, and the response says what the source has lost of that position. */
    ReadResult read(
            TopicDescription topic, int partition, long offset, int maxBytes, @Nullable HistoryPosition copiedAt) {
        List<ReadPosition> position = List.of(new ReadPosition(
                new TransferPartition(topic.getName(), topic.getTopicId(), partition),
                offset,
                ReadPosition.NO_EPOCH,
                copiedAt));
        for (int attempt = 1; ; attempt++) {
            ReadResult read = Tasks.await(transfer()
                            .fetch(position, new ReadLimits(0, maxBytes, maxBytes))
                            .get(0)
                            .results())
                    .get(0);
            if (read.status() == ReadResult.Status.OK || read.status() == ReadResult.Status.OUT_OF_RANGE) {
                return read;
            } else if (read.status() != ReadResult.Status.RETRY || attempt == READ_ATTEMPTS) {
                throw read.toException();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(READ_PAUSE_MS * attempt));
        }
    }

    Admin admin() {
        return admin;
    }

    /** For each topic that a group with members reads, one such group. */
    Map<String, String> activeGroups() {
        Map<String, String> byTopic = new TreeMap<>();
        try (GroupAdmin groups = GroupAdmin.create(config)) {
            for (GroupListing listed : groups.listGroups()) {
                if (listed.getMemberCount() > 0) {
                    DescribeGroupResponse group = groups.describeGroup(listed.getGroupId());
                    Stream.concat(
                                    group.getOffsetsList().stream().map(CommittedOffset::getTopic),
                                    group.getMembersList().stream().flatMap(member -> member.getTopicsList().stream()))
                            .forEach(topic -> byTopic.put(topic, listed.getGroupId()));
                }
            }
        }
        return byTopic;
    }

    /** The groups with an offset in any of these partitions. They only complete a report, so a missing coordinator stops nothing. */
    List<String> groupsIn(Set<String> partitions) {
        try (GroupAdmin groups = GroupAdmin.create(config)) {
            return groups.listGroups().stream()
                    .map(GroupListing::getGroupId)
                    .filter(id -> groups.describeGroup(id).getOffsetsList().stream()
                            .anyMatch(offset -> partitions.contains(offset.getTopic() + "-" + offset.getPartition())))
                    .sorted()
                    .toList();
        } catch (TidemarkException failure) {
            LOG.warn("Failed to list the groups of the partitions that overran their offset gaps", failure);
            return List.of();
        }
    }

    /** Whether {@link #activeGroups} may be incomplete. */
    boolean hidesActiveGroups() {
        try (GroupAdmin groups = GroupAdmin.create(config)) {
            return groups.hidesActiveGroups();
        }
    }

    /** Why the source would not let the link truncate the topics; empty if it would. */
    String truncationDenial(List<TopicDescription> topics) {
        ReverseMirrorRequest.Builder probe = ReverseMirrorRequest.newBuilder();
        topics.forEach(
                topic -> probe.addTopicsBuilder().setTopicId(topic.getTopicId()).addTruncateInEpochs(-1));
        try {
            reverse(probe.build());
            return "";
        } catch (TidemarkException refused) {
            // The source authorizes the request before it rejects it for naming no link.
            return switch (refused.code()) {
                case ERROR_CODE_NOT_AUTHORIZED -> String.valueOf(refused.getMessage());
                case ERROR_CODE_INVALID_REQUEST -> "";
                default -> throw refused;
            };
        }
    }

    /** The source's own link of the same name. */
    Optional<MirrorLink> counterpart(MirrorLink link) {
        return admin.mirrors().list().stream()
                .map(MirrorDescription::getLink)
                .filter(other -> other.getSpec().getName().equals(link.getSpec().getName()))
                .findFirst();
    }

    /** Receipts are informational: a source that refuses them is still mirrored. */
    void record(List<BackupStatus> receipts) {
        try {
            admin.recordBackups(receipts);
        } catch (TidemarkException e) {
            LOG.debug("Failed to report recovery points to the source", e);
        }
    }

    /** None if the source refuses, as with receipts. */
    List<BackupStatus> backups() {
        try {
            return admin.describeBackups().getStatusesList();
        } catch (TidemarkException e) {
            LOG.debug("Failed to read the source's reports", e);
            return List.of();
        }
    }

    MirrorLink reverse(ReverseMirrorRequest request) {
        return admin.mirrors().reverse(request).getLink();
    }

    private static Stream<TopicPartition> partitions(TopicDescription topic) {
        return IntStream.range(0, topic.getPartitionsCount())
                .mapToObj(number -> new TopicPartition(topic.getName(), number));
    }

    private static Map<String, List<Long>> byTopic(List<TopicDescription> topics, Map<TopicPartition, Long> offsets) {
        Map<String, List<Long>> result = new TreeMap<>();
        topics.forEach(topic -> result.put(
                topic.getName(),
                partitions(topic).map(each -> offsets.getOrDefault(each, -1L)).toList()));
        return result;
    }

    @Override
    public void close() {
        admin.close();
        if (transfer != null) {
            transfer.close();
        }
    }
}
