// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segment's state up to a position. A checkpoint saves it, and recovery continues from it.
 *
 * @param baseOffset log end when the segment was created
 * @param marker the truncation it begins with, if any
 * @param createdMs wall clock of its first record
 * @param endOffset offset after the last batch covered
 * @param endPosition byte after the last record covered
 * @param recordCount records covered, batches and others
 * @param batchBytes bytes of batches covered
 * @param maxTimestampMs largest timestamp covered; -1 for none
 * @param lastAppendMs wall clock of the last record covered
 * @param epochs epochs that begin in the segment
 * @param indexEntries entries of the index that belong to the part covered
 */
public record SegmentSnapshot(
        long baseOffset,
        @Nullable TailMarker marker,
        long createdMs,
        long endOffset,
        long endPosition,
        long recordCount,
        long batchBytes,
        long maxTimestampMs,
        long lastAppendMs,
        List<EpochStart> epochs,
        int indexEntries) {}
