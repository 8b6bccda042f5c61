// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.transfer.LeaderFetch;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.runtime.OffsetsTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.TopicStates;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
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

    private final ClientConfig config;
    private final Admin admin;
    private @Nullable TransferClient transfer;

    /** A local topic and the source topic that it was copied from. */
    record Match(TopicImage local, TopicDescription source) {}

    SourceControl(SourceAddress address) {
        Map<String, String> settings = new TreeMap<>(address.settings());
        settings.put(ClientKeys.BOOTSTRAP_SERVERS.name(), address.servers());
        settings.putIfAbsent(ClientKeys.DEFAULT_API_TIMEOUT_MS.name(), "5000");
        settings.putIfAbsent(ClientKeys.REQUEST_TIMEOUT_MS.name(), "5000");
        this.config = new ClientConfig(settings);
        this.admin = Admin.create(config);
    }

    /** The source's current topics. */
    List<TopicDescription> topics(ClusterImage image, MirrorLink link) {
        Links.requireSource(link, admin.describeCluster().getClusterId());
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

    /** Fails before anything becomes read-only if the source would refuse the reversal at the end. */
    void requireMayReverse(MirrorLink link) {
        try {
            reverse(ReverseMirrorRequest.newBuilder()
                    .setLink(MirrorLink.newBuilder().setSpec(link.getSpec()))
                    .build());
        } catch (TidemarkException refused) {
            // The source authorizes the request before it rejects it for naming no cluster.
            Links.require(
                    refused.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                    "reversing the link needs Alter on the source cluster; grant it to the mirror's user there");
        }
    }

    /** Omits local topics whose source was deleted, renamed or recreated. */
    static List<Match> match(ClusterImage image, MirrorLink link, List<TopicDescription> topics) {
        Map<ByteString, TopicDescription> byId =
                topics.stream().collect(Collectors.toMap(TopicDescription::getTopicId, topic -> topic));
        List<Match> matches = new ArrayList<>();
        for (TopicImage local : Links.topicsOf(image, link)) {
            TopicOrigin origin = local.status().getOrigins(0);
            TopicDescription source = byId.get(origin.getTopicId());
            if (source != null && source.getName().equals(origin.getTopic())) {
                matches.add(new Match(local, source));
            }
        }
        return matches;
    }

    /** A topic that the source itself mirrors is written elsewhere, so its writes cannot be moved from there. */
    static void requireOriginals(List<Match> matches) {
        for (Match match : matches) {
            Links.require(
                    !TopicStates.isCopy(match.source().getStatus().getState()),
                    "source topic " + match.source().getName() + " is itself a mirror topic; switch that mirror first");
        }
    }

    /** Makes the writable source topics read-only, and returns whether all were closed to producers already. */
    boolean fence(TargetCluster target, MirrorLink link, List<Match> matches) {
        // After a failover the source has the only copy of its tail, which retention must not delete.
        boolean holds = link.getPhase() != MirrorPhase.MIRROR_PHASE_DRAINING
                && link.getPhase() != MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
        List<TopicAlteration> alterations = matches.stream()
                .map(Match::source)
                .filter(topic -> topic.getStatus().getState() == TOPIC_STATE_UNSPECIFIED
                        || (holds
                                && topic.getStatus().getState() == TOPIC_STATE_READ_ONLY
                                && !topic.getStatus().getCleanupHeld()))
                .map(topic -> TopicAlteration.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setExpectedOwner(topic.getStatus().getOwner())
                        .setState(TOPIC_STATE_READ_ONLY)
                        .setCleanupHeld(holds || topic.getStatus().getCleanupHeld())
                        .build())
                .toList();
        for (List<TopicAlteration> chunk : Tasks.chunks(alterations, CHUNK)) {
            // Fails on a coordinator that missed the end of this switch, which must not fence the source again.
            target.submit(Links.change(link));
            admin.alterTopics(chunk);
        }
        return alterations.isEmpty()
                && matches.stream()
                        .noneMatch(match -> match.source().getStatus().getState() == TOPIC_STATE_PROMOTING);
    }

    /** The current high watermarks, by source topic and partition number. */
    Map<String, List<Long>> highWatermarks(List<Match> matches) {
        try (Consumer consumer = Consumer.create(config)) {
            return byTopic(
                    matches,
                    consumer.endOffsets(
                            matches.stream().flatMap(SourceControl::partitions).toList()));
        }
    }

    /** The final log ends of read-only topics; -1 for a partition whose in-sync replicas have not confirmed one. */
    Map<String, List<Long>> sealedEnds(List<Match> matches) {
        Map<String, List<Long>> hints = highWatermarks(matches);
        List<ReadPosition> positions = matches.stream()
                .flatMap(match -> partitions(match)
                        .map(each -> new ReadPosition(
                                new TransferPartition(
                                        each.topic(), match.source().getTopicId(), each.partition()),
                                Objects.requireNonNull(hints.get(each.topic())).get(each.partition()))))
                .toList();
        if (transfer == null) {
            transfer = TransferClient.create(config);
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (List<ReadPosition> chunk : Tasks.chunks(positions, CHUNK)) {
            for (LeaderFetch fetch : transfer.fetch(chunk, PROBE)) {
                Tasks.await(fetch.results())
                        .forEach(result -> ends.put(
                                result.partition().byName(),
                                result.sealedEndOffset().orElse(-1)));
            }
        }
        return byTopic(matches, ends);
    }

    /** The source's own link of the same name. */
    Optional<MirrorLink> counterpart(MirrorLink link) {
        return admin.mirrors().list().stream()
                .map(MirrorDescription::getLink)
                .filter(other -> other.getSpec().getName().equals(link.getSpec().getName()))
                .findFirst();
    }

    static ReverseMirrorRequest reversal(
            ClusterImage image, MirrorLink link, List<TopicDescription> topics, Map<String, List<Long>> ends) {
        Reversal reversal = new Reversal(
                image, link, topics.stream().map(TopicDescription::getName).toList());
        match(image, link, topics)
                .forEach(match -> reversal.add(
                        match.local(),
                        Objects.requireNonNull(ends.get(match.source().getName()))));
        return reversal.request();
    }

    /** Receipts are informational: a source that is too old or refuses them is still mirrored. */
    void record(List<BackupStatus> receipts) {
        try {
            admin.recordBackups(receipts);
        } catch (TidemarkException e) {
            LOG.debug("Failed to report recovery points to the source", e);
        }
    }

    MirrorLink reverse(ReverseMirrorRequest request) {
        return admin.mirrors().reverse(request).getLink();
    }

    private static Stream<TopicPartition> partitions(Match match) {
        return IntStream.range(0, match.source().getPartitionsCount())
                .mapToObj(number -> new TopicPartition(match.source().getName(), number));
    }

    private static Map<String, List<Long>> byTopic(List<Match> matches, Map<TopicPartition, Long> offsets) {
        Map<String, List<Long>> result = new TreeMap<>();
        matches.forEach(match -> result.put(
                match.source().getName(),
                partitions(match).map(each -> offsets.getOrDefault(each, -1L)).toList()));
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
