// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The last idempotent batches that were imported without producer state: all of a mirror's below feature level 11, and later those with
 * expired tombstones. It only recognizes their retries, and refuses the producers that it had no room for.
 */
final class UntrackedBatches {
    /** As many as a copied partition may always have state for. */
    private static final int PRODUCERS_MAX = 64;

    /** Far longer than the delivery timeout of any client. */
    private static final long RETRIED_MS = 3_600_000;

    private final ProducerStates states;

    UntrackedBatches(List<Snapshot> snapshots) {
        states = ProducerStates.of(snapshots);
    }

    List<Snapshot> snapshots() {
        return states.snapshots();
    }

    void onAppend(ByteBuffer batch, long arrivalMs) {
        states.replay(batch, arrivalMs);
        states.applyLimit(ArrivalStamp.withProducerLimit(ArrivalStamp.of(Math.max(0, arrivalMs), 0), PRODUCERS_MAX));
    }

    /** Returns whether anything is left. */
    boolean expire(long wallMs) {
        states.expireArrivedBy(wallMs - RETRIED_MS);
        return states.size() > 0;
    }

    /** The result of the producer state, unless the batch repeats one of these below the log end, or may repeat a forgotten one. */
    SequenceCheck check(ByteBuffer batch, ProducerStates producers, SequenceCheck tracked, long endOffset) {
        SequenceCheck untracked = states.check(batch, 0);
        if (untracked.isDuplicate()) {
            return untracked.endOffset() <= endOffset ? untracked : tracked;
        }
        boolean isForgotten = untracked.error() == ReplicaError.INVALID_PRODUCER_ID_MAPPING;
        return isForgotten && (producers.isOfUnknown(batch) || producers.isOfIdleSince(batch, forgottenEnd(endOffset)))
                ? untracked
                : tracked;
    }

    /** Every forgotten batch lies below the last one of the oldest producer. A producer with state from there on knows better. */
    private long forgottenEnd(long endOffset) {
        return states.known()
                .findFirst()
                .map(oldest -> oldest.batches().get(oldest.batches().size() - 1).baseOffset())
                .orElse(endOffset);
    }
}
