// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.request.commit.CommitChecks;
import io.tidemark.engine.request.commit.CommitSender;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Failovers;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.wire.LogForks;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Marks the commits without a leader epoch that may name a position in the records that a failover has lost. {@link CommitChecks} requires
 * a fetch up to the position. A client may prefetch while its application still works on the lost records, so at first the connection
 * must satisfy {@link Committer} too, or the commit gets {@link LogForks#UNCHECKED_EPOCH}. Thread-safe.
 */
final class ArrivedCommits {
    /** For so long after a failover, clients may be working on its lost records. */
    private static final long ARRIVAL_MS = TimeUnit.DAYS.toMillis(1);

    private static final int POSITIONS_MAX = 16_384;

    private final Supplier<ClusterImage> images;
    private final CommitChecks checks;
    private final Clock clock;

    /** The offset of the last fetch of each Java consumer, which fetches and commits on different connections. Oldest first. */
    private final Map<Reader, Long> positions = new LinkedHashMap<>();

    /** Hashes, so that an entry's size does not depend on the request. */
    private record Reader(int host, int principal, int clientId, PartitionKey key) {
        static Reader of(KafkaCall call, PartitionKey key) {
            return new Reader(
                    call.context().host().hashCode(),
                    call.context().principal().toString().hashCode(),
                    call.context().clientId().hashCode(),
                    key);
        }
    }

    ArrivedCommits(Supplier<ClusterImage> images, CommitChecks checks, Clock clock) {
        this.images = images;
        this.checks = checks;
        this.clock = clock;
    }

    /** The same API, observed if it shows where a client's positions come from. */
    KafkaApi around(KafkaApi api) {
        KafkaApi.Handler<ApiMessage> handler =
                switch (api.key()) {
                    case OFFSET_COMMIT -> (call, request) -> commit(api, call, (OffsetCommitRequestData) request);
                    case FETCH ->
                        (call, request) -> {
                            onFetch(call, (FetchRequestData) request);
                            return api.handler().handle(call, request);
                        };
                    case OFFSET_FETCH ->
                        (call, request) -> {
                            onOffsetsRead(call, (OffsetFetchRequestData) request);
                            return api.handler().handle(call, request);
                        };
                    case METADATA, FIND_COORDINATOR, DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE ->
                        (call, request) -> {
                            Committer.of(call).hasLookedUp = true;
                            return api.handler().handle(call, request);
                        };
                    default -> api.handler();
                };
        return new KafkaApi(api.key(), api.minVersion(), api.maxVersion(), handler);
    }

    private void onOffsetsRead(KafkaCall call, OffsetFetchRequestData request) {
        Committer.of(call).onOffsetsRead();
        // A consumer asks for one group.
        if (!isOfAdmin(call) && request.groups().size() <= 1) {
            checks.onOffsetsRead(
                    call.context(),
                    request.groups().isEmpty()
                            ? request.groupId()
                            : request.groups().get(0).groupId());
        }
    }

    private void onFetch(KafkaCall call, FetchRequestData request) {
        ClusterImage image = images.get();
        if (!ClientConnection.of(call).isJava()) {
            return;
        }
        for (var wanted : request.topics()) {
            TopicImage topic = failedOver(image, image.topics().get(KafkaIds.fromKafka(wanted.topicId())));
            for (var partition : wanted.partitions()) {
                // In an older epoch, the client has yet to check its position.
                if (topic != null
                        && hasPartition(topic, partition.partition())
                        && partition.currentLeaderEpoch()
                                >= topic.partitions().get(partition.partition()).leaderEpoch()) {
                    remember(
                            Reader.of(call, new PartitionKey(topic.topicId(), partition.partition())),
                            partition.fetchOffset());
                }
            }
        }
    }

    private synchronized void remember(Reader reader, long offset) {
        positions.remove(reader);
        positions.put(reader, offset);
        if (positions.size() > POSITIONS_MAX) {
            positions.remove(positions.keySet().iterator().next());
        }
    }

    private synchronized boolean fetchesAt(Reader reader, long offset) {
        Long position = positions.get(reader);
        return position != null && position == offset;
    }

    private CompletableFuture<? extends ApiMessage> commit(
            KafkaApi api, KafkaCall call, OffsetCommitRequestData request) {
        ClusterImage image = images.get();
        IdentityHashMap<OffsetCommitRequestPartition, PartitionKey> keys = new IdentityHashMap<>();
        SortedMap<PartitionKey, CommittedOffset> offsets = new TreeMap<>();
        boolean isReset = request.memberId().isEmpty() && isOfAdmin(call);
        for (var committed : request.topics()) {
            TopicImage topic = isReset ? null : image.topic(committed.name());
            Failovers.Failover failover = Failovers.of(image, topic);
            if (topic == null || failover == null) {
                continue;
            }
            for (OffsetCommitRequestPartition partition : committed.partitions()) {
                if (partition.committedLeaderEpoch() < 0
                        && hasPartition(topic, partition.partitionIndex())
                        && !failover.hasGap(partition.partitionIndex())) {
                    PartitionKey key = new PartitionKey(topic.topicId(), partition.partitionIndex());
                    keys.put(partition, key);
                    offsets.put(key, new CommittedOffset(partition.committedOffset(), -1, "", 0));
                    if (failedOver(image, topic) != null && !readsHere(call, key, partition.committedOffset())) {
                        partition.setCommittedLeaderEpoch(LogForks.UNCHECKED_EPOCH);
                    }
                }
            }
        }
        Committer.of(call).onCommit();
        if (offsets.isEmpty()) {
            return api.handler().handle(call, request);
        }
        return checks.mark(new CommitSender(call.context(), request.groupId(), request.memberId(), false), offsets)
                .thenComposeAsync(
                        marked -> {
                            keys.forEach((partition, key) -> copyMark(marked.get(key), partition));
                            return api.handler().handle(call, request);
                        },
                        call.executor());
    }

    private static void copyMark(@Nullable CommittedOffset checked, OffsetCommitRequestPartition partition) {
        if (checked != null && LogForks.isMark(checked.leaderEpoch())) {
            partition.setCommittedLeaderEpoch(checked.leaderEpoch());
        }
    }

    /** An admin client's commit is a decision, not a position. Java's consumer uses its coordinator's connection for no lookup. */
    private static boolean isOfAdmin(KafkaCall call) {
        return AdminClients.isUnnamed(call)
                || AdminClients.follows(call)
                || SiteMoves.isPinned(call.context().clientId())
                || (ClientConnection.of(call).isJava() && Committer.of(call).hasLookedUp);
    }

    private boolean readsHere(KafkaCall call, PartitionKey key, long offset) {
        Committer committer = Committer.of(call);
        if (committer.isChecked(key)
                || committer.readsHere(key, offset, clock.monotonicMs())
                || fetchesAt(Reader.of(call, key), offset)) {
            committer.onChecked(key);
            return true;
        }
        return false;
    }

    /** The topic, if a recent failover has promoted it. */
    private @Nullable TopicImage failedOver(ClusterImage image, @Nullable TopicImage topic) {
        Failovers.Failover failover = Failovers.of(image, topic);
        return failover != null && clock.wallMs() - failover.timeMs() < ARRIVAL_MS ? topic : null;
    }

    private static boolean hasPartition(TopicImage topic, int partition) {
        return partition >= 0 && partition < topic.partitions().size();
    }
}
