// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import org.jspecify.annotations.Nullable;

/**
 * The change to one replica in one event loop iteration.
 *
 * @param before the previous state; null in the replica's first iteration
 * @param metadata the partition's current state in the metadata log
 */
record ReplicaStep(
        Stage stage,
        int broker,
        PartitionHost host,
        PartitionLog log,
        @Nullable ReplicaState before,
        ReplicaState now,
        Truth truth,
        PartitionImage metadata) {

    PartitionKey key() {
        return host.key();
    }

    boolean isLeader() {
        return now.role() == ReplicaState.Role.LEADER;
    }

    /** Whether the replica became the leader in this iteration. */
    boolean beganToLead() {
        ReplicaState earlier = before;
        return isLeader()
                && (earlier == null
                        || earlier.role() != ReplicaState.Role.LEADER
                        || earlier.leaderEpoch() != now.leaderEpoch());
    }

    /** Whether it led in an epoch that began and ended since the previous iteration. One iteration may apply several images. */
    boolean ledMeanwhile() {
        int knownEpoch = before == null ? -1 : before.leaderEpoch();
        for (long index = stage.quorum().image().index(); index >= 0; index--) {
            PartitionImage then = stage.quorum().imageAt(index).partition(key());
            if (then == null || then.leaderEpoch() <= knownEpoch) {
                return false;
            }
            if (then.leader() == broker && then.leaderEpoch() <= now.leaderEpoch()) {
                return true;
            }
        }
        return false;
    }

    /** Whether this step may belong to a log lineage that a recorded unclean election has abandoned. */
    boolean isGivenUp() {
        ReplicaState earlier = before;
        return now.leaderEpoch() < truth.lossEpoch()
                || (earlier != null && !isLeader() && earlier.leaderEpoch() < truth.lossEpoch());
    }

    /** The leader epoch of the log's last record; -1 if it has none. */
    int lastEpoch() {
        return Truth.epochBelow(log, log.logEndOffset());
    }

    /** See {@link Truth#keptEndOffset}. */
    long keptEndOffset(int leaderEpoch) {
        return truth.keptEndOffset(metadata.lastUncleanLeaderEpoch(), leaderEpoch);
    }

    /** {@link Truth#heldEndOffset} for the log's last record and the leader that the replica knows. */
    long heldEndOffset() {
        return truth.heldEndOffset(metadata.lastUncleanLeaderEpoch(), lastEpoch(), now.leaderEpoch());
    }

    /** Whether an unclean election was recorded whose loss is not accounted for yet. */
    boolean mayHaveLost() {
        return metadata.lastUncleanLeaderEpoch() > truth.lossEpoch();
    }

    @Override
    public String toString() {
        return "broker " + broker + " " + host.label() + " " + before + " -> " + now + ", metadata " + metadata
                + ", committed to " + truth.highWatermark();
    }
}
