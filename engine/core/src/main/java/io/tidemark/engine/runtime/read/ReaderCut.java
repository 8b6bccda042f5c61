// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What the readers of a mirror partition must stop before.
 *
 * @param gaps offsets that the source deleted before they were copied
 */
public record ReaderCut(MirrorCuts.Visibility visibility, List<MirrorGap> gaps) {
    public static final ReaderCut NONE = new ReaderCut(MirrorCuts.Visibility.ALL, List.of());

    public static ReaderCut of(ClusterImage image, PartitionKey key, BooleanSupplier isLeader) {
        MirrorCuts.Visibility visibility = MirrorCuts.followerVisibility(image, key);
        if (visibility.isCut() && isLeader.getAsBoolean()) {
            visibility = MirrorCuts.visibility(image, key);
        }
        MirrorPartitionRecord row =
                visibility.isCut() ? image.rows(MirrorLinks.PARTITIONS).get(key) : null;
        return new ReaderCut(visibility, row == null ? List.of() : row.getGapsList());
    }

    /**
     * Whether a placeholder stands for a gap whose trim still waits for the cut. A reader must not pass it, because only the log
     * start tells it that records are missing.
     */
    boolean isUntrimmedGap(long endOffset, long logStartOffset) {
        return endOffset > logStartOffset
                && gaps.stream().anyMatch(gap -> gap.getStartOffset() < endOffset && endOffset <= gap.getEndOffset());
    }
}
