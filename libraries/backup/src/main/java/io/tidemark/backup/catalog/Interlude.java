// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.List;

/**
 * What a timeline holds between two consecutive gaps of one cause. The catalog merges old gaps to keep its size bounded, and
 * the indexes keep the interludes that split them again. A time counts as restorable only if its interlude is found.
 *
 * @param startOffset the end of the earlier gap
 * @param endOffset the start of the later gap
 * @param times those between the two gaps; empty if they touch
 */
public record Interlude(int timelineId, Gap.Cause cause, long startOffset, long endOffset, Window times) {
    public static Interlude between(int timelineId, Gap earlier, Gap later) {
        return new Interlude(
                timelineId,
                earlier.cause(),
                /* startOffset= */ earlier.endOffset(),
                /* endOffset= */ later.startOffset(),
                new Window(earlier.affected().lastMs() + 1, later.affected().firstMs() - 1));
    }

    /** Decodes the result of {@link #toEntry}. */
    public static Interlude of(List<Long> entry) {
        return new Interlude(
                entry.get(0).intValue(),
                entry.get(1) == 0 ? Gap.Cause.DELETED : Gap.Cause.COMPACTED,
                entry.get(2),
                entry.get(3),
                new Window(entry.get(4), entry.get(5)));
    }

    /** The form in which an index stores it. */
    public List<Long> toEntry() {
        return List.of(
                (long) timelineId,
                cause == Gap.Cause.DELETED ? 0L : 1L,
                startOffset,
                endOffset,
                times.firstMs(),
                times.lastMs());
    }

    /** Whether it lies within a merged gap of its timeline. */
    boolean splits(Gap gap) {
        return gap.merged() != null
                && gap.cause() == cause
                && gap.startOffset() < startOffset
                && endOffset < gap.endOffset()
                && gap.affected().firstMs() <= times.lastMs() + 1
                && times.firstMs() - 1 <= gap.affected().lastMs();
    }
}
