// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

/**
 * Index entry for consecutive batches of one timeline, covering {@code [startOffset, endOffset)}.
 *
 * @param arrival the batches' arrival times
 * @param maxRecordTimeMs the highest record timestamp, or -1
 * @param plainBytes size before compression
 * @param sha256 of the plain bytes, in hexadecimal
 * @param position where its stored bytes begin in the pack
 */
public record Chunk(
        int timelineId,
        long startOffset,
        long endOffset,
        long records,
        Window arrival,
        long maxRecordTimeMs,
        int plainBytes,
        String sha256,
        int position,
        int storedBytes) {
    /** The same chunk at another position. */
    public Chunk at(int newPosition) {
        return new Chunk(
                timelineId,
                startOffset,
                endOffset,
                records,
                arrival,
                maxRecordTimeMs,
                plainBytes,
                sha256,
                newPosition,
                storedBytes);
    }
}
