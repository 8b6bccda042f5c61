// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Every marker carries a decision that its coordinator has committed, and no transaction is decided twice. */
record TransactionsEndOnce(TransactionModel model) implements Invariant {
    static final String NAME = "a transaction has one committed outcome and commit time";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState before = step.before();
        boolean appended = before != null && step.isLeader() && step.now().logEndOffset() > before.logEndOffset();
        // A deposed leader may take a transaction that has ended for an orphan. It cannot commit that marker.
        boolean isDeposed = step.now().leaderEpoch() < step.metadata().leaderEpoch();
        if (before == null
                || !appended
                || isDeposed
                || !model.holdsTransactions(step.key())
                || !model.decisions().catchUp()) {
            return null;
        }
        String[] fault = {null};
        try {
            step.log().scan(before.logEndOffset(), batch -> {
                say(step, batch);
                TransactionMarker marker = RecordBatch.isControl(batch) ? TransactionMarker.of(batch) : null;
                if (marker != null
                        && !mayEndOrphan(step, marker, RecordBatch.baseOffset(batch))
                        && !marker.equals(model.decisions().decisionOf(marker))) {
                    fault[0] = step.host().label() + " has " + marker + " at offset " + RecordBatch.baseOffset(batch)
                            + ", but the committed decision is "
                            + model.decisions().decisionOf(marker);
                }
            });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return fault[0];
    }

    /** A partition that has lost a marker aborts the orphan on its own, but only a coordinator commits. */
    private static boolean mayEndOrphan(ReplicaStep step, TransactionMarker marker, long offset) {
        return !marker.isCommit()
                && TransactionModel.mayHaveOrphan(step, TransactionModel.lineageOf(step), offset, marker.producerId());
    }

    private static void say(ReplicaStep step, ByteBuffer batch) {
        World world = step.stage().world();
        if (world.isVerbose() && RecordBatch.isTransactional(batch)) {
            world.say("broker " + step.broker() + " appends to " + TransactionJournal.nameOf(step.key()) + " at "
                    + RecordBatch.baseOffset(batch) + " for "
                    + RecordBatch.producerId(batch) + "." + RecordBatch.producerEpoch(batch) + ": "
                    + (RecordBatch.isControl(batch)
                            ? TransactionMarker.of(batch)
                            : "sequence " + RecordBatch.baseSequence(batch)));
        }
    }
}
