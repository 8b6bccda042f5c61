// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

/**
 * The result of a compaction pass.
 *
 * @param cleanedEndOffset below it no key has two records, except for uncommitted ones
 * @param bytesBefore bytes of batches that were scanned; 0 if the pass was skipped
 * @param bytesAfter their bytes after the pass
 */
public record CompactionReport(long cleanedEndOffset, long bytesBefore, long bytesAfter) {
    /** Nothing was done. */
    public static CompactionReport nothing(long cleanedEndOffset) {
        return new CompactionReport(cleanedEndOffset, 0, 0);
    }
}
