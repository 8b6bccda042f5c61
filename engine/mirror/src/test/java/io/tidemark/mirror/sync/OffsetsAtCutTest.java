// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OffsetsAtCutTest {
    private static final ByteString TOPIC = ByteString.copyFromUtf8("0123456789abcdef");
    private static final GroupOffsetKey KEY =
            GroupOffsetKey.newBuilder().setGroupId("g").setTopicId(TOPIC).build();

    private final OffsetsAtCut offsets = new OffsetsAtCut(100);

    @Test
    void anOffsetOfATransactionWaitsForTheCut() {
        offsets.add(KEY, value(1, 100), false, 0);
        offsets.add(KEY, value(2, 110), false, 0);
        offsets.add(KEY, value(3, 120), false, 0);
        assertThat(positions()).containsExactly(1L);
        assertThat(offsets.dueBy(109)).isEmpty();
        assertThat(offsets.dueBy(119)).isEqualTo(Map.of(KEY, value(2, 110)));

        offsets.moveTo(119);
        assertThat(positions()).containsExactly(2L);
        offsets.moveTo(120);
        assertThat(positions()).containsExactly(3L);
    }

    @Test
    void aPlainCommitDoesNotPassTheInputOfATransactionThatWaits() {
        offsets.add(KEY, value(1, 0), false, 0);
        offsets.add(KEY, value(2, 110), false, 0);
        offsets.add(KEY, value(3, 120), false, 0);
        offsets.add(KEY, value(4, 0), false, 0);
        assertThat(positions()).containsExactly(1L);

        offsets.moveTo(119);
        assertThat(positions()).containsExactly(2L);
        offsets.moveTo(120);
        assertThat(positions()).containsExactly(4L);
        offsets.add(KEY, value(5, 0), false, 0);
        assertThat(positions()).containsExactly(5L);
    }

    @Test
    void aPlainCommitThatOvertookAMarkerWaitsForItsOwnTimeUnlessItRewinds() {
        offsets.add(KEY, value(2, 0), false, 100);
        offsets.add(KEY, value(3, 110), false, 0);
        offsets.add(KEY, value(5, 0), false, 120);
        offsets.moveTo(119);
        assertThat(positions()).containsExactly(3L);
        offsets.moveTo(120);
        assertThat(positions()).containsExactly(5L);

        offsets.add(KEY, value(1, 0), false, 130);
        assertThat(positions()).containsExactly(1L);
    }

    @Test
    void theCutSkipsToAPlainCommitThatMayHaveReplacedATransactionsOffset() {
        offsets.add(KEY, value(5, 0), true, 150);

        assertThat(positions()).isEmpty();
        assertThat(offsets.canMoveTo(149)).isFalse();
        offsets.moveTo(150);
        assertThat(positions()).containsExactly(5L);
    }

    @Test
    void aRewindOrADeletionAppliesAtOnceAndReplacesWhatWaits() {
        offsets.add(KEY, value(2, 100), false, 0);
        offsets.add(KEY, value(3, 110), false, 0);
        offsets.add(KEY, value(1, 0), false, 0);
        assertThat(positions()).containsExactly(1L);
        offsets.moveTo(200);
        assertThat(positions()).containsExactly(1L);

        offsets.add(KEY, null, false, 0);
        assertThat(offsets.groups()).isEmpty();
    }

    @Test
    void theCutSkipsTheTimesWhoseOffsetsWereCompactedAway() {
        offsets.add(KEY, value(5, 150), true, 0);

        assertThat(offsets.canMoveTo(149)).isFalse();
        assertThat(offsets.canMoveTo(150)).isTrue();
    }

    @Test
    void theCutSkipsTheTimesWhoseOffsetsDidNotFitInMemory() {
        int count = 2 * OffsetsAtCut.OFFSETS_MAX + 1;
        IntStream.rangeClosed(1, count).forEach(number -> offsets.add(KEY, value(number, 100 + number), false, 0));

        assertThat(offsets.isFull()).isFalse();
        assertThat(offsets.canMoveTo(100 + count - 1)).isFalse();
        assertThat(offsets.dueBy(100 + count)).isEqualTo(Map.of(KEY, value(count, 100 + count)));
    }

    private List<Long> positions() {
        return offsets.of("g", Map.of(TOPIC, "t")).stream()
                .map(SourceOffset::offset)
                .toList();
    }

    private static GroupOffsetValue value(long offset, long commitMs) {
        return GroupOffsetValue.newBuilder()
                .setOffset(offset)
                .setTransactionCommitMs(commitMs)
                .build();
    }
}
