// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.AppendedBatches;
import io.tidemark.simulator.simulation.cluster.Lineage;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The invariants between a source's transactions and their mirror. Each check returns a violation, or null. */
final class MirroredTransactions {
    private final Stage source;
    private final Stage target;
    private final PartitionKey from;
    private final PartitionKey to;
    /** The source's transactions that no unclean election has touched. */
    private CommitHistory history = new CommitHistory();
    /** After such an election, those of each of its lineages, by leader epoch. */
    private final Map<Integer, CommitHistory> histories = new TreeMap<>();
    /** The highest end that a replica of the mirror has had, by the leader epoch of its last record. */
    private final TreeMap<Integer, Long> copiedEnds = new TreeMap<>();

    MirroredTransactions(Stage source, PartitionKey from, Stage target, PartitionKey to) {
        this.source = source;
        this.from = from;
        this.target = target;
        this.to = to;
    }

    /** Samples the mirror. */
    void observe() {
        for (Machine machine : target.machines()) {
            PartitionLog log = machine.disk().log(to);
            if (log != null) {
                copiedEnds.merge(Truth.epochBelow(log, log.logEndOffset()), log.logEndOffset(), Math::max);
            }
        }
    }

    /** The offset up to which the mirror's leader may lack what an earlier one had, because it won an unclean election. */
    long abandonedEndOffset() {
        PartitionImage partition = target.quorum().image().partition(to);
        return partition == null
                ? Long.MAX_VALUE
                : copiedEnds.headMap(partition.lastUncleanLeaderEpoch()).values().stream()
                        .reduce(0L, Math::max);
    }

    /** No replica holds a record that no lineage of the source has committed, or one with another commit time than its marker's. */
    @Nullable
    String checkRecords() {
        for (Machine machine : catchUp() && followLineages() ? target.machines() : List.<Machine>of()) {
            PartitionLog log = machine.disk().log(to);
            for (ByteBuffer batch : log == null ? List.<ByteBuffer>of() : MirroredPartition.batches(log)) {
                long copiedMs = CommitTimes.of(batch);
                // A producer's last batch loses its commit time if the source compacts it before it is copied.
                boolean mayLackTime = copiedMs == CommitTimes.NONE
                        && source.oracle().truth(from).originals().compactedEndOffset() > RecordBatch.baseOffset(batch);
                long endOffset = RecordBatch.endOffset(batch);
                if (RecordBatch.count(batch) > 0
                        && commitTimes(endOffset).noneMatch(commitMs -> commitMs == copiedMs || mayLackTime)) {
                    return to + " has offset " + RecordBatch.baseOffset(batch) + " with commit time " + copiedMs
                            + ", the source with " + commitTimes(endOffset).toList();
                }
            }
        }
        return null;
    }

    private Stream<Long> commitTimes(long batchEndOffset) {
        Long commitMs = history.committed().get(batchEndOffset);
        if (commitMs != null) {
            return Stream.of(commitMs);
        } else if (source.isIntact(from)) {
            return Stream.ofNullable(history.imminentCommitMs(
                    batchEndOffset,
                    source.oracle().truth(from).originals().appended().all()));
        }
        return histories.values().stream()
                .flatMap(each -> Stream.ofNullable(each.committed().get(batchEndOffset)));
    }

    /** Returns false if the source has elected uncleanly, and one of its lineages is unknown. */
    private boolean followLineages() {
        AppendedBatches appended = source.oracle().truth(from).originals().appended();
        for (int leaderEpoch : source.isIntact(from) ? List.<Integer>of() : appended.leaderEpochs()) {
            Lineage lineage = appended.lineage(leaderEpoch);
            if (lineage == null) {
                return false;
            }
            CommitHistory own = histories.computeIfAbsent(leaderEpoch, unused -> new CommitHistory());
            lineage.replay(own.endOffset(), Long.MAX_VALUE, own::add);
            target.world().reached("mirror compared with the lineages of its source");
        }
        return true;
    }

    /** The latest commit time that any replica would show a reader, by its own metadata; 0 if none. */
    long shownMs() {
        long shownMs = 0;
        for (Machine machine : target.machines()) {
            SimBroker broker = machine.broker();
            ReplicaState state = broker == null ? null : broker.stateOf(to);
            PartitionLog log = machine.disk().log(to);
            if (broker == null || state == null || log == null || broker.image().partition(to) == null) {
                continue;
            }
            MirrorCuts.Visibility visibility = state.role() == ReplicaState.Role.LEADER
                    ? MirrorCuts.visibility(broker.image(), to)
                    : MirrorCuts.followerVisibility(broker.image(), to);
            for (ByteBuffer batch : MirroredPartition.batches(log)) {
                long end = RecordBatch.endOffset(batch);
                if (end <= state.highWatermark() && !visibility.withholds(end, CommitTimes.of(batch))) {
                    shownMs = Math.max(shownMs, CommitTimes.of(batch));
                }
            }
        }
        return shownMs;
    }

    /** The mirror has committed every batch of the transactions up to a cut. */
    @Nullable
    String checkCut(long cutMs) {
        PartitionImage partition = target.quorum().image().partition(to);
        if (!catchUp() || partition == null) {
            return null;
        }
        SimBroker leader = partition.hasLeader()
                ? target.machines().get(partition.leader()).broker()
                : null;
        ReplicaState state = leader == null ? null : leader.stateOf(to);
        if (state == null
                || state.role() != ReplicaState.Role.LEADER
                || state.leaderEpoch() != partition.leaderEpoch()) {
            return null;
        }
        if (history.committed().headMap(state.logEndOffset(), true).values().stream()
                .anyMatch(commitMs -> commitMs > 0 && commitMs <= cutMs)) {
            target.world().reached("mirror cut holds a transaction");
        }
        return history
                .committed()
                .tailMap(Math.max(state.logEndOffset(), abandonedEndOffset()), false)
                .entrySet()
                .stream()
                .filter(batch -> batch.getValue() != CommitTimes.NONE && batch.getValue() <= cutMs)
                .map(batch -> to + " ends at " + state.logEndOffset() + " and lacks offset " + (batch.getKey() - 1)
                        + ", which committed at " + batch.getValue() + ", by the cut " + cutMs)
                .findFirst()
                .orElse(null);
    }

    /** Returns false if nothing is promised of the source's transactions. */
    private boolean catchUp() {
        if (source.quorum().image().partition(from) == null || !source.keepsTransactionState()) {
            return false;
        }
        long keptOffset = source.keptEndOffset(from, -1);
        if (history.endOffset() > keptOffset) {
            history = new CommitHistory();
        }
        source.oracle().truth(from).replay(history.endOffset(), keptOffset, history::add);
        return true;
    }
}
