// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;

/**
 * The last idempotent batches that a mirror has copied without producer state: all of them below feature level 11, and later those
 * with expired tombstones. It only recognizes their retries. Nothing stores it, so it is no part of the replicated state.
 */
final class UntrackedBatches {
    /** As many as a copied partition may always have state for. */
    private static final int PRODUCERS_MAX = 64;

    /** Far longer than the delivery timeout of any client. */
    private static final long RETRIED_MS = 3_600_000;

    private ProducerStates states = new ProducerStates();
    private boolean isMirror;

    /** A restore's batches are untracked too, but their producer ids may be those of another cluster's producers. */
    void onAccess(WriteAccess access) {
        isMirror = access.owner().startsWith("mirror:");
    }

    void onAppend(ByteBuffer batch, long arrivalMs) {
        if (isMirror && ProducerStates.isSequenced(batch)) {
            states.replay(batch, arrivalMs);
            states.applyLimit(
                    ArrivalStamp.withProducerLimit(ArrivalStamp.of(Math.max(0, arrivalMs), 0), PRODUCERS_MAX));
            states.dropForgotten();
        }
    }

    void clear() {
        states = new ProducerStates();
    }

    /** The result of the producer state, unless the batch repeats one of these below the log end. */
    SequenceCheck check(ByteBuffer batch, SequenceCheck tracked, long endOffset, long wallMs) {
        if (tracked.isDuplicate() || states.size() == 0) {
            return tracked;
        }
        states.expireArrivedBy(wallMs - RETRIED_MS);
        SequenceCheck untracked = states.check(batch);
        return untracked.isDuplicate() && untracked.endOffset() <= endOffset ? untracked : tracked;
    }
}
