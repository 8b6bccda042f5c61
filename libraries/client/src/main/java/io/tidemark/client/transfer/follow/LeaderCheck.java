// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

/**
 * Establishes that a broker whose log contradicts the copy is the partition's leader. A deposed leader keeps serving its older
 * log until it learns of its successor.
 */
interface LeaderCheck {
    /** Whether to believe a response that contradicts the copy. If not, the read is repeated. */
    boolean believes(long nowMs);

    /** Forgets the evidence so far: the next response may be another broker's. */
    void reset();

    /** The copy is about to take records or a log start from a response. */
    default void onLearned(long nowMs) {}

    /** Where the check itself needs to read, without a last epoch; -1 if it does not. */
    default long offset() {
        return -1;
    }

    /** Sees every response first. */
    void onResponse(SourceResponse response);

    /**
     * A deposed leader cannot promise completeness up to a time after it was deposed, because that needs the in-sync replicas. So
     * this check reads at the end of the broker's log until it gets such a promise. Its times are the source's.
     */
    final class ByPromise implements LeaderCheck {
        /** Whoever served the copy's records and log start had been elected by this time. */
        private long learnedMs;

        private long offset = -1;
        private boolean isConfirmed;

        ByPromise(long nowMs) {
            this.learnedMs = nowMs;
        }

        @Override
        public boolean believes(long nowMs) {
            boolean believed = isConfirmed;
            isConfirmed = false;
            offset = believed ? -1 : 0;
            return believed;
        }

        @Override
        public void reset() {
            offset = -1;
            isConfirmed = false;
        }

        @Override
        public void onLearned(long nowMs) {
            learnedMs = nowMs;
        }

        @Override
        public long offset() {
            return offset;
        }

        @Override
        public void onResponse(SourceResponse response) {
            if (offset < 0) {
                return;
            }
            if (response instanceof SourceResponse.Records records) {
                SourceResponse.History history = records.history();
                isConfirmed = history != null && history.completeUntilMs() >= learnedMs;
                offset = isConfirmed ? -1 : Math.max(offset, records.endOffset());
            } else {
                offset = response instanceof SourceResponse.BelowStart below ? below.logStartOffset() : 0;
            }
        }
    }

    /** Believes an unbroken series of contradictions that outlasts a deposed leader. It needs neither promises nor a common clock. */
    final class ByPatience implements LeaderCheck {
        private final long patienceMs;
        private long doubtedSinceMs = Long.MAX_VALUE;

        ByPatience(long patienceMs) {
            this.patienceMs = patienceMs;
        }

        @Override
        public boolean believes(long nowMs) {
            doubtedSinceMs = Math.min(doubtedSinceMs, nowMs);
            return nowMs - doubtedSinceMs >= patienceMs;
        }

        @Override
        public void reset() {
            doubtedSinceMs = Long.MAX_VALUE;
        }

        @Override
        public void onResponse(SourceResponse response) {
            if (!(response instanceof SourceResponse.Diverged)) {
                reset();
            }
        }
    }
}
