// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import io.tidemark.v1.ShareEpochStart;
import java.util.ArrayList;
import java.util.List;

/** The leader epochs of the records that a share group reads, from which {@link LogHistory#commonEnd} later finds a truncation. */
final class Lineage {
    /** With more epochs than this in one truncated tail, records from before the oldest one may be skipped. */
    private static final int STORED_MAX = 5;

    private final List<ShareEpochStart> epochs;

    Lineage(List<ShareEpochStart> epochs) {
        this.epochs = new ArrayList<>(epochs);
    }

    /** A mirror's log can gain epochs with the batches that it imports. */
    void onBatch(int leaderEpoch, long baseOffset) {
        if (leaderEpoch > (epochs.isEmpty() ? -1 : epochs.get(epochs.size() - 1).getLeaderEpoch())) {
            epochs.removeIf(start -> start.getStartOffset() >= baseOffset);
            epochs.add(ShareEpochStart.newBuilder()
                    .setLeaderEpoch(leaderEpoch)
                    .setStartOffset(baseOffset)
                    .build());
        }
    }

    /**
     * The newest epochs that begin below the offset. Older ones are forgotten. If the log has deleted all of them, its first epoch
     * stands in, so that a stale replica's later epoch still shows as a truncation.
     */
    List<ShareEpochStart> below(long endOffset) {
        int count = (int) epochs.stream()
                .filter(start -> start.getStartOffset() < endOffset)
                .count();
        if (count == 0 && endOffset > 0 && !epochs.isEmpty()) {
            return List.of(epochs.get(0));
        }
        epochs.subList(0, Math.max(0, count - STORED_MAX)).clear();
        return List.copyOf(epochs.subList(0, Math.min(count, STORED_MAX)));
    }
}
