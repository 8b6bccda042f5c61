// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

/**
 * Offsets in {@code [startOffset, endOffset)} that lost records before the backup read them.
 *
 * @param affected when the cluster may have held those records. A restore to any other time is exact.
 */
public record Gap(Cause cause, long startOffset, long endOffset, Window affected) {
    /** What removed the records. */
    public enum Cause {
        /** Retention or a trim. */
        DELETED,
        /** Compaction, which keeps the latest value of each key. */
        COMPACTED
    }
}
