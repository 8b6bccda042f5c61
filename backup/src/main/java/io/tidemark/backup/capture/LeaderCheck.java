// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.source.BackupSource;

/**
 * Establishes that a broker whose log contradicts the copy is the partition's leader. A deposed leader keeps serving its older
 * log until it learns of its successor. It cannot promise completeness up to a time after it was deposed, because that needs
 * the in-sync replicas. So the check reads at the end of the broker's log until it gets such a promise.
 */
final class LeaderCheck {
    /** Whoever served the copy's records and log start had been elected by this time. */
    private long learnedMs;

    private long offset = -1;
    private boolean isConfirmed;

    LeaderCheck(long nowMs) {
        this.learnedMs = nowMs;
    }

    /** The copy has taken records or a log start from a response. */
    void onLearned(long nowMs) {
        learnedMs = nowMs;
    }

    /** Ends the check, and forgets its result: the next response may be another broker's. */
    void reset() {
        offset = -1;
        isConfirmed = false;
    }

    /** Whether to believe a response that contradicts the copy. If not, the check begins, and the read is repeated after it. */
    boolean believes() {
        boolean believed = isConfirmed;
        isConfirmed = false;
        offset = believed ? -1 : 0;
        return believed;
    }

    boolean isRunning() {
        return offset >= 0;
    }

    /** Where to read, without a last epoch, while the check is running. */
    long offset() {
        return offset;
    }

    /** Takes a response at {@link #offset} that is not a failure. */
    void accept(BackupSource.Read read) {
        if (read instanceof BackupSource.Records records) {
            isConfirmed = records.completeUntilMs() >= learnedMs;
            offset = isConfirmed ? -1 : Math.max(records.logStartOffset(), Math.max(offset, records.highWatermark()));
        } else {
            offset = 0;
        }
    }
}
