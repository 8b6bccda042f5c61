// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.follow.Copy;

/**
 * The offsets that a source has below the start of its copy, as when a start from older data has undone a trim. A
 * switchover would delete them on both clusters. They are not a reason to stop permanently: a new source leader can
 * briefly have records that its predecessor's retention had deleted.
 */
final class EarlierRecords {
    private long sourceStartOffset;
    private long copyStartOffset;
    private long lastCompleteMs;
    private boolean exist;

    /** The copy's log start, given the highest one that the source has reported. */
    static long copyStart(long highestOffset, ImportQueue local, CopyTask task) {
        // Up to the fork, this cluster's own retention may have moved the local start.
        return Math.max(highestOffset, local.logStartOffset() > task.fork().offset() ? local.logStartOffset() : 0);
    }

    /** Takes the log start of the latest response, and whether it lies below the copy's. */
    void onSourceStart(long offset, boolean isEarlier, Copy copy) {
        lastCompleteMs = limit(copy.completeUntilMs());
        sourceStartOffset = offset;
        copyStartOffset = copy.logStartOffset();
        exist = isEarlier;
    }

    /** A failback must know of them too, because the reversed link would delete them on the old source. */
    void record(Checkpoint checkpoint) {
        if (exist) {
            checkpoint.raiseUnverified(copyStartOffset);
        }
    }

    boolean exist() {
        return exist;
    }

    /** The source may have written the missing records at any time since the copy last lacked none. */
    long limit(long completeUntilMs) {
        return exist() ? Math.min(lastCompleteMs, completeUntilMs) : completeUntilMs;
    }

    String describe(CopyTask task) {
        return task.source() + " has offsets " + sourceStartOffset + " to " + (copyStartOffset - 1)
                + ", which the mirror lacks, as after a start from older data. New records are still copied."
                + " Resync the topic, or trim those offsets on the source";
    }
}
