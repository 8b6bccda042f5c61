// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyState;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.OriginalBatches;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.v1.MirrorCutRange;
import io.tidemark.v1.MirrorPartitionRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The invariants between a source partition and its mirror. Each check returns a violation, or null. */
public final class MirroredPartition {
    private final Stage source;
    private final Stage target;
    private final PartitionKey from;
    private final PartitionKey to;

    /** The source's committed end by wall clock time. */
    private final TreeMap<Long, Long> committedAt = new TreeMap<>();

    private final MirroredTransactions transactions;
    private long sourceStartOffset;

    public MirroredPartition(Stage source, PartitionKey from, Stage target, PartitionKey to) {
        this.source = source;
        this.from = from;
        this.target = target;
        this.to = to;
        this.transactions = new MirroredTransactions(source, from, target, to);
    }

    /** Samples both clusters. */
    public void observe() {
        transactions.observe();
        long committed = sourceEndOffset();
        if (committedAt.isEmpty() || committedAt.lastEntry().getValue() != committed) {
            committedAt.put(source.machines().get(0).clock().wallMs(), committed);
        }
        for (Machine machine : source.machines()) {
            PartitionLog log = machine.disk().log(from);
            sourceStartOffset = Math.max(sourceStartOffset, log == null ? 0 : log.logStartOffset());
        }
    }

    public long sourceEndOffset() {
        return source.oracle().truth(from).highWatermark();
    }

    /**
     * Every replica, its uncommitted tail included, is a prefix of the source's committed log. After the source has lost
     * records, a replica may continue with those, but never returns to the new history.
     */
    public @Nullable String checkPrefix() {
        if (source.config().transactions()) {
            // A copy has other checksums, and placeholders for aborted records.
            return transactions.checkRecords();
        }
        for (Machine machine : target.machines()) {
            PartitionLog log = machine.disk().log(to);
            String fault = log == null || source.quorum().image().partition(from) == null ? null : checkPrefix(log);
            if (fault != null) {
                return to + " on broker " + machine.node() + ": " + fault;
            }
        }
        return null;
    }

    private @Nullable String checkPrefix(PartitionLog log) {
        if (log.logStartOffset() > sourceStartOffset) {
            return "starts at " + log.logStartOffset() + ", the source at " + sourceStartOffset;
        }
        Truth truth = source.oracle().truth(from);
        long cleanedEnd = Math.max(
                truth.originals().compactedEndOffset(),
                target.oracle().truth(to).originals().compactedEndOffset());
        long lostAt = -1;
        for (ByteBuffer batch : batches(log)) {
            long base = RecordBatch.baseOffset(batch);
            long end = RecordBatch.endOffset(batch);
            if (OriginalBatches.isRewritten(batch)) {
                if (end > Math.max(cleanedEnd, sourceStartOffset)) {
                    return "lacks records from " + base + " that were neither compacted nor deleted";
                }
            } else if (!truth.holds(base, end, RecordBatch.crc(batch))) {
                if (end <= source.keptEndOffset(from, -1)) {
                    return "the source never committed the batch at " + base;
                }
                lostAt = base;
            } else if (lostAt >= sourceStartOffset) {
                return "has the source's new history at " + base + " after its old one at " + lostAt;
            }
        }
        return null;
    }

    /** The latest commit time that a reader of the mirror could see; 0 if none. */
    public long shownMs() {
        return transactions.shownMs();
    }

    /** The times that the cut must skip for this partition. */
    public MirrorCutRange tornCuts() {
        return target.quorum()
                .image()
                .rows(MirrorLinks.PARTITIONS)
                .getOrDefault(to, MirrorPartitionRecord.getDefaultInstance())
                .getTornCuts();
    }

    /** A cut holds whole transactions. */
    public @Nullable String checkCut(long cutMs) {
        return transactions.checkCut(cutMs);
    }

    /** The recovery point is an upper bound, and a stop has a cause. */
    public @Nullable String checkStatus(CopyStatus status) {
        Map.Entry<Long, Long> then = committedAt.floorEntry(status.completeUntilMs());
        boolean compacted = source.oracle().truth(from).originals().compactedEndOffset() > 0;
        if (then != null && Math.min(then.getValue(), source.keptEndOffset(from, -1)) > status.committedOffset()) {
            return status + ", but by then the source had committed " + then.getValue();
        } else if (mayHaveLost(source, from)) {
            return null;
        }
        boolean baseless = status.state() == CopyState.SOURCE_TRUNCATED
                || (status.state() == CopyState.TOMBSTONES_EXPIRED && !compacted);
        return baseless ? status + " without a cause" : null;
    }

    /** Whichever replica leads, it has the records below a mirrored group offset, except those that an unclean election lost. */
    public @Nullable String checkGroup(long offset) {
        PartitionImage partition = target.quorum().image().partition(to);
        SimBroker leader = partition == null || !partition.hasLeader()
                ? null
                : target.machines().get(partition.leader()).broker();
        ReplicaState state = leader == null ? null : leader.stateOf(to);
        return state != null
                        && state.role() == ReplicaState.Role.LEADER
                        && Objects.requireNonNull(partition).leaderEpoch() == state.leaderEpoch()
                        && Math.max(state.logEndOffset(), transactions.abandonedEndOffset()) < offset
                ? "offset " + offset + " is beyond " + state
                : null;
    }

    /** Without faults, a mirror that has not stopped has the source's range and the same value for each key. */
    public @Nullable String checkCaughtUp(@Nullable CopyStatus status) {
        PartitionLog original = leaderLog(source, from);
        PartitionLog copy = leaderLog(target, to);
        if (original == null) {
            return null;
        } else if (status == null || copy == null) {
            return to + " has no copier";
        } else if (status.state() == CopyState.SOURCE_TRUNCATED || status.state() == CopyState.TOMBSTONES_EXPIRED) {
            return null;
        }
        long recoveryPointMs =
                status.recoveryPointMs(target.machines().get(0).clock().wallMs());
        // A failover or a power failure can move the source's log start back.
        boolean startsEarlier = original.logStartOffset() < copy.logStartOffset();
        // A mirror that lacks those records must not claim to be complete.
        boolean isCurrent = recoveryPointMs >= 0 && recoveryPointMs <= 1_000;
        if (status.state() != (startsEarlier ? CopyState.SOURCE_STARTS_EARLIER : CopyState.COPYING)
                || isCurrent == startsEarlier
                || status.lagRecords() != 0
                || status.committedOffset() != original.logEndOffset()
                || copy.logStartOffset() < original.logStartOffset()) {
            return status + " from " + copy.logStartOffset() + ", the source has " + original.logStartOffset() + " to "
                    + original.logEndOffset();
        } else if (tornCuts().getBeforeMs() == Long.MAX_VALUE) {
            return to + " still rules out every cut after " + tornCuts().getAfterMs();
        }
        target.world().reached("mirror compared with its source");
        long fromOffset = Math.max(copy.logStartOffset(), source.voidCompactionEndOffset(from));
        boolean same = source.config().transactions() || table(copy, fromOffset).equals(table(original, fromOffset));
        return same ? null : to + " has other values than its source";
    }

    /** The offset of each key's live value. A record without a key is its own entry. */
    private static Map<Object, Long> table(PartitionLog log, long startOffset) {
        Map<Object, Long> table = new HashMap<>();
        for (ByteBuffer batch : batches(log)) {
            for (RecordView record : BatchRecords.of(batch)) {
                if (record.offset() >= startOffset) {
                    table.compute(
                            Objects.<Object>requireNonNullElse(record.key(), record.offset()),
                            (key, old) -> record.value() == null ? null : record.offset());
                }
            }
        }
        return table;
    }

    private static boolean mayHaveLost(Stage stage, PartitionKey key) {
        PartitionImage partition = stage.quorum().image().partition(key);
        return partition == null || partition.lastUncleanLeaderEpoch() >= 0;
    }

    private static @Nullable PartitionLog leaderLog(Stage stage, PartitionKey key) {
        PartitionImage partition = stage.quorum().image().partition(key);
        return partition == null || !partition.hasLeader()
                ? null
                : stage.machines().get(partition.leader()).disk().log(key);
    }

    static List<ByteBuffer> batches(PartitionLog log) {
        List<ByteBuffer> batches = new ArrayList<>();
        try {
            log.scan(log.logStartOffset(), batch -> batches.add(batch.duplicate()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return batches;
    }
}
