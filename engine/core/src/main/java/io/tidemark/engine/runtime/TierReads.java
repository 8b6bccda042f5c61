// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.read.EmptySlice;
import io.tidemark.engine.runtime.tier.BlockCache;
import io.tidemark.engine.runtime.tier.BlockSlice;
import io.tidemark.engine.runtime.tier.TierRead;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierBlock;
import io.tidemark.engine.tier.TierEpochs;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierTimes;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.security.FairShare;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one replica's reads below its local start. A failure of the store goes to the reader, and never to the log's
 * {@link LogFaults}. Shard thread only, except for the end of a time look-up.
 */
final class TierReads {
    private static final Logger LOG = LoggerFactory.getLogger(TierReads.class);

    /** A read that waits at all waits this long for its block, as with Kafka's {@code remote.fetch.max.wait.ms}. */
    private static final long WAIT_MIN_MS = 500;

    private static final long ERROR_MS = 60_000;

    private final PartitionHost host;
    private final TierService service;
    private final TierInputs<?> core;
    private final Map<Reply, Waiting> waiting = new LinkedHashMap<>();
    private volatile TierRecord row;
    private String error = "";
    private long errorMs;

    private record Waiting(PendingRead pending, TierRead read, long untilMs) {}

    TierReads(PartitionHost host, TierService service, TierInputs<?> core, TierRecord row) {
        this.host = host;
        this.service = service;
        this.core = core;
        this.row = row;
    }

    void onRow(TierRecord next) {
        row = next;
    }

    /** The last failure within a minute; empty if there was none. */
    String error(long nowMs) {
        return nowMs - errorMs > ERROR_MS ? "" : error;
    }

    /** The core's start decides, because it forgets the markers below it even while the disk still has their batches. */
    boolean serves(Effect.ServeFetch effect, ReadReply reply) {
        return !reply.options().isFollower() && effect.maxBytes() > 0 && effect.fetchOffset() < core.localStartOffset();
    }

    void serve(PendingRead pending) {
        ReadReply reply = pending.reply();
        long nowMs = host.shard.monotonicMs();
        TierRead read = readOf(reply, TierRead.UNTIL_LOADED);
        long untilMs = read.deadlineMs() == TierRead.NO_WAIT ? nowMs : Math.max(read.deadlineMs(), nowMs + WAIT_MIN_MS);
        Waiting fetch = new Waiting(pending, read, untilMs);
        if (!respond(fetch, nowMs)) {
            waiting.put(reply, fetch);
            if (untilMs != TierRead.UNTIL_LOADED) {
                host.shard.tickAt(host, untilMs);
            }
        }
    }

    private static TierRead readOf(Reply reply, long deadlineMs) {
        TierRead read =
                Objects.requireNonNullElseGet(reply.options().tier(), () -> new TierRead(FairShare.EXEMPT, deadlineMs));
        read.setUsed();
        return read;
    }

    void cancel(Reply reply) {
        waiting.remove(reply);
    }

    /** Also asks again for each block, so that no load counts as abandoned while a reader waits for it. */
    void tick(long nowMs) {
        if (!waiting.isEmpty()) {
            for (Waiting fetch : List.copyOf(waiting.values())) {
                if (waiting.remove(fetch.pending.reply()) != null && !respond(fetch, nowMs)) {
                    waiting.put(fetch.pending.reply(), fetch);
                }
            }
        }
    }

    void close() {
        List<Waiting> ended = List.copyOf(waiting.values());
        waiting.clear();
        ended.forEach(
                fetch -> fetch.pending.reply().rejected(Rejection.withoutReplica(ReplicaError.NOT_LEADER_OR_FOLLOWER)));
    }

    /** Returns false if the read has to wait. */
    private boolean respond(Waiting fetch, long nowMs) {
        Effect.ServeFetch effect = fetch.pending.effect();
        long offset = effect.fetchOffset();
        long firstOffset = firstOffset(row, core.localStartOffset());
        if (effect.leaderEpoch() != host.replica.leaderEpoch()) {
            reject(fetch.pending.reply(), ReplicaError.NOT_LEADER_OR_FOLLOWER);
        } else if (offset < firstOffset) {
            // Only the leader may report that.
            boolean leads = host.state().role() == ReplicaState.Role.LEADER;
            reject(fetch.pending.reply(), leads ? ReplicaError.OFFSET_OUT_OF_RANGE : ReplicaError.OFFSET_NOT_AVAILABLE);
        } else {
            try {
                TierBlock block = block(fetch);
                if (block != null) {
                    serve(fetch, block);
                } else if (nowMs >= fetch.untilMs) {
                    fetch.read.setLoading();
                    fetch.pending.reply().served(fetch.pending.served(EmptySlice.at(offset), null));
                } else {
                    return false;
                }
            } catch (TierException failed) {
                fail(fetch.pending.reply(), fetch.read, failed, offset, nowMs);
            }
        }
        return true;
    }

    private static long firstOffset(TierRecord known, long localStartOffset) {
        return TierEpochs.bounds(known).firstOffset(localStartOffset);
    }

    private @Nullable TierBlock block(Waiting fetch) throws TierException {
        long offset = fetch.pending.effect().fetchOffset();
        if (offset >= row.getContent().getEndOffset()) {
            throw notListed(offset);
        }
        BlockCache.Reader reader = new BlockCache.Reader(
                host.key,
                fetch.pending.effect().leaderEpoch(),
                row.getContent(),
                core.localStartOffset(),
                fetch.read.user(),
                () -> host.log.deliver((same, nowMs) -> tick(nowMs)));
        return service.attached()
                .blocks()
                .read(reader, offset, fetch.pending.effect().maxBytes());
    }

    private static TierException notListed(long offset) {
        return TierException.unavailable(
                "this broker's metadata does not show offset " + offset + " in the tier yet", null);
    }

    private void serve(Waiting fetch, TierBlock block) {
        Effect.ServeFetch effect = fetch.pending.effect();
        List<StampedBatch> batches = block.batches(effect.fetchOffset(), effect.maxBytes(), effect.upperOffset());
        long endOffset = batches.isEmpty()
                ? effect.fetchOffset()
                : RecordBatch.endOffset(batches.get(batches.size() - 1).batch());
        BlockSlice slice = new BlockSlice(batches, endOffset);
        fetch.read.setCompactedEndOffset(row.getContent().getCompactedEndOffset());
        List<ClosedTransaction> transactions = block.transactions().stream()
                .filter(closed -> closed.firstOffset() < endOffset && closed.markerOffset() >= effect.fetchOffset())
                .toList();
        boolean mayEndInTransaction = block.mayBeInTransaction()
                || transactions.stream().anyMatch(closed -> closed.markerOffset() >= endOffset);
        Outcomes outcomes = null;
        if (mayEndInTransaction || slice.buffers().stream().anyMatch(RecordBatch::isTransactional)) {
            outcomes = fetch.pending.options().readsCommitted()
                    ? Outcomes.of(transactions, mayEndInTransaction)
                    : Outcomes.NONE;
        }
        fetch.pending.reply().served(fetch.pending.served(slice, outcomes));
    }

    /** @param offset -1 for a look-up by time */
    private void fail(Reply reply, TierRead read, TierException failed, long offset, long nowMs) {
        if (error(nowMs).isEmpty()) {
            LOG.warn("{}: failed to read from the tier: {}", host.label(), failed.getMessage());
        }
        error = failed.getMessage();
        errorMs = nowMs;
        read.setFailure(error);
        HostTier tier = host.tier;
        boolean isFinal = failed.kind() == TierException.Kind.CORRUPT
                || (failed.kind() == TierException.Kind.MISSING && tier != null && !tier.isUnconfirmed());
        boolean isRepaired = isFinal && tier != null && tier.onUnreadable(failed.key(), offset, nowMs);
        reject(reply, isFinal && !isRepaired ? ReplicaError.CORRUPT_BATCH : ReplicaError.OFFSET_NOT_AVAILABLE);
    }

    private void reject(Reply reply, ReplicaError reason) {
        ReplicaState state = host.state();
        reply.rejected(
                new Rejection(reason, false, -1, state.leaderEpoch(), state.logStartOffset(), state.logEndOffset()));
    }

    /** A reply for the look-up in the local log. The tier is searched afterwards, so no local trim can hide a record from both. */
    OffsetReply thenSearch(Effect.LookUpTime effect, OffsetReply reply) {
        return new OffsetReply() {
            @Override
            public void found(long offset, long timestampMs, int leaderEpoch) {
                search(effect, reply, new TimestampedOffset(timestampMs, offset));
            }

            @Override
            public void rejected(Rejection rejection) {
                reply.rejected(rejection);
            }
        };
    }

    /** On a log thread. */
    private void search(Effect.LookUpTime effect, OffsetReply reply, TimestampedOffset local) {
        long localStart = host.log().logStartOffset();
        TierRecord known = row;
        boolean wantsLargest = effect.timestampMs() == Effect.LookUpTime.LARGEST;
        long timestampMs = wantsLargest ? local.timestampMs() : effect.timestampMs();
        TierContent content = Tiers.below(known.getContent(), localStart);
        boolean hasGap = localStart > content.getEndOffset();
        if (firstOffset(known, localStart) >= localStart || (!hasGap && content.getMaxTimestampMs() < timestampMs)) {
            reply.found(local.offset(), local.timestampMs(), effect.leaderEpoch());
            return;
        }
        TierRead read = readOf(reply, TierRead.NO_WAIT);
        Consumer<TierException> fail =
                failed -> host.shard.handBack(() -> fail(reply, read, failed, -1, host.shard.monotonicMs()));
        try {
            if (hasGap) {
                throw notListed(content.getEndOffset());
            }
            var unused = service.attached()
                    .blocks()
                    .search(read.user(), (tree, blocks) -> {
                        TierTimes times = new TierTimes(
                                tree, blocks, content, reply.options().hidden().get());
                        return wantsLargest ? times.largest(timestampMs) : times.firstAtOrAfter(timestampMs);
                    })
                    .whenComplete((uploaded, failure) -> {
                        if (failure instanceof TierException failed) {
                            fail.accept(failed);
                        } else {
                            TimestampedOffset first = uploaded.orElse(local);
                            reply.found(first.offset(), first.timestampMs(), effect.leaderEpoch());
                        }
                    });
        } catch (TierException failed) {
            fail.accept(failed);
        }
    }
}
