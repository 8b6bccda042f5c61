// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Window;
import java.util.ArrayList;
import java.util.List;

/** The gaps of one timeline, oldest first. A compaction gap stays open until the copy has passed its end. */
final class GapList {
    private static final long OPEN = Long.MAX_VALUE;

    private final List<Gap> gaps;
    private long openEndOffset;

    GapList(List<Gap> gaps) {
        this.gaps = new ArrayList<>(gaps);
        this.openEndOffset = gaps.stream()
                .filter(GapList::isOpen)
                .mapToLong(Gap::endOffset)
                .max()
                .orElse(-1);
    }

    List<Gap> toList() {
        return List.copyOf(gaps);
    }

    void addDeleted(long startOffset, long endOffset, Window affected) {
        gaps.add(new Gap(Gap.Cause.DELETED, startOffset, endOffset, affected));
    }

    void openCompacted(long startOffset, long endOffset, long fromMs) {
        if (openEndOffset < 0) {
            gaps.add(new Gap(Gap.Cause.COMPACTED, startOffset, endOffset, new Window(fromMs, OPEN)));
        } else if (endOffset > openEndOffset) {
            gaps.replaceAll(
                    gap -> isOpen(gap) ? new Gap(gap.cause(), gap.startOffset(), endOffset, gap.affected()) : gap);
        }
        openEndOffset = Math.max(openEndOffset, endOffset);
    }

    /** Everything below {@code offset} has been read, and had arrived by {@code arrivalMs}. */
    void onReached(long offset, long arrivalMs) {
        if (openEndOffset >= 0 && offset >= openEndOffset) {
            gaps.replaceAll(gap -> isOpen(gap)
                    ? new Gap(
                            gap.cause(),
                            gap.startOffset(),
                            gap.endOffset(),
                            new Window(gap.affected().firstMs(), arrivalMs - 1))
                    : gap);
            openEndOffset = -1;
        }
    }

    /** Where the run of deleted offsets begins that ends at an offset; that offset if there is none. */
    static long startOfDeleted(List<Gap> gaps, long endOffset) {
        long offset = endOffset;
        for (int i = gaps.size() - 1; i >= 0; i--) {
            if (gaps.get(i).cause() == Gap.Cause.DELETED && gaps.get(i).endOffset() == offset) {
                offset = gaps.get(i).startOffset();
            }
        }
        return offset;
    }

    static boolean isOpen(Gap gap) {
        return gap.affected().lastMs() == OPEN;
    }
}
