// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.chaos.simulation.cluster.Machine;
import io.tidemark.chaos.simulation.cluster.SimBroker;
import io.tidemark.chaos.simulation.cluster.Stage;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The invariants between a source's transactions and their mirror. Each check returns a violation, or null. */
final class MirroredTransactions {
    private final Stage source;
    private final Stage target;
    private final PartitionKey from;
    private final PartitionKey to;
    private final CommitHistory history = new CommitHistory();

    MirroredTransactions(Stage source, PartitionKey from, Stage target, PartitionKey to) {
        this.source = source;
        this.from = from;
        this.target = target;
        this.to = to;
    }

    /** No replica holds an aborted or undecided record, or one with another commit time than its marker's. */
    @Nullable
    String checkRecords() {
        for (Machine machine : catchUp() ? target.machines() : List.<Machine>of()) {
            PartitionLog log = machine.disk().log(to);
            for (ByteBuffer batch : log == null ? List.<ByteBuffer>of() : MirroredPartition.batches(log)) {
                Long commitMs = RecordBatch.count(batch) > 0 ? commitMsOf(RecordBatch.endOffset(batch)) : null;
                long copiedMs = CommitTimes.of(batch);
                // A producer's last batch loses its commit time if the source compacts it before it is copied.
                boolean mayLackTime = copiedMs == CommitTimes.NONE
                        && source.oracle().truth(from).originals().compactedEndOffset() > RecordBatch.baseOffset(batch);
                if (RecordBatch.count(batch) > 0 && (commitMs == null || (commitMs != copiedMs && !mayLackTime))) {
                    return to + " has offset " + RecordBatch.baseOffset(batch) + " with commit time " + copiedMs
                            + ", the source with " + commitMs;
                }
            }
        }
        return null;
    }

    private @Nullable Long commitMsOf(long batchEndOffset) {
        Long commitMs = history.committed().get(batchEndOffset);
        return commitMs != null
                ? commitMs
                : history.imminentCommitMs(
                        batchEndOffset,
                        source.oracle().truth(from).originals().appended().all());
    }

    /** The latest commit time that any replica would show a reader, by its own metadata; 0 if none. */
    long shownMs() {
        PartitionImage partition = target.quorum().image().partition(to);
        long shownMs = 0;
        for (Machine machine :
                partition == null || partition.lastUncleanLeaderEpoch() >= 0 ? List.<Machine>of() : target.machines()) {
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
        if (!catchUp() || partition == null || partition.lastUncleanLeaderEpoch() >= 0) {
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
        return history.committed().tailMap(state.logEndOffset(), false).entrySet().stream()
                .filter(batch -> batch.getValue() != CommitTimes.NONE && batch.getValue() <= cutMs)
                .map(batch -> to + " ends at " + state.logEndOffset() + " and lacks offset " + (batch.getKey() - 1)
                        + ", which committed at " + batch.getValue() + ", by the cut " + cutMs)
                .findFirst()
                .orElse(null);
    }

    /** Returns false if the source may have lost records. */
    private boolean catchUp() {
        if (!source.isIntact(from) || !source.keepsTransactionState()) {
            return false;
        }
        source.oracle().truth(from).replay(history.endOffset(), history::add);
        return true;
    }
}
