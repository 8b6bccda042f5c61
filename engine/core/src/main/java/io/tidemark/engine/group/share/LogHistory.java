// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import io.tidemark.v1.ShareEpochStart;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.wire.ShareStates;
import java.util.List;
import java.util.OptionalInt;

/**
 * A leader's log at one moment.
 *
 * @param epochs where its leader epochs begin, oldest first
 * @param lastUncleanEpoch the leader epoch of the partition's last unclean election; -1 for none
 * @param skipped its offset gaps
 */
public record LogHistory(
        long startOffset,
        long endOffset,
        List<ShareEpochStart> epochs,
        int lastUncleanEpoch,
        List<SkippedOffsets> skipped) {
    /**
     * The offset up to which this log has the records that a stored state refers to. As for a follower, two logs that have the same
     * epoch at an offset are equal up to there.
     *
     * @param storedEnd where the state ends
     */
    long commonEnd(ShareState state, long storedEnd) {
        long end = Math.min(storedEnd, endOffset);
        OptionalInt reset = ShareStates.resetEpoch(state);
        if (reset.isPresent()) {
            // The coordinator's metadata may have lagged, so only an unclean election makes the later epochs suspect.
            return reset.getAsInt() < lastUncleanEpoch ? Math.min(end, endOf(reset.getAsInt())) : end;
        }
        List<ShareEpochStart> stored = state.getEpochsList();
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
