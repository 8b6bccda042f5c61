// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.replication.DeleteInput;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchInput;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.replication.ImportInput;
import io.tidemark.engine.replication.MarkerInput;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.engine.replication.ProduceInput;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.replication.ReplicaTransactions;
import io.tidemark.engine.runtime.read.ReaderCut;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds one partition's replica its inputs, and has {@link HostEffects} execute its effects in order. Results become
 * new inputs only after all effects of the current input are done, never reentrantly. Owned by the shard's thread.
 *
 * <p>A broken invariant takes this partition offline, not the broker.
 */
public final class PartitionHost {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionHost.class);

    private static final long NEVER_MS = Long.MAX_VALUE;

    final PartitionKey key;
    final PartitionReplica replica;
    final HostLog log;
    final HostPorts ports;
    final PartitionShard shard;
    final HostDamage damage = new HostDamage(this);
    final OlderValues olderValues;
    final ReplyTable replies = new ReplyTable();
    final ArrayDeque<ReplicaInput> inputs = new ArrayDeque<>();

    private final HostEffects handler;
    private final List<Effect> effects = new ArrayList<>();
    private volatile String topic;
    private long heldFetchDueMs = NEVER_MS;
    private long weakWriteMs = NEVER_MS;
    private boolean draining;
    /** The lease state last passed to the replica, which initially assumes a valid lease. */
    private boolean replicaLease = true;

    private @Nullable String offlineReason;

    private long seenProducerCount;

    /** Null unless the topic is tiered. */
    @Nullable
    HostTier tier;

    PartitionHost(
            PartitionKey key,
            String topic,
            PartitionReplica replica,
            PartitionLog log,
            HostPorts ports,
            PartitionShard shard) {
        this.key = key;
        this.olderValues = new OlderValues(this.key);
        this.topic = topic;
        this.replica = replica;
        this.log = new HostLog(key, log, ports, shard, replica.producerExpiryMs());
        this.ports = ports;
        this.shard = shard;
        this.handler = new HostEffects(this);
    }

    /** Which partition. */
    public PartitionKey key() {
        return key;
    }

    /** Whether the host uses this log instance, rather than one from an earlier or later open. */
    boolean hasLog(PartitionLog asked) {
        return log() == asked;
    }

    /** Topic name and partition number, for people. */
    public String label() {
        return topic + "-" + key.partition();
    }

    void rename(String name) {
        topic = name;
    }

    /** A client asks to write; the input is made for the token that stands for the reply. */
    public void produce(ProduceReply reply, LongFunction<ProduceInput> input, long nowMs) {
        if (isTaken(reply)) {
            ProduceInput produce = input.apply(replies.open(reply));
            if (!produce.awaitsReplicas(replica.isFlushed())) {
                weakWriteMs = nowMs;
            }
            accept((r, now, out) -> r.onProduce(produce, now, out), nowMs);
        }
    }

    /** A coordinator asks to end a transaction. */
    public void writeMarker(ProduceReply reply, LongFunction<MarkerInput> input, long nowMs) {
        if (isTaken(reply)) {
            MarkerInput asked = input.apply(replies.open(reply));
            // On a full disk, a marker that closes nothing is skipped as it is when memory is short.
            MarkerInput marker = new MarkerInput(
                    asked.replyToken(),
                    asked.marker(),
                    asked.leaderEpoch(),
                    asked.deadlineMs(),
                    asked.hasRoom() && !log.wasRefused(),
                    asked.floorOffset(),
                    asked.keepsEpoch());
            accept((r, now, out) -> r.transactions().onGaps(log.mayHaveGaps()), nowMs);
            accept((r, now, out) -> r.onMarker(marker, now, out), nowMs);
        }
    }

    /** A restore or a mirror asks to import. */
    public void importBatches(ProduceReply reply, LongFunction<ImportInput> input, long nowMs) {
        if (isTaken(reply)) {
            ImportInput request = input.apply(replies.open(reply));
            accept((r, now, out) -> r.onImport(request, now, out), nowMs);
        }
    }

    /** A consumer or follower asks to read. */
    public void fetch(ReadReply reply, LongFunction<FetchInput> input, long nowMs) {
        if (isOnline(reply)) {
            FetchInput fetch = input.apply(replies.open(reply));
            if (fetch instanceof FetchInput.Follower follower) {
                ports.isolation().onFetchFrom(follower.replica().brokerId(), nowMs);
            } else if (!isTaken(reply)) {
                replies.forget(reply);
                return;
            }
            if (fetch.deadlineMs() > nowMs) {
                shard.tickAtEndOfWait(this, fetch.deadlineMs(), nowMs);
            }
            accept((r, now, out) -> r.onFetch(fetch, now, out), nowMs);
        }
    }

    /** A client looks up an offset. */
    public void offsets(OffsetReply reply, LongFunction<OffsetInput> input, long nowMs) {
        if (isTaken(reply)) {
            OffsetInput offsets = input.apply(replies.open(reply));
            accept((r, now, out) -> r.onOffsets(offsets, now, out), nowMs);
        }
    }

    /** A client asks to delete records; answered with the log start. */
    public void delete(OffsetReply reply, LongFunction<DeleteInput> input, long nowMs) {
        if (isTaken(reply)) {
            DeleteInput delete = input.apply(replies.open(reply));
            accept((r, now, out) -> r.onDelete(delete, now, out), nowMs);
        }
    }

    /** Cancels a request whose caller has gone. Its reply is not used again. */
    public void cancel(Reply reply) {
        log.reads().cancel(reply);
        Long token = replies.forget(reply);
        if (token != null && offlineReason == null) {
            replica.onCancelled(token);
        }
    }

    /** Hands an input to the replica and does all that follows from it. */
    void accept(ReplicaInput input, long nowMs) {
        if (offlineReason != null) {
            return;
        }
        queueLeaseChange(nowMs);
        inputs.add(input);
        work(nowMs);
    }

    /** Passes a lease change to the replica, which resumes the requests that wait for it. */
    void onLease(long nowMs) {
        if (offlineReason == null) {
            queueLeaseChange(nowMs);
            work(nowMs);
        }
    }

    /** Ends the requests that wait here, if the broker has withdrawn from the partition. */
    void onWithdrawal(long nowMs) {
        if (ports.isolation().withdrawal().covers(key)) {
            accept((r, now, out) -> r.onWithdrawn(out), nowMs);
        }
    }

    /** Queues a lease change ahead of any input that arrived after it. */
    private void queueLeaseChange(long nowMs) {
        boolean valid = ports.isLeased(key, replica.leaderEpoch(), nowMs);
        if (valid != replicaLease) {
            replicaLease = valid;
            inputs.add((r, now, out) -> r.onLease(valid, now, out));
        }
    }

    private void work(long nowMs) {
        if (draining) {
            return;
        }
        draining = true;
        shard.keepTicking(this);
        try {
            drain(nowMs);
            afterInputs(nowMs);
            long retryAtMs = replica.retryAtMs();
            if (retryAtMs != Long.MAX_VALUE) {
                shard.tickAt(this, Math.max(retryAtMs, nowMs + 1));
            }
        } catch (RuntimeException | AssertionError broken) {
            LOG.error("Partition {} violated an internal invariant", label(), broken);
            goOffline("broken invariant: " + broken.getMessage());
        } catch (InternalError unreadable) {
            // An unreadable mapped page affects this partition's files, not the process.
            LOG.error("Disk error in partition {}", label(), unreadable);
            goOffline("its log cannot be read: " + unreadable.getMessage());
        } finally {
            draining = false;
        }
    }

    void afterInputs(long nowMs) {
        if (tier != null) {
            tier.afterInputs(nowMs);
        }
    }

    private void drain(long nowMs) {
        replica.onWallClock(shard.wallMs());
        replica.onBacklog(shard.backlogMs(nowMs));
        for (ReplicaInput input = inputs.poll(); input != null; input = inputs.poll()) {
            input.apply(replica, nowMs, effects::add);
            for (int i = 0; i < effects.size(); i++) {
                effects.get(i).dispatch(handler);
            }
            effects.clear();
        }
    }

    /** Schedules another attempt to send a throttled fetch, at that time or soon after. */
    void flushFetchesAt(long dueMs) {
        heldFetchDueMs = dueMs;
        shard.tickAt(this, dueMs);
    }

    void dropRecentBatches() {
        log.reads().onTick();
    }

    void tick(long nowMs) {
        if (nowMs >= heldFetchDueMs) {
            heldFetchDueMs = NEVER_MS;
            shard.atRoundEnd(ports.fetchers());
        }
        dropRecentBatches();
        acceptIfAny(offlineReason == null ? log.retryRefused() : null, nowMs);
        accept(PartitionReplica::onTick, nowMs);
        if (tier != null) {
            tier.tick(nowMs);
        }
    }

    /** Whether the host needs no periodic tick until its next input. Call it after a tick. */
    boolean isQuiet(long nowMs) {
        boolean expiresSoon = replica.producerCount() > 0 && replica.producerExpiryMs() < 10 * PartitionShard.SWEEP_MS;
        return offlineReason != null || (tier == null && !expiresSoon && !log.hasRefused() && replica.isQuiet(nowMs));
    }

    /** Whether the number of producers differs from that at the last call. */
    boolean hasProducerCountChanged() {
        long before = seenProducerCount;
        seenProducerCount = replica.producerCount();
        return before != seenProducerCount;
    }

    /** Applies retention: a leader raises the log start, followers adopt it. A {@link HostTier} does so by itself. */
    void retain(RetentionPolicy policy, long wallMs, long nowMs) {
        acceptIfAny(tier == null ? log.retain(policy, wallMs, state()) : null, nowMs);
    }

    /** Compacts the log on another thread; each replica does so for itself, and only where every transaction is decided. */
    void compact(CompactionPolicy policy, MirrorCuts.Visibility visibility, long wallMs, Executor thread) {
        // A partition that has not left the tier yet would still serve the replaced keys from it.
        if (offlineReason == null && tier == null) {
            ReplicaTransactions transactions = replica.transactions();
            transactions.onCompacted(log().compactedEndOffset());
            log.compact(
                    policy.dropping(new AbortedLookup(log(), transactions.markers(), visibility)),
                    wallMs,
                    Math.min(transactions.compactableEndOffset(log().compactedEndOffset()), visibility.cutFromOffset()),
                    thread);
        }
    }

    /** Passes a leader's response to the replica, once its digests are stored. */
    void onFetchReply(FetchReply reply, long nowMs) {
        if (reply.error() == null) {
            ports.isolation().onServedBy(replica.leaderId(), nowMs);
        }
        if (reply.digests().hasRemaining()) {
            log.addDigests(reply);
        } else {
            accept((r, now, out) -> r.onFetchReply(reply, now, out), nowMs);
        }
    }

    /** Closes the log's files until its next use. */
    void rest(long nowMs) {
        acceptIfAny(offlineReason == null ? log.rest() : null, nowMs);
    }

    /** Brings the log's settings up to date. */
    void tend(LogConfig config, long nowMs) {
        acceptIfAny(offlineReason == null ? log.tend(config) : null, nowMs);
    }

    /** Reports the log end to the controller, which compares logs to elect a leader. */
    void reportLogEnd() {
        if (offlineReason == null) {
            ports.logEnds().add(key, log.end());
            shard.atRoundEnd(ports.logEnds());
        }
    }

    /** The replica as it stands. */
    public ReplicaState state() {
        return offlineReason == null ? replica.state() : log.offlineState();
    }

    /** What it knows of producers, in order of their last writes. */
    public List<ProducerStates.Snapshot> producers() {
        return replica.producers();
    }

    /** Its replica, for queries only: inputs go through this host. */
    public PartitionReplica replica() {
        return replica;
    }

    /** The partition as it stands, for people and tools. */
    public PartitionSnapshot snapshot(long nowMs) {
        long sinceWeakWriteMs = weakWriteMs == NEVER_MS ? PartitionSnapshot.NEVER : nowMs - weakWriteMs;
        return new PartitionSnapshot(
                topic,
                key.topicId(),
                key.partition(),
                state(),
                log.sizeBytes(),
                sinceWeakWriteMs,
                offlineReason,
                reachableEnd(replica.transactions().lastStableOffset()),
                tier == null ? null : tier.status(nowMs),
                ports.damaged().repairs().problemOf(key));
    }

    /** Lowers an end to the first batch that a mirror's cut withholds. */
    long reachableEnd(long upperOffset) {
        return offlineReason == null ? log.reads().reachableEnd(storedCut(), upperOffset) : upperOffset;
    }

    ReaderCut storedCut() {
        return ReaderCut.of(ports.image().get(), key, () -> true);
    }

    /** Why the partition is offline here; null while it is not. */
    public @Nullable String offlineReason() {
        return offlineReason;
    }

    PartitionLog log() {
        return log.port();
    }

    /** Rejects all pending requests, because the partition is leaving the shard. */
    void release() {
        ports.fetchers().drop(key);
        rejectAll(ReplicaError.NOT_LEADER_OR_FOLLOWER);
        offlineReason = "closed";
    }

    /** Rejects a client's request unless the replica serves clients. */
    private boolean isTaken(Reply reply) {
        if (ports.isolation().withdrawal().covers(key)) {
            reply.rejected(Rejection.withoutReplica(ReplicaError.NOT_LEADER_OR_FOLLOWER));
            return false;
        }
        return isOnline(reply);
    }

    private boolean isOnline(Reply reply) {
        if (offlineReason != null) {
            reply.rejected(Rejection.withoutReplica(ReplicaError.LOG_OFFLINE));
            return false;
        }
        return true;
    }

    private void rejectAll(ReplicaError error) {
        if (tier != null) {
            tier.close();
        }
        // Pending writes may have been appended, so their outcome is unknown.
        replies.takeAll().forEach(reply -> reply.rejected(new Rejection(error, true, -1, -1, -1, -1)));
    }

    /** Stops the replica and rejects its pending requests. */
    void goOffline(String reason) {
        offlineReason = reason;
        effects.clear();
        inputs.clear();
        ports.fetchers().drop(key);
        rejectAll(ReplicaError.LOG_OFFLINE);
        LOG.error("Partition {} is offline: {}", label(), reason);
        ports.failures().logFailed(key, reason);
        shard.atRoundEnd(ports.failures());
        ports.metrics().partitionWentOffline();
    }

    void acceptIfAny(@Nullable ReplicaInput input, long nowMs) {
        if (input != null) {
            accept(input, nowMs);
        }
    }
}
