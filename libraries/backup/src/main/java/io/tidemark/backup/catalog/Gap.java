// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Offsets in {@code [startOffset, endOffset)} whose records the backup lacks.
 *
 * @param affected when the cluster may have held those records. A restore to any other time is exact.
 * @param lost true if the backup had read the records and the repository lost them; otherwise null
 * @param merged true if it stands for several gaps, between which the indexes record restorable times; otherwise null
 */
public record Gap(
        Cause cause,
        long startOffset,
        long endOffset,
        Window affected,
        @Nullable Boolean lost,
        @Nullable Boolean merged) {
    /** A single gap. */
    public Gap(Cause cause, long startOffset, long endOffset, Window affected, @Nullable Boolean lost) {
        this(cause, startOffset, endOffset, affected, lost, null);
    }

    /** Records that the backup never read. */
    public Gap(Cause cause, long startOffset, long endOffset, Window affected) {
        this(cause, startOffset, endOffset, affected, null);
    }

    /** Completes "The offsets were ...". */
    public String fate() {
        return lost != null
                ? "lost from the repository"
                : (merged == null ? "" : "partly ") + cause.name().toLowerCase(Locale.ROOT)
                        + " before the backup read them";
    }

    /** What removed the records. */
    public enum Cause {
        /** Retention or a trim. */
        DELETED,
        /** Compaction, which keeps the latest value of each key. */
        COMPACTED
    }
}
