// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetractionPartsTest {
    private static final Retraction ROW = row(2);

    @Test
    void thePartsOfAllPartitionsJoinInAnyOrder() {
        assertThat(RetractionParts.merge(part(ROW, 1), part(ROW, 0))).containsExactly(ROW);
        assertThat(RetractionParts.merge(List.of(ROW), part(ROW, 0))).containsExactly(ROW);
        assertThat(part(ROW, 2)).isEmpty();
    }

    @Test
    void anOutdatedPartDoesNotUndoAReinstatement() {
        Retraction reinstated =
                ROW.toBuilder().setVersion(2).setReinstated(true).build();

        assertThat(RetractionParts.merge(part(reinstated, 0), List.of(ROW))).containsExactly(reinstated);
        assertThat(RetractionParts.merge(List.of(ROW), part(reinstated, 1))).containsExactly(reinstated);
    }

    @Test
    void aCutRemovesTheSpansOfAPartitionOnlyWithThatPartitionsPart() {
        Retraction cut = row(1).toBuilder().setVersion(2).build();

        Retraction half = RetractionParts.apply(ROW, part(cut, 0).get(0));

        assertThat(half.getSpansList()).isEqualTo(ROW.getSpansList());
        assertThat(RetractionParts.apply(half, part(cut, 1).get(0))).isEqualTo(cut);
        assertThat(part(cut, 1)).noneMatch(RetractionParts::isInForce);
    }

    @Test
    void batchesStayWithinTheLimitsOfAChange() {
        assertThat(RetractionParts.batches(List.of())).isEmpty();
        assertThat(RetractionParts.batches(Collections.nCopies(1_001, ROW)))
                .extracting(List::size)
                .containsExactly(1_000, 1);
        assertThat(RetractionParts.batches(List.of(row(10_000), ROW, ROW)))
                .extracting(List::size)
                .containsExactly(1, 2);
    }

    private static List<Retraction> part(Retraction row, int partition) {
        return RetractionParts.of(List.of(row), partition);
    }

    private static Retraction row(int partitions) {
        Retraction.Builder row = Retraction.newBuilder().setId("a").setVersion(1);
        IntStream.range(0, partitions)
                .forEach(number -> row.addSpans(
                        RetractedSpan.newBuilder().setPartition(number).setEndOffset(5)));
        return row.build();
    }
}
