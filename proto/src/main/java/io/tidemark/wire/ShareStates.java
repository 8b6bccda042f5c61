// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_FINISHED;

import io.tidemark.v1.LagReading;
import io.tidemark.v1.ShareEpochStart;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareRecordState;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.SkippedOffsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/** Functions on a {@link ShareState}. Its start offset is the committed offset that it belongs to. */
public final class ShareStates {
    /** A state's ranges lie within so many offsets from its start offset. */
    public static final int WINDOW_MAX = 10_000;

    /** The highest delivery count that a state can hold. */
    public static final int DELIVERY_COUNT_MAX = Byte.MAX_VALUE;

    /** The state after a reset: nothing above the start offset has been delivered. */
    public static final ShareState EMPTY = ShareState.getDefaultInstance();

    /** The start offset of an epoch that the coordinator has recorded, which does not know the log. */
    private static final long UNKNOWN_START = -1;

    private ShareStates() {}

    /** A state that was created or replaced while its partition had this leader epoch. A leader's first write replaces the mark. */
    public static ShareState resetIn(int leaderEpoch, ShareState state) {
        return state.toBuilder()
                .clearEpochs()
                .addEpochs(
                        ShareEpochStart.newBuilder().setLeaderEpoch(leaderEpoch).setStartOffset(UNKNOWN_START))
                .build();
    }

    /** The leader epoch from {@link #resetIn}. */
    public static OptionalInt resetEpoch(ShareState state) {
        return state.getEpochsCount() == 1 && state.getEpochs(0).getStartOffset() == UNKNOWN_START
                ? OptionalInt.of(state.getEpochs(0).getLeaderEpoch())
                : OptionalInt.empty();
    }

    /** Only the ranges. The other fields mean nothing in another cluster, and must not survive a replacement of the state. */
    public static ShareState portable(ShareState state) {
        return ShareState.newBuilder().addAllRanges(state.getRangesList()).build();
    }

    /**
     * The {@link #portable} state without what it says about {@code endOffset} and later offsets. The caller lowers the start offset
     * to the same end.
     */
    public static ShareState clip(ShareState state, long endOffset) {
        ShareState.Builder clipped = ShareState.newBuilder();
        for (ShareRange range : state.getRangesList()) {
            if (range.getFirstOffset() < endOffset) {
                clipped.addRanges(range.toBuilder().setEndOffset(Math.min(range.getEndOffset(), endOffset)));
            }
        }
        return clipped.build();
    }

    /** The offset after the last one that the state says anything about. */
    public static long endOffset(long startOffset, ShareState state) {
        return state.getRangesCount() == 0
                ? startOffset
                : state.getRanges(state.getRangesCount() - 1).getEndOffset();
    }

    /** The number of offsets from the start offset to the log end that are not finished (KIP-1226), skipped by a gap or retracted. */
    public static long lag(
            long startOffset,
            ShareState state,
            List<SkippedOffsets> skipped,
            RetractedOffsets retracted,
            long logEndOffset) {
        LongBinaryOperator deliverable = (from, to) -> {
            long hidden = retracted.count(from, to);
            // A span can reach across a gap, whose offsets must not be subtracted twice.
            for (SkippedOffsets gap : skipped) {
                hidden -= retracted.count(Math.max(from, gap.getStartOffset()), Math.min(to, gap.getEndOffset()));
            }
            return Math.max(0, offsets(from, to, skipped) - hidden);
        };
        long lag = deliverable.applyAsLong(startOffset, logEndOffset);
        for (ShareRange range : state.getRangesList()) {
            if (range.getState() == SHARE_RECORD_STATE_FINISHED) {
                lag -= deliverable.applyAsLong(
                        Math.max(startOffset, range.getFirstOffset()), Math.min(range.getEndOffset(), logEndOffset));
            }
        }
        return lag;
    }

    /** The same, with a leader's count from the state's {@link #endOffset} in place of the offsets that it covers. */
    public static long lag(
            long startOffset,
            ShareState state,
            List<SkippedOffsets> skipped,
            RetractedOffsets retracted,
            long logEndOffset,
            LagReading count) {
        long from = Math.max(startOffset, endOffset(startOffset, state));
        long lag = lag(startOffset, state, skipped, retracted, logEndOffset);
        long covered = lag(from, EMPTY, skipped, retracted, Math.min(count.getCountedEndOffset(), logEndOffset));
        // The count is later than the log's range, so it can include newer records.
        return lag - covered + Math.min(covered, count.getRecords());
    }

    /** The number of offsets from one up to another that no gap skips. */
    public static long offsets(long from, long to, List<SkippedOffsets> skipped) {
        return Math.max(0, to - from) - OffsetGaps.count(skipped, from, to);
    }

    /** Why a state cannot be stored with this start offset, which is not negative; null if it can. */
    public static @Nullable String problem(long startOffset, ShareState state) {
        long previousEnd = startOffset;
        for (ShareRange range : state.getRangesList()) {
            if (range.getFirstOffset() < previousEnd || range.getEndOffset() <= range.getFirstOffset()) {
                return "the share state's ranges must not be empty, overlap, be out of order or begin below the offset";
            }
            if (range.getEndOffset() - startOffset > WINDOW_MAX) {
                return "the share state's ranges must end within " + WINDOW_MAX + " offsets of the offset";
            }
            if (range.getState() == ShareRecordState.UNRECOGNIZED) {
                return "the share state has a range in an unknown state; upgrade this cluster";
            }
            if (range.getDeliveryCount() < 0 || range.getDeliveryCount() > DELIVERY_COUNT_MAX) {
                return "the share state's delivery counts must be 0 to " + DELIVERY_COUNT_MAX;
            }
            previousEnd = range.getEndOffset();
        }
        return null;
    }
}
