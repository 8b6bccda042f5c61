// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.read.TruncationCounter;
import io.tidemark.engine.runtime.replica.LogEndReports;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs a host's log operations and turns each result or failure into the core's next input. Shard thread only,
 * except for {@link #flush}.
 */
final class HostLog {
    private static final Logger LOG = LoggerFactory.getLogger(HostLog.class);
    /** Appended bytes after which a log is fsynced regardless of the topic's durability, to limit dirty pages. */
    static final long WRITEBACK_BYTES = 16L << 20;

    /**
     * Staggers the first fsync of each partition (multiplicative hashing, Knuth 6.4). Otherwise equally loaded
     * partitions would all fsync at once and stall writes.
     */
    private static final int SPREAD = 0x9E3779B9;

    private static final int NO_EPOCH = -1;

    private final PartitionKey key;
    private final PartitionLog log;
    private final HostPorts ports;
    private final PartitionShard shard;
    private final TruncationCounter cuts = new TruncationCounter();
    private final LogFaults faults;
    private final HostReads reads;
    private final DuplicateCheck duplicates;
    private final Supplier<ProducerFold> folds;
    private long unforcedBytes;
    private boolean refusing;
    private boolean wasRefused;
    private @Nullable Cut waitingCut;
    /** A leader epoch that is not in the log yet, because it was deferred or found no space; else {@link #NO_EPOCH}. */
    private int waitingEpoch = NO_EPOCH;

    /** A log start that a shortage has kept from being persisted; else 0. */
    private long waitingStart;

    private volatile boolean isFlushWaiting;
    private boolean isAdmissionWaiting;

    private final AtomicBoolean compacting = new AtomicBoolean();

    /** A truncation or log reset, which returns its result as an input for the core. */
    @FunctionalInterface
    private interface Cut {
        ReplicaInput carryOut() throws IOException;
    }

    HostLog(PartitionKey key, PartitionLog log, HostPorts ports, PartitionShard shard, long producerExpiryMs) {
        this.key = key;
        this.log = log;
        this.ports = ports;
        this.shard = shard;
        this.faults = new LogFaults(key, log, shard);
        this.folds = () -> new ProducerFold(producerExpiryMs, shard.wallMs());
        this.reads = new HostReads(log, cuts, faults, shard, ports.reads(), folds);
        this.duplicates = new DuplicateCheck(log, cuts, faults, shard, ports.reads(), folds);
        this.unforcedBytes = Integer.toUnsignedLong(key.hashCode() * SPREAD) % WRITEBACK_BYTES;
    }

    HostReads reads() {
        return reads;
    }

    DuplicateCheck duplicates() {
        return duplicates;
    }

    /** Hands an input to the host from any thread, unless the log has been closed since. */
    void deliver(HostInput input) {
        faults.deliver(input);
    }

    PartitionLog port() {
        return log;
    }

    @Nullable
    ReplicaInput append(Effect.AppendBatch effect) {
        if (refusing) {
            return null;
        }
        int sizeBytes = effect.batch().remaining();
        try {
            if (waitingEpoch != NO_EPOCH) {
                appendEpochBefore(effect);
            }
            log.append(effect.batch(), effect.previousEndOffset(), effect.stamp());
            waitingEpoch = NO_EPOCH;
            wasRefused = false;
        } catch (IOException failed) {
            ReplicaInput stop = faults.failed(failed);
            return stop == null ? refused(effect.baseOffset()) : stop;
        }
        ports.metrics().appended(sizeBytes);
        reads.onAppended(effect.batch(), effect.stamp(), effect.endOffset());
        unforcedBytes += sizeBytes;
        if (unforcedBytes >= WRITEBACK_BYTES) {
            requestFlush();
        }
        return (replica, now, out) -> replica.onAppended(effect.endOffset(), now, out);
    }

    /** The batch alone would start the epoch too late if it follows a gap. If not, it may get space that the epoch does not. */
    private void appendEpochBefore(Effect.AppendBatch effect) throws IOException {
        try {
            log.appendEpoch(waitingEpoch);
            waitingEpoch = NO_EPOCH;
        } catch (DiskFullException full) {
            if (effect.baseOffset() != effect.previousEndOffset()
                    || RecordBatch.leaderEpoch(effect.batch()) != waitingEpoch) {
                throw full;
            }
        }
    }

    /** Stores a response's digests on a log thread and then delivers the rest, so no crash leaves a batch without its digest. */
    void addDigests(FetchReply reply) {
        ByteBuffer digests = ByteBuffer.allocate(reply.digests().remaining())
                .put(reply.digests().duplicate())
                .flip();
        FetchReply rest = reply.detached();
        ports.reads().execute(() -> {
            try {
                log.addDigests(digests);
                faults.deliver((host, nowMs) -> host.onFetchReply(rest, nowMs));
            } catch (IOException failed) {
                faults.tell(failed);
                faults.deliver((host, nowMs) ->
                        host.accept((replica, now, out) -> replica.onFetchFailed(rest.fetchId(), now, out), nowMs));
            }
        });
    }

    /** Whether the last append was refused. */
    boolean wasRefused() {
        return wasRefused;
    }

    /** Whether the producer state may lack a batch that is unreadable. */
    boolean mayHaveGaps() {
        LogRepair repair = LogRepair.of(log);
        return repair != null && repair.mayHaveGaps();
    }

    /**
     * Rebuilds the producer state if a repair has brought back batches that it may lack, and only then makes them readable. The core
     * must have no other input or effect outstanding.
     */
    @Nullable
    ReplicaInput admitRepaired() {
        LogRepair repair = LogRepair.of(log);
        Runnable release = repair == null ? null : repair.prepareRelease();
        isAdmissionWaiting = false;
        if (release == null) {
            return null;
        }
        try {
            ProducerStates producers = LogRecovery.producersOf(log, folds.get());
            // Reads that are under way have the old index and last stable offset.
            cuts.happened();
            release.run();
            return (replica, now, out) -> replica.transactions().onReplayed(producers);
        } catch (DamagedLogException other) {
            // The log has reported it, and each attempt to repair it leads here again.
            return null;
        } catch (IOException failed) {
            isAdmissionWaiting = true;
            return faults.failed(failed);
        }
    }

    /** Later appends would leave a gap, so they are dropped until the core has processed the refusal. */
    private ReplicaInput refused(long baseOffset) {
        refusing = true;
        wasRefused = true;
        return (replica, now, out) -> {
            refusing = false;
            replica.onAppendRefused(baseOffset, now, out);
        };
    }

    /**
     * Writes the start of an epoch, now or before its first batch. The core's history has it meanwhile, and an epoch
     * without records that a crash loses is like one in which this replica never led.
     */
    @Nullable
    ReplicaInput appendEpoch(int leaderEpoch) {
        if (log.prefersDeferredEpoch()) {
            waitingEpoch = leaderEpoch;
            return null;
        }
        waitingEpoch = NO_EPOCH;
        try {
            log.appendEpoch(leaderEpoch);
            return null;
        } catch (IOException failed) {
            // Reads continue during a shortage.
            waitingEpoch = leaderEpoch;
            return faults.failed(failed);
        }
    }

    @Nullable
    ReplicaInput truncate(Effect.TruncateLog effect) {
        return cut(() -> {
            long endOffset = log.truncateTo(truncationPoint(effect), effect.leaderEpoch());
            reads.onCut(endOffset);
            ProducerStates producers = LogRecovery.producersOf(log, folds.get());
            return truncated(log.logStartOffset(), endOffset, producers);
        });
    }

    /**
     * An unclean election can take back records that have replaced older values in this log, or markers whose outcome compaction
     * has applied. The leader has the records as they were, so the whole log is copied again.
     */
    private long truncationPoint(Effect.TruncateLog effect) throws IOException {
        long endOffset = effect.endOffset();
        boolean wasUsed =
                endOffset < log.compactingEndOffset() || AppliedMarkers.existFrom(endOffset, effect.lostMarkers(), log);
        return wasUsed ? Math.min(endOffset, log.logStartOffset()) : endOffset;
    }

    @Nullable
    ReplicaInput restart(Effect.RestartLog effect) {
        return cut(() -> {
            long offset = effect.offset();
            List<ProducerStates.Snapshot> known = effect.producers();
            log.restartAt(offset, known == null ? null : ProducerFold.of(known).save());
            reads.onRestart(offset);
            ProducerStates producers =
                    known == null ? LogRecovery.producersOf(log, folds.get()) : ProducerStates.of(known);
            return truncated(offset, offset, producers);
        });
    }

    private ReplicaInput truncated(long startOffset, long endOffset, ProducerStates producers) throws IOException {
        long lastArrivalMs = LogRecovery.lastArrivalMs(log);
        return (replica, now, out) -> {
            replica.onLastArrival(lastArrivalMs);
            replica.onTruncated(startOffset, endOffset, producers, now, out);
        };
    }

    /** Whether {@link #retryRefused} has anything to do. A deferred epoch waits for its first batch instead. */
    boolean hasRefused() {
        return isFlushWaiting
                || isAdmissionWaiting
                || waitingCut != null
                || isTrimWaiting()
                || (waitingEpoch != NO_EPOCH && !log.prefersDeferredEpoch());
    }

    /** Retries what a shortage has refused, or a waiting epoch; null if there is nothing or it still has to wait. */
    @Nullable
    ReplicaInput retryRefused() {
        if (isFlushWaiting) {
            isFlushWaiting = false;
            requestFlush();
        }
        Cut waiting = waitingCut;
        if (waiting != null) {
            return cut(waiting);
        }
        if (isTrimWaiting()) {
            return trim(waitingStart);
        }
        if (isAdmissionWaiting) {
            return admitRepaired();
        }
        return waitingEpoch == NO_EPOCH ? null : appendEpoch(waitingEpoch);
    }

    private @Nullable ReplicaInput cut(Cut cut) {
        waitingCut = null;
        waitingEpoch = NO_EPOCH;
        // The result gives the core the log's own start.
        waitingStart = 0;
        try {
            return cut.carryOut();
        } catch (DamagedLogException found) {
            faults.changeIsBarred(found);
            return null;
        } catch (IOException failed) {
            // After a shortage the core waits, and repeating the change is harmless.
            waitingCut = cut;
            return faults.failed(failed);
        } finally {
            // Count it only now: an fsync that began earlier may still report a truncated end offset.
            cuts.happened();
        }
    }

    @Nullable
    ReplicaInput trim(long logStartOffset) {
        waitingStart = 0;
        try {
            log.trimTo(logStartOffset);
            return null;
        } catch (IOException failed) {
            waitingStart = logStartOffset;
            return faults.failed(failed);
        }
    }

    /** Whether the core's log start is ahead of the persisted one. */
    boolean isTrimWaiting() {
        return waitingStart > 0;
    }

    /** Makes the log durable for an acknowledgement, through the journal if it can. */
    void commit() {
        if (isTrimWaiting()) {
            // The core would ask again at once, for the log start.
            isFlushWaiting = true;
            return;
        }
        int cutsBefore = cuts.count();
        Runnable start = ports.image().get().featureLevel() < FeatureLevel.SAFE_DEFAULTS
                ? null
                : ports.flusher()
                        .commit(
                                this,
                                endOffset ->
                                        faults.deliver((host, nowMs) -> flushed(host, endOffset, cutsBefore, nowMs)));
        if (start == null) {
            requestFlush();
        } else {
            unforcedBytes = 0;
            shard.atRoundEnd(start);
        }
    }

    void requestFlush() {
        unforcedBytes = 0;
        ports.flusher().request(this);
    }

    PartitionKey key() {
        return key;
    }

    /** Fsyncs the log and delivers the result to the shard. Runs on a flusher thread. */
    void flush() {
        int cutsBefore = cuts.count();
        try {
            long flushedEndOffset = log.flush();
            faults.deliver((host, nowMs) -> flushed(host, flushedEndOffset, cutsBefore, nowMs));
        } catch (IOException failed) {
            // Only a shortage leaves the replica running to repeat it.
            isFlushWaiting = true;
            faults.tell(failed);
        }
    }

    private void flushed(PartitionHost host, long flushedEndOffset, int cutsBefore, long nowMs) {
        if (cuts.noneSince(cutsBefore)) {
            long startOffset = log.flushedStartOffset();
            host.accept((replica, now, out) -> replica.onFlushed(startOffset, flushedEndOffset, now, out), nowMs);
        } else {
            // The fsynced records may have been truncated since.
            requestFlush();
        }
    }

    /** The trim that retention asks of a leader; null for none. */
    @Nullable
    ReplicaInput retain(RetentionPolicy policy, long wallMs, ReplicaState state) {
        if (state.role() != ReplicaState.Role.LEADER) {
            return null;
        }
        long start = log.retainedStart(policy, wallMs, state.highWatermark());
        return start > state.logStartOffset() ? (r, now, out) -> r.onTrimRequested(start, now, out) : null;
    }

    /** Compacts below {@code upperOffset} on another thread; does nothing if a pass is running. */
    void compact(CompactionPolicy policy, long wallMs, long upperOffset, Executor thread) {
        if (compacting.compareAndSet(false, true)) {
            int cutsBefore = cuts.count();
            thread.execute(() -> {
                try {
                    // After a truncation, uncommitted records may lie below the bound.
                    if (cuts.noneSince(cutsBefore)) {
                        log.compact(policy, wallMs, upperOffset);
                    }
                } catch (DamagedLogException found) {
                    faults.damaged(found);
                } catch (LogFailedException failed) {
                    faults.tell(failed);
                } catch (IOException failed) {
                    LOG.warn("Failed to compact {}: {}", key, failed.getMessage());
                } catch (RuntimeException fault) {
                    LOG.error("Failed to compact {}", key, fault);
                } finally {
                    compacting.set(false);
                }
            });
        }
    }

    /** Closes the log's files until its next use. */
    @Nullable
    ReplicaInput rest() {
        try {
            log.rest();
            return null;
        } catch (IOException failed) {
            return faults.failed(failed);
        }
    }

    /** Applies the settings, rolls a segment that is due, and closes the files of an idle log. */
    @Nullable
    ReplicaInput tend(LogConfig config) {
        try {
            log.configure(config);
            log.restWhenIdle();
            log.rollIfDue();
            return null;
        } catch (IOException failed) {
            // After a shortage, the next pass rolls.

            return faults.failed(failed);
        }
    }

    /** The log end and the epoch of the last record; epochs without records are ignored. */
    LogEndReports.LogEnd end() {
        long logEndOffset = log.logEndOffset();
        int lastEpoch = -1;
        for (EpochStart start : log.epochs()) {
            lastEpoch = start.startOffset() < logEndOffset ? start.leaderEpoch() : lastEpoch;
        }
        boolean isEmpty = log.logStartOffset() == logEndOffset;
        return new LogEndReports.LogEnd(isEmpty ? -1 : lastEpoch, logEndOffset);
    }

    long sizeBytes() {
        return log.sizeBytes();
    }

    /** The state of an offline partition, taken from its log alone. */
    ReplicaState offlineState() {
        return new ReplicaState(
                ReplicaState.Role.OFFLINE,
                -1,
                -1,
                -1,
                log.logStartOffset(),
                log.logEndOffset(),
                log.flushedEndOffset(),
                -1,
                List.of(),
                List.of(),
                List.of(),
                0,
                List.of(),
                List.of(),
                0,
                0);
    }
}
