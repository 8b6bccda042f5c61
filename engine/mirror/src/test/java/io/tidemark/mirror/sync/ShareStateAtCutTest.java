// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.ShareRecordState;
import io.tidemark.v1.ShareState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A worker commits its output and then accepts the input, so a state must not take effect before the cut has that output. */
class ShareStateAtCutTest {
    private static final ByteString TOPIC = ByteString.copyFromUtf8("0123456789abcdef");
    private static final GroupOffsetKey KEY =
            GroupOffsetKey.newBuilder().setGroupId("workers").setTopicId(TOPIC).build();
    private static final long CUT_MS = 10_000;

    private final OffsetsAtCut offsets = new OffsetsAtCut(CUT_MS);

    private static GroupOffsetValue state(long startOffset, long storedMs, long... finished) {
        ShareState.Builder state = ShareState.newBuilder().setStateId(7);
        for (long offset : finished) {
            state.addRangesBuilder()
                    .setFirstOffset(offset)
                    .setEndOffset(offset + 1)
                    .setState(ShareRecordState.SHARE_RECORD_STATE_FINISHED);
        }
        return GroupOffsetValue.newBuilder()
                .setOffset(startOffset)
                .setCommitTimestampMs(storedMs)
                .setShare(state)
                .build();
    }

    /** The start offset, and then the finished offsets above it. */
    private List<Long> inEffect() {
        List<Long> all = new ArrayList<>();
        for (SourceOffset offset : offsets.of("workers", Map.of(TOPIC, "jobs"))) {
            all.add(offset.offset());
            ShareState state = Objects.requireNonNull(offset.share());
            assertThat(state.getStateId()).isZero();
            state.getRangesList().forEach(range -> all.add(range.getFirstOffset()));
        }
        return all;
    }

    @Test
    void anAcceptAboveTheStartOffsetWaitsUntilTheCutIsPastItByTheClockError() {
        offsets.add(KEY, state(0, 1_000), false, 0);
        offsets.add(KEY, state(0, 11_000, 2), false, 0);
        offsets.add(KEY, state(3, 12_000), false, 0);

        offsets.moveTo(11_000 + CommitTimes.CLOCK_ERROR_MS - 1);
        assertThat(inEffect()).containsExactly(0L);
        offsets.moveTo(11_000 + CommitTimes.CLOCK_ERROR_MS);
        assertThat(inEffect()).containsExactly(0L, 2L);
        offsets.moveTo(13_000);
        assertThat(inEffect()).containsExactly(3L);
    }

    @Test
    void theFirstStateAndARewindDoNotWait() {
        offsets.add(KEY, state(5, 11_000), false, 0);
        assertThat(inEffect()).containsExactly(5L);

        offsets.add(KEY, state(9, 12_000), false, 0);
        offsets.add(KEY, state(1, 13_000), false, 0);
        assertThat(inEffect()).containsExactly(1L);
        offsets.moveTo(12_500);
        assertThat(inEffect()).containsExactly(1L);
    }

    @Test
    void aStateThatCompactionLeftIsNotTakenForTheFirst() {
        offsets.add(KEY, state(5, 11_000), true, 0);

        assertThat(inEffect()).isEmpty();
        assertThat(offsets.canMoveTo(10_500)).isFalse();
    }

    @Test
    void aStalledCutKeepsFewStatesAndNeverRunsAhead() {
        offsets.add(KEY, state(0, 1_000), false, 0);
        for (int i = 1; i <= 1_000; i++) {
            offsets.add(KEY, state(i, CUT_MS + i), false, 0);
        }

        Set<Long> seen = new HashSet<>();
        for (int i = 1; i <= 1_000; i++) {
            offsets.moveTo(CUT_MS + i + CommitTimes.CLOCK_ERROR_MS);
            assertThat(inEffect().get(0)).isLessThanOrEqualTo(i);
            seen.add(inEffect().get(0));
        }
        assertThat(seen).contains(1_000L).hasSizeLessThan(10);
    }
}
