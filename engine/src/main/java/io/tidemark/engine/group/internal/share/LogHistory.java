// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.internal.share;

import io.tidemark.v1.ShareEpochStart;
import java.util.List;

/**
 * A leader's log at one moment.
 *
 * @param epochs where its leader epochs begin, oldest first
 */
public record LogHistory(long startOffset, long endOffset, List<ShareEpochStart> epochs) {
    /**
     * The offset up to which this log has the records that a stored state refers to. As for a follower, two logs that have the same
     * epoch at an offset are equal up to there.
     *
     * @param stored the newest epochs of the log that the state was written for; empty after a reset
     * @param storedEnd where the state ends
     */
    long commonEnd(List<ShareEpochStart> stored, long storedEnd) {
        long end = Math.min(storedEnd, endOffset);
        for (int i = stored.size() - 1; i >= 0; i--) {
            int epoch = stored.get(i).getLeaderEpoch();
            end = Math.min(end, endOf(epoch));
            if (mayHave(epoch)) {
                break;
            }
            end = Math.min(end, stored.get(i).getStartOffset());
        }
        return end;
    }

    /** Where the first later epoch begins. */
    private long endOf(int epoch) {
        return epochs.stream()
                .filter(start -> start.getLeaderEpoch() > epoch)
                .mapToLong(ShareEpochStart::getStartOffset)
                .findFirst()
                .orElse(endOffset);
    }

    /** An epoch below the first known one has left with the deleted records. */
    private boolean mayHave(int epoch) {
        return epochs.isEmpty()
                || epoch < epochs.get(0).getLeaderEpoch()
                || epochs.stream().anyMatch(start -> start.getLeaderEpoch() == epoch);
    }
}
