// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.HistoryPosition;
import org.jspecify.annotations.Nullable;

/** How a backup and a mirror request a source partition, and what the response means. */
public final class TransferReads {
    /** What the source says about the position. */
    public enum Outcome {
        RECORDS,
        BELOW_START,
        /** The log lacks the position's epoch, or ends below its offset. */
        DIVERGED,
        FAILED
    }

    private TransferReads() {}

    /** A read at an offset. {@code lastEpoch} is that of the batch before it, or negative. */
    public static FetchPartition.Builder at(long offset, int lastEpoch, @Nullable HistoryPosition copiedAt) {
        FetchPartition.Builder wanted = FetchPartition.newBuilder().setFetchOffset(offset);
        if (copiedAt != null) {
            wanted.setCopiedAt(copiedAt);
        }
        return lastEpoch < 0 ? wanted : wanted.setLastFetchedEpoch(lastEpoch);
    }

    public static Outcome outcome(long offset, FetchedPartition response) {
        return switch (response.getError()) {
            case ERROR_CODE_UNSPECIFIED -> response.hasDivergingEpoch() ? Outcome.DIVERGED : Outcome.RECORDS;
            case ERROR_CODE_OFFSET_OUT_OF_RANGE ->
                offset < response.getLogStartOffset() ? Outcome.BELOW_START : Outcome.DIVERGED;
            default -> Outcome.FAILED;
        };
    }

    /** The high watermark, or the log end if the offset was out of range; -1 if the response has neither. */
    public static long endOffset(FetchedPartition response) {
        return response.hasLogEndOffset() ? response.getLogEndOffset() : response.getHighWatermark();
    }

    /** A broker without transactions sends only the high watermark. */
    public static long lastStableOffset(FetchedPartition response) {
        return response.hasLastStableOffset() ? response.getLastStableOffset() : response.getHighWatermark();
    }
}
