// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_MAX_SIZE_REACHED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_RESTORING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;

import io.tidemark.engine.group.share.ShareTotals;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The share-partitions of one broker. One is loaded by the first fetch that needs it. */
final class HostedShares {
    static final Refusal NOT_LEADER = new Refusal(
            ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
            "this broker does not lead the partition, or its leader epoch has changed");

    private static final PartitionKey FIRST_KEY = new PartitionKey(new UUID(Long.MIN_VALUE, Long.MIN_VALUE), 0);

    private final ShareParts parts;
    private final PeerCalls peers;
    private final FetchRequests reads;
    private final SortedMap<ShareId, HostedShare> hosted = new TreeMap<>();
    private final ShareTotals unprocessed = new ShareTotals();
    private long followedIndex = -1;
    private long turns;

    /** Exactly one of the two is not null. */
    record Opened(@Nullable HostedShare share, @Nullable Refusal refusal) {}

    HostedShares(ShareParts parts, PeerCalls peers) {
        this.parts = parts;
        this.peers = peers;
        this.reads = parts.unmeteredReads();
    }

    FetchRequests reads() {
        return reads;
    }

    /** Null if it is not here, or has ended. */
    @Nullable
    HostedShare find(ShareId id) {
        HostedShare share = hosted.get(id);
        return share == null || share.closed() != null ? null : share;
    }

    /** Lower for a share-partition that has gone longer without a delivery. */
    long turnOf(ShareId id) {
        HostedShare share = hosted.get(id);
        return share == null ? 0 : share.turn;
    }

    void onDelivered(HostedShare share) {
        share.turn = ++turns;
    }

    /** Why this broker cannot serve the partition; null if it can. */
    @Nullable
    Refusal check(PartitionKey key) {
        return check(parts.image().topics().get(key.topicId()), key);
    }

    private @Nullable Refusal check(@Nullable TopicImage topic, PartitionKey key) {
        if (topic == null || topic.isDeleted()) {
            return new Refusal(ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, "no topic with id " + key.topicId());
        } else if (topic.state() == TopicState.TOPIC_STATE_RESTORING) {
            return new Refusal(
                    ERROR_CODE_TOPIC_RESTORING,
                    "topic \"" + topic.name() + "\" is being restored; read it when the restore has finished");
        }
        return topic.partitions().get(key.partition()).leader() == parts.brokerId()
                        && !parts.path().directory().hasWithdrawnFrom(key)
                ? null
                : NOT_LEADER;
    }

    /** Finds a share-partition of an existing partition, or starts one that counts towards the user's memory. */
    Opened open(ShareId id, String user) {
        HostedShare known = hosted.get(id);
        if (known != null && !known.isGone()) {
            known.touch();
            return known.closed() == null ? new Opened(known, null) : new Opened(null, known.closed());
        }
        TopicImage topic = parts.image().topics().get(id.key().topicId());
        Refusal refusal = check(topic, id.key());
        if (topic == null || refusal != null) {
            return new Opened(null, refusal);
        }
        String shortage = parts.charge(user, HostedShare.BASE_BYTES);
        if (shortage != null) {
            return new Opened(null, new Refusal(ERROR_CODE_GROUP_MAX_SIZE_REACHED, shortage));
        }
        HostedShare share = new HostedShare(parts, peers, reads, id, user, topic);
        if (known != null) {
            known.reportUnprocessed(unprocessed);
        }
        hosted.put(id, share);
        return new Opened(share, null);
    }

    List<HostedShare> of(String groupId) {
        return List.copyOf(hosted.subMap(new ShareId(groupId, FIRST_KEY), new ShareId(groupId + '\0', FIRST_KEY))
                .values());
    }

    /** Catches up with the metadata. */
    void follow() {
        ClusterImage image = parts.image();
        if (image.index() != followedIndex) {
            followedIndex = image.index();
            List.copyOf(hosted.values()).forEach(share -> share.follow(image));
        }
    }

    void tick() {
        follow();
        hosted.forEach((id, share) -> {
            if (parts.path().directory().hasWithdrawnFrom(id.key())) {
                share.close(NOT_LEADER, 0);
            }
        });
        List.copyOf(hosted.values()).forEach(HostedShare::tick);
        hosted.values().forEach(share -> share.reportUnprocessed(unprocessed));
        hosted.values().removeIf(HostedShare::isGone);
    }

    boolean isEmpty() {
        return hosted.isEmpty();
    }

    void stop() {
        hosted.values().forEach(share -> share.close(NOT_LEADER, 0));
        hosted.clear();
    }

    ShareTotals unprocessed() {
        return unprocessed.copy();
    }

    List<ShareSample> samples() {
        return hosted.values().stream()
                .map(HostedShare::sample)
                .filter(Objects::nonNull)
                .toList();
    }
}
