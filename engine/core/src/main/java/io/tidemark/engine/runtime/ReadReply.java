// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaError;
import java.nio.ByteBuffer;
import java.util.List;

/** Takes the outcome of a consumer's or a follower's fetch. */
public interface ReadReply extends Reply {
    /** What was read. */
    void served(ServedRead read);

    /** Redirects the consumer to a nearby replica. Called only for a fetch that names nearby replicas. */
    default void redirected(Effect.RedirectRead answer) {
        throw new IllegalStateException("redirected to broker " + answer.replica() + " without having asked for it");
    }

    /**
     * The fetch offset is outside the log, or the logs diverge below the log start.
     *
     * @param producers for a follower, the producer state below the offset at which it may reset its log
     * @param digests for a follower, those of the records below that offset
     */
    default void outOfRange(
            Effect.AnswerOutOfRange answer, List<ProducerStates.Snapshot> producers, ByteBuffer digests) {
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
