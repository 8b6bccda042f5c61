// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Outcome;

/** An incomplete batch, as {@link ProducerPartition} sees it. */
final class PendingBatch {
    private static final long NONE = -1;

    final long batchId;
    final int recordCount;
    final long deadlineMs;

    BatchIdentity identity = BatchIdentity.NONE;
    /** Counts the batches that got a sequence before this one. */
    long ordinal;
    /** The open attempt; -1 when it waits for the next. */
    long attemptId = NONE;
    /** Stream and leader epoch of the last attempt. */
    long streamId = NONE;

    int attemptLeaderEpoch = -1;
    /** Whether all earlier batches were settled when the last attempt was sent. Only then can its response prove a gap. */
    boolean isSentAsOldest;

    /** Whether an earlier attempt may have written it. */
    private boolean isDoubtful;

    /** Whether such an attempt went to a cluster that the client has left. It cannot arrive here any more. */
    private boolean isDoubtfulElsewhere;

    PendingBatch(long batchId, int recordCount, long deadlineMs) {
        this.batchId = batchId;
        this.recordCount = recordCount;
        this.deadlineMs = deadlineMs;
    }

    boolean isInFlight() {
        return attemptId != NONE;
    }

    void onSent(long sentAttemptId, ProducerRoute route, boolean sentAsOldest) {
        attemptId = sentAttemptId;
        streamId = route.streamId();
        attemptLeaderEpoch = route.leaderEpoch();
        isSentAsOldest = sentAsOldest;
    }

    /** The open attempt is known to have written nothing. */
    void onRefused() {
        attemptId = NONE;
    }

    /** The open attempt may have written the batch, and its outcome will stay unknown. */
    void onDoubt() {
        attemptId = NONE;
        isDoubtful = true;
    }

    /** The client has moved to a promoted copy of the topic, which has the batch by now if it ever will. */
    void onSuccessor() {
        isDoubtfulElsewhere |= mayBeWrittenHere();
        isDoubtful = false;
        attemptId = NONE;
    }

    /** Whether an attempt in the current cluster may have written the batch, or still may. */
    boolean mayBeWrittenHere() {
        return isInFlight() || isDoubtful;
    }

    /** The outcome to report if the batch is abandoned now. */
    Outcome outcome() {
        return mayBeWrittenHere() || isDoubtfulElsewhere ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN;
    }
}
