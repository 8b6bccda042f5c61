// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.commit;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.TransactionPeers;
import io.tidemark.engine.runtime.read.ReaderIds;
import io.tidemark.engine.runtime.read.ServedOffsets;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Failovers;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ServedOffsetsLookup;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import io.tidemark.wire.LogForks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * After a failover, a commit without a leader epoch may name a position in the lost records. It counts only if a replica here has
 * served its sender up to that position. Otherwise it gets {@link LogForks#UNREAD_EPOCH}, and the coordinator lowers or refuses it.
 * A sender that has passed is not checked again. Thread-safe and non-blocking.
 */
public final class CommitChecks {
    private static final Logger LOG = LoggerFactory.getLogger(CommitChecks.class);
    private static final long LOOKUP_MS = 2_000;
    private static final long WARNING_PERIOD_MS = 10_000;

    private final int brokerId;
    private final DataPath path;
    private final GroupHost groups;
    private final TransactionPeers peers;
    private final Clock clock;
    private final SenderHistory history = new SenderHistory();
    private final AtomicLong nextWarningMs = new AtomicLong(Long.MIN_VALUE);

    /** Creates the checks for the coordinators of one broker. */
    public CommitChecks(int brokerId, DataPath path, GroupHost groups, TransactionPeers peers, Clock clock) {
        this.brokerId = brokerId;
        this.path = path;
        this.groups = groups;
        this.peers = peers;
        this.clock = clock;
    }

    /** Responds to a coordinator's broker. */
    public TransactionResult serve(ServedOffsetsLookup lookup) {
        ServedOffsets served = path.directory().part(ServedOffsets.class);
        TransactionResult.Builder result = TransactionResult.newBuilder();
        lookup.getReadersList().forEach(reader -> result.addServedOffsets(served.of(reader)));
        return result.build();
    }

    /** A consumer that reads its group's offsets here takes its positions from this cluster. */
    public void onOffsetsRead(RequestContext context, String groupId) {
        history.onOffsetsRead(context, groupId);
    }

    /** The offsets, with a mark on the unread ones. It completes on any thread, and at once if no topic has failed over. */
    public CompletableFuture<SortedMap<PartitionKey, CommittedOffset>> mark(
            CommitSender sender, SortedMap<PartitionKey, CommittedOffset> offsets) {
        List<Position> positions = unchecked(sender, offsets);
        if (positions.isEmpty()
                || !path.authorizer().allows(sender.context(), Permission.GROUP_READ, sender.groupId())) {
            return CompletableFuture.completedFuture(offsets);
        }
        CompletableFuture<GroupReply> described = new CompletableFuture<>();
        groups.request(
                path.authorizer().shareOf(sender.context()),
                new GroupRequest.Describe(sender.groupId()),
                described::complete);
        return described.thenCompose(reply -> {
            Map<Position, List<Long>> doubts = doubts(sender, positions, reply);
            return lookUp(doubts).thenApply(served -> marked(sender, offsets, doubts, served));
        });
    }

    private List<Position> unchecked(CommitSender sender, SortedMap<PartitionKey, CommittedOffset> offsets) {
        ClusterImage image = path.image().get();
        List<Position> positions = new ArrayList<>();
        offsets.forEach((key, sent) -> {
            Failovers.Failover failover = Failovers.of(image, image.topics().get(key.topicId()));
            if (failover != null) {
                ReaderIds ids = sender.ids(key, failover.fork().getLeaderEpoch());
                Position position = Position.of(sender, ids, sent, failover);
                if (position != null && !history.isTrusted(sender.id(ids))) {
                    positions.add(position);
                }
            }
        });
        return positions;
    }

    /** The positions that need a fetch, each with the readers whose fetches count. */
    private Map<Position, List<Long>> doubts(CommitSender sender, List<Position> positions, GroupReply reply) {
        Group group =
                reply instanceof GroupReply.Described found ? found.groups().get(0) : null;
        // The coordinator may have loaded the group by the time it gets the commit.
        boolean isUnknown = reply instanceof GroupReply.Failed failed && failed.error() != GroupError.GROUP_NOT_FOUND;
        boolean hasReadOffsets = history.hasReadOffsets(sender.context(), sender.groupId());
        Map<Position, List<Long>> doubts = new LinkedHashMap<>();
        for (Position position : positions) {
            CommittedOffset stored = storedOffset(group, position.ids().key());
            if (isUnknown || position.isInDoubt(sender, stored, clock.wallMs())) {
                doubts.put(position, sender.readers(position.ids(), group, position.hasPassed(stored), hasReadOffsets));
            } else {
                history.trust(sender.id(position.ids()));
            }
        }
        return doubts;
    }

    private static @Nullable CommittedOffset storedOffset(@Nullable Group group, PartitionKey key) {
        return group == null ? null : group.offsets().get(key);
    }

    /** Asks every replica, because a follower or an earlier leader may have served the reader. One that is silent has not. */
    private CompletableFuture<Map<Long, Long>> lookUp(Map<Position, List<Long>> doubts) {
        ClusterImage image = path.image().get();
        Map<Integer, ServedOffsetsLookup.Builder> lookups = new HashMap<>();
        doubts.forEach((position, readers) -> {
            PartitionImage partition = image.partition(position.ids().key());
            for (int replica : partition == null ? List.<Integer>of() : partition.replicas()) {
                lookups.computeIfAbsent(replica, id -> ServedOffsetsLookup.newBuilder())
                        .addAllReaders(readers);
            }
        });
        Map<Long, Long> served = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        lookups.forEach((replica, lookup) ->
                calls.add(send(image.brokers().get(replica), lookup.build()).thenAccept(result -> {
                    for (int i = 0; i < Math.min(result.getServedOffsetsCount(), lookup.getReadersCount()); i++) {
                        served.merge(lookup.getReaders(i), result.getServedOffsets(i), Math::max);
                    }
                })));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> served);
    }

    private CompletableFuture<TransactionResult> send(@Nullable BrokerImage broker, ServedOffsetsLookup lookup) {
        if (broker != null && broker.brokerId() == brokerId) {
            return CompletableFuture.completedFuture(serve(lookup));
        } else if (broker == null || broker.fenced()) {
            return CompletableFuture.completedFuture(TransactionResult.getDefaultInstance());
        }
        CompletableFuture<TransactionResult> result = new CompletableFuture<>();
        peers.send(broker, TransactionCall.newBuilder().setServedOffsets(lookup).build(), result::complete);
        return result.completeOnTimeout(TransactionResult.getDefaultInstance(), LOOKUP_MS, TimeUnit.MILLISECONDS);
    }

    private SortedMap<PartitionKey, CommittedOffset> marked(
            CommitSender sender,
            SortedMap<PartitionKey, CommittedOffset> offsets,
            Map<Position, List<Long>> doubts,
            Map<Long, Long> served) {
        SortedMap<PartitionKey, CommittedOffset> marked = new TreeMap<>(offsets);
        boolean goesBack = sender.goesBack(history.hasReadOffsets(sender.context(), sender.groupId()));
        doubts.forEach((position, readers) -> {
            // Some applications commit with another client than they read with.
            if (readers.stream().anyMatch(reader -> served.getOrDefault(reader, -1L) >= position.offset())
                    || history.keepsReading(
                            sender.waitingId(position.ids()), position.offset(), goesBack, clock.monotonicMs())) {
                history.trust(sender.id(position.ids()));
            } else {
                warn(sender, position);
                marked.computeIfPresent(
                        position.ids().key(),
                        (key, sent) -> new CommittedOffset(
                                sent.offset(),
                                LogForks.UNREAD_EPOCH,
                                sent.metadata(),
                                sent.commitTimestampMs(),
                                sent.expireTimestampMs()));
            }
        });
        return marked;
    }

    /** Kafka's protocol has no room for the reason. */
    private void warn(CommitSender sender, Position position) {
        long nowMs = clock.monotonicMs();
        long dueMs = nextWarningMs.get();
        if (nowMs >= dueMs && nextWarningMs.compareAndSet(dueMs, nowMs + WARNING_PERIOD_MS)) {
            LOG.warn(
                    "The client at {} commits offset {} after a failover, but has not fetched up to it here, so the commit does not"
                            + " advance its group. To reset a group, use 'tidemark group reset', or put no-redirect into client.id",
                    sender.context().peer(),
                    position.offset());
        }
    }
}
