// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaError;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes the outcome of a consumer's or a follower's fetch. */
public interface ReadReply extends Reply {
    /**
     * What was read.
     *
     * @param limits the fetch as it was served
     * @param slice the batches; the receiver closes it
     */
    void served(Effect.ServeFetch limits, LogSlice slice);

    /** Which markers the reader needs for the transactional batches that it gets; null for none. */
    default @Nullable MarkerRuns neededMarkers(MarkerIndex index) {
        return null;
    }

    /** Replaces {@link #served(Effect.ServeFetch, LogSlice)} if the slice may hold transactional batches or markers. */
    default void served(Effect.ServeFetch limits, LogSlice slice, Outcomes outcomes) {
        served(limits, slice);
    }

    /** Called on the shard just before the log is read, for a reply that reports its state. */
    default void beforeRead(PartitionLog log) {}

    /** Whether the reader is a follower, which needs the {@link PartitionLog#digests} of what it cannot read in full. */
    default boolean needsDigests() {
        return false;
    }

    /** Precedes {@link #served} and {@link #outOfRange} for a reader that {@link #needsDigests}, if there are any. */
    default void digests(ByteBuffer digests) {}

    /** Redirects the consumer to a nearby replica. Called only for a fetch that names nearby replicas. */
    default void redirected(Effect.RedirectRead answer) {
        throw new IllegalStateException("redirected to broker " + answer.replica() + " without having asked for it");
    }

    /**
     * The fetch offset is outside the log, or the logs diverge below the log start.
     *
     * @param producers for a follower, the producer state below the offset at which it may reset its log
     */
    default void outOfRange(Effect.AnswerOutOfRange answer, List<ProducerStates.Snapshot> producers) {
        rejected(new Rejection(
                ReplicaError.OFFSET_OUT_OF_RANGE,
                false,
                -1,
                answer.leaderEpoch(),
                answer.logStartOffset(),
                answer.logEndOffset()));
    }

    /** The reader's log diverges from the leader's; only for a fetch that has a last fetched epoch. */
    void diverging(Effect.AnswerDiverging answer);
}
