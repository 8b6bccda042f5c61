// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.recovery.RecoveryGaps;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TransferInfo;
import io.tidemark.wire.ReservedNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves topics in the latest image, authorizes access to them and protects internal topics. Thread-safe. */
public final class TopicAccess {

    private final Supplier<ClusterImage> image;
    private final Authorizer authorizer;
    private final String network;
    private final Predicate<PartitionKey> withdrawn;

    /** Reads {@code image} again for every call. */
    public TopicAccess(Supplier<ClusterImage> image, Authorizer authorizer) {
        this(image, authorizer, "", key -> false);
    }

    /** Its hints name no leader for the partitions that this broker has withdrawn from. */
    TopicAccess(
            Supplier<ClusterImage> image, Authorizer authorizer, String network, Predicate<PartitionKey> withdrawn) {
        this.withdrawn = withdrawn;
        this.network = network;
        this.image = image;
        this.authorizer = authorizer;
    }

    /**
     * The result of a look-up.
     *
     * @param topic the topic; null with an error
     * @param key the partition; null with an error
     * @param error {@code ERROR_CODE_UNSPECIFIED} on success
     * @param message one line for people; empty on success
     */
    public record Resolved(
            @Nullable TopicImage topic, @Nullable PartitionKey key, ErrorCode error, String message) {
        private static Resolved refused(ErrorCode error, String message) {
            return new Resolved(null, null, error, message);
        }
    }

    /** Whether the name is reserved for a topic that the brokers maintain themselves. */
    public static boolean isInternal(String topic) {
        return ReservedNames.isInternalTopic(topic);
    }

    /** The refusal for a caller that lacks the permission on the topic, whether or not it exists; null if it has it. */
    public @Nullable Refusal check(RequestContext context, Permission permission, String topic) {
        return authorizer.check(context, permission, topic);
    }

    /**
     * Finds a partition for an operation on its records. A caller that may not describe the topic learns neither whether it
     * exists nor the name behind an id. A deleted topic is unknown, also during its grace period.
     */
    public Resolved resolve(RequestContext context, Permission permission, PartitionRef wanted) {
        return resolve(context, permission, wanted, false);
    }

    /** With {@code findsDeleted}, an id also finds a topic in its grace period. */
    public Resolved resolve(RequestContext context, Permission permission, PartitionRef wanted, boolean findsDeleted) {
        String name = wanted.topic();
        UUID id = WireIds.fromWire(wanted.topicId());
        if (!wanted.topicId().isEmpty() && id == null) {
            return Resolved.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, "a topic id must have 16 bytes");
        }
        boolean byId = id != null && name.isEmpty();
        ClusterImage current = image.get();
        TopicImage found = byId ? current.topics().get(id) : current.topic(name);
        TopicImage topic = found != null && found.isDeleted() && !findsDeleted ? null : found;
        String checked = topic == null ? name : topic.name();
        Refusal denied = byId && topic == null ? null : check(context, permission, checked);
        // Clients retry an unknown id, so a caller that can see the topic must get the denial.
        if (denied != null && (!byId || authorizer.allows(context, Permission.TOPIC_DESCRIBE, checked))) {
            return Resolved.refused(denied.error(), denied.message());
        }
        if (topic == null || denied != null) {
            return Resolved.refused(
                    ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    "no topic " + (byId ? "with id " + id : "\"" + name + "\""));
        }
        if (isOtherIncarnation(id, topic)) {
            return Resolved.refused(
                    ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID,
                    "topic \"" + name + "\" has id " + topic.topicId() + ", not " + id);
        }
        return partitionOf(topic, wanted.partition(), permission);
    }

    private static Resolved partitionOf(TopicImage topic, int partition, Permission permission) {
        if (partition < 0 || partition >= topic.partitions().size()) {
            return Resolved.refused(
                    ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    "topic \"" + topic.name() + "\" has no partition " + partition);
        }
        if (permission == Permission.TOPIC_WRITE && isInternal(topic.name())) {
            String kind = topic.name().equals(OffsetsTopic.NAME) ? "group" : "transaction";
            return Resolved.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    topic.name() + " is written by " + kind + " coordinators only");
        }
        if (permission == Permission.TOPIC_DELETE && isInternal(topic.name())) {
            return Resolved.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    topic.name().equals(OffsetsTopic.NAME)
                            ? "committed offsets would be lost: delete the groups instead"
                            : "the outcomes of transactions would be lost; idle transactional ids expire by themselves");
        }
        return new Resolved(topic, new PartitionKey(topic.topicId(), partition), ErrorCode.ERROR_CODE_UNSPECIFIED, "");
    }

    /**
     * The refusal for a caller that follows redirects, if a mirror has moved one of the topics to another cluster; otherwise null.
     * Without topics, only a move of the whole cluster counts.
     */
    public static @Nullable Refusal checkMoved(RequestContext context, ClusterImage image, Stream<String> topics) {
        return MovedTopics.refusal(context, image, topics);
    }

    /** As {@link #checkMoved}, but throws {@link RejectedRequestException}. */
    public static void requireUnmoved(RequestContext context, ClusterImage image, Stream<String> topics) {
        Refusal moved = checkMoved(context, image, topics);
        if (moved != null) {
            throw RejectedRequestException.invalid("MOVED", moved.message());
        }
    }

    /** Whether the request means a deleted or future topic of the same name (guard G2). */
    private static boolean isOtherIncarnation(@Nullable UUID id, TopicImage topic) {
        return id != null && !id.equals(topic.topicId());
    }

    /** The same, with hints that hold the addresses of the caller's listener, or none for a broker that lacks it. */
    public TopicAccess seenBy(RequestContext context) {
        return context.network().equals(network)
                ? this
                : new TopicAccess(image, authorizer, context.network(), withdrawn);
    }

    /** The partition's leader according to this node's image. */
    public LeaderHint leaderOf(PartitionKey key) {
        ClusterImage current = image.get();
        PartitionImage partition = current.partition(key);
        return partition == null || withdrawn.test(key)
                ? LeaderHint.newBuilder().setLeaderId(PartitionImage.NO_LEADER).build()
                : hint(current, partition.leader(), partition.leaderEpoch()).toBuilder()
                        .setTopicId(WireIds.toWire(key.topicId()))
                        .build();
    }

    /** The address of one replica of the partition. */
    public LeaderHint replica(PartitionKey key, int brokerId) {
        ClusterImage current = image.get();
        PartitionImage partition = current.partition(key);
        return hint(current, brokerId, partition == null ? -1 : partition.leaderEpoch());
    }

    private LeaderHint hint(ClusterImage current, int brokerId, int leaderEpoch) {
        LeaderHint.Builder hint = LeaderHint.newBuilder().setLeaderId(brokerId).setLeaderEpoch(leaderEpoch);
        BrokerImage broker = current.brokers().get(brokerId);
        if (broker != null) {
            Endpoint address = network.isEmpty()
                    ? broker.endpoint()
                    : BrokerListeners.of(current, brokerId).get(network);
            if (address != null) {
                hint.setHost(address.host()).setPort(address.port());
            }
        }
        return hint.build();
    }

    /**
     * Whether a write that the partition has refused may soon succeed, here or in another cluster. A switchover waits for open
     * transactions, so their writes must fail until it has ended.
     */
    boolean isMoving(PartitionKey key, boolean isTransactional) {
        ClusterImage current = image.get();
        TopicImage topic = current.topics().get(key.topicId());
        if (topic == null || SiteMoves.destination(current, topic.name()) != null) {
            return topic != null;
        }
        // The replica may have decided on an older image.
        boolean opens =
                topic.state() == TopicState.TOPIC_STATE_WRITABLE || topic.state() == TopicState.TOPIC_STATE_PROMOTING;
        return !isTransactional && (opens || SiteMoves.awaitsSwitch(current, topic));
    }

    /** Whether the partition may get batches of transactions. */
    boolean hasTransactions(PartitionKey key) {
        return image.get().topic(TransactionTopic.NAME) != null
                || visibility(key, false).isCut();
    }

    /** Ask after the read: the image then has every change that the replica had applied. */
    boolean mayBeDropped(PartitionKey key, long startOffset) {
        ClusterImage current = image.get();
        return Tiers.mayBeDropped(current, key, startOffset) || (startOffset > 0 && mayHaveLostTier(current, key));
    }

    /** A quorum recovery can lose that a topic was tiered. The partition then starts where its disks do. */
    private static boolean mayHaveLostTier(ClusterImage current, PartitionKey key) {
        if (!RecoveryGaps.separatesIndexes(0, current.index())
                || Tiers.id(current).isEmpty()) {
            return false;
        }
        PartitionImage partition = current.partition(key);
        return partition != null
                && RecoveryGaps.separatesLeaderEpochs(0, partition.leaderEpoch())
                && Tiers.row(current.rows(Tiers.TABLE), key).getClosed();
    }

    boolean isCompacted(PartitionKey key) {
        return TopicConfigs.isCompacted(image.get(), key.topicId());
    }

    /** Adds this broker's position in the cluster's history, and what has become of the reader's. */
    void describeHistory(HistoryPosition copiedAt, TransferInfo.Builder info) {
        ControllerTerms terms = new ControllerTerms(image.get());
        Optional.ofNullable(terms.position()).ifPresent(info::setPosition);
        info.setKeepsCopiedAt(terms.keeps(copiedAt));
        terms.lostAfterMs(copiedAt).ifPresent(info::setLostAfterMs);
    }

    long replacementsEndOffset(PartitionKey key) {
        return MirrorLinks.replacementsEndOffset(image.get(), key);
    }

    MirrorCuts.Visibility visibility(PartitionKey key, boolean mayBeFollower) {
        return mayBeFollower
                ? MirrorCuts.followerVisibility(image.get(), key)
                : MirrorCuts.visibility(image.get(), key);
    }

    /** Ids of the brokers in a rack; none for an empty name. */
    public List<Integer> brokersIn(String rack) {
        if (rack.isEmpty()) {
            return List.of();
        }
        return image.get().brokers().entrySet().stream()
                .filter(broker -> broker.getValue().rack().equals(rack))
                .map(Map.Entry::getKey)
                .toList();
    }
}
