// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.client.transfer.BatchMark;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of replaying the log of group offsets, so that a restore replays only what follows. It is derived data
 * outside the journal: a part counts only if the repository's timeline still has the batch with which it ends.
 */
public record GroupSnapshot(List<Part> parts) {
    public static final GroupSnapshot EMPTY = new GroupSnapshot(List.of());

    /**
     * The committed offsets that the records {@code [startOffset, endOffset)} of one timeline leave.
     *
     * @param lastArrivalMs the latest arrival time of those records
     * @param offsets the last record value for each key, both in Base64
     * @param earlyCommitMs the latest commit time among those records, if it is further past their last arrival than clocks may
     *     differ; null otherwise, or if the snapshot does not record it
     */
    public record Part(
            int timelineId,
            long startOffset,
            long endOffset,
            long lastArrivalMs,
            Map<String, String> offsets,
            @Nullable Long earlyCommitMs) {

        /** Whether this is the last chunk that the part covers. */
        public boolean endsWith(Chunk chunk) {
            return chunk.endOffset() == endOffset && chunk.arrival().lastMs() == lastArrivalMs;
        }

        /** Whether the part covers the whole timeline. */
        public boolean endsWith(Timeline timeline) {
            BatchMark last = timeline.resume().lastBatch();
            return last != null && timeline.endOffset() == endOffset && last.arrivalMs() == lastArrivalMs;
        }

        /** Whether the part begins where the timeline begins at all times. */
        public boolean beginsWith(Timeline timeline) {
            return canCover(timeline) && timeline.startOffset() == startOffset;
        }
    }

    /** Deleted records would make a timeline's result depend on the restored time, so such a timeline has no part. */
    public static boolean canCover(Timeline timeline) {
        return timeline.startOffset() < timeline.endOffset()
                && timeline.resume().logStartOffset() <= timeline.startOffset()
                && timeline.gaps().stream().noneMatch(gap -> gap.cause() == Gap.Cause.DELETED);
    }
}
