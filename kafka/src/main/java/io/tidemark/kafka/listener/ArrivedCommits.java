// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.kafka.api.internal.ClientLibrary;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.SiteMoves;
import io.tidemark.v1.MirrorLink;
import io.tidemark.wire.internal.LogForks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the commits without a leader epoch that may name a position in the records that a failover has lost, and marks them for the
 * coordinator with {@link LogForks#UNCHECKED_EPOCH}. {@link Committer} has the rules. Thread-safe.
 */
final class ArrivedCommits {
    /** No running client comes later than this after a failover. */
    private static final long ARRIVAL_MS = TimeUnit.DAYS.toMillis(1);

    private static final int POSITIONS_MAX = 16_384;

    private final Supplier<ClusterImage> images;
    private final PartitionDirectory directory;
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

    ArrivedCommits(Supplier<ClusterImage> images, PartitionDirectory directory, Clock clock) {
        this.images = images;
        this.directory = directory;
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
                            Committer.of(call).onOffsetsRead();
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

    private void onFetch(KafkaCall call, FetchRequestData request) {
        ClusterImage image = images.get();
        if (!ClientLibrary.of(call).isJava() || !hasFailedOver(image)) {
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
        Committer committer = Committer.of(call);
        List<CompletableFuture<?>> checks = new ArrayList<>();
        for (var committed : request.topics()) {
            TopicImage topic = isReset(call) ? null : failedOver(image, image.topic(committed.name()));
            for (OffsetCommitRequestPartition partition : committed.partitions()) {
                if (topic != null
                        && partition.committedLeaderEpoch() < 0
                        && hasPartition(topic, partition.partitionIndex())) {
                    check(call, new PartitionKey(topic.topicId(), partition.partitionIndex()), partition, checks);
                }
            }
        }
        committer.onCommit();
        return checks.isEmpty()
                ? api.handler().handle(call, request)
                : CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                        .thenComposeAsync(checked -> api.handler().handle(call, request), call.executor());
    }

    /** An admin client's commit is a decision, not a position. Java's consumer uses its coordinator's connection for no lookup. */
    private static boolean isReset(KafkaCall call) {
        return AdminClients.isUnnamed(call)
                || AdminClients.follows(call)
                || SiteMoves.isPinned(call.context().clientId())
                || (ClientLibrary.of(call).isJava() && Committer.of(call).hasLookedUp);
    }

    private void check(
            KafkaCall call,
            PartitionKey key,
            OffsetCommitRequestPartition partition,
            List<CompletableFuture<?>> checks) {
        Committer committer = Committer.of(call);
        long offset = partition.committedOffset();
        if (committer.isChecked(key)) {
            return;
        }
        partition.setCommittedLeaderEpoch(LogForks.UNCHECKED_EPOCH);
        if (committer.readsHere(key, offset, clock.monotonicMs()) || fetchesAt(Reader.of(call, key), offset)) {
            // An application that has rejoined its group may still commit a position from before, until it gets a
            // record.
            checks.add(logEnd(key)
                    .thenAcceptAsync(
                            endOffset -> {
                                if (offset <= endOffset) {
                                    partition.setCommittedLeaderEpoch(-1);
                                    committer.onChecked(key);
                                }
                            },
                            call.executor()));
        }
    }

    /** The highest value if this broker cannot tell. */
    private CompletableFuture<Long> logEnd(PartitionKey key) {
        CompletableFuture<Long> end = new CompletableFuture<>();
        boolean isAsked = directory
                .shardFor(key)
                .submit(
                        key,
                        rejection -> end.complete(Long.MAX_VALUE),
                        (host, nowMs) -> end.complete(host.state().logEndOffset()));
        return isAsked ? end : CompletableFuture.completedFuture(Long.MAX_VALUE);
    }

    private boolean hasFailedOver(ClusterImage image) {
        for (MirrorLink link : image.rows(MirrorLinks.TABLE).values()) {
            if (hasFailedOver(link)) {
                return true;
            }
        }
        return false;
    }

    /** A switchover loses no record. */
    private boolean hasFailedOver(MirrorLink link) {
        return switch (link.getPhase()) {
            case MIRROR_PHASE_FAILING_OVER,
                    MIRROR_PHASE_FAILED_OVER,
                    MIRROR_PHASE_FAILING_BACK,
                    MIRROR_PHASE_FAILED_BACK -> clock.wallMs() - link.getPromotedMs() < ARRIVAL_MS;
            default -> false;
        };
    }

    /** The topic, if a recent failover has promoted it. */
    private @Nullable TopicImage failedOver(ClusterImage image, @Nullable TopicImage topic) {
        MirrorLink link = topic == null ? null : MirrorLinks.linkOf(image, topic);
        return link != null && hasFailedOver(link) ? topic : null;
    }

    private static boolean hasPartition(TopicImage topic, int partition) {
        return partition >= 0 && partition < topic.partitions().size();
    }
}
