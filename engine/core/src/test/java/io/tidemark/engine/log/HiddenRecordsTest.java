// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.HiddenRecords.Extent;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HiddenRecordsTest {
    private static ByteBuffer batch(long baseOffset, int records, long producerId) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(producerId, (short) 0, 0);
        IntStream.range(0, records).forEach(i -> batch.append(1, null, new byte[1], List.of()));
        return batch.build(baseOffset, 0);
    }

    private static RetractedSpan span(Random random) {
        long start = random.nextInt(200);
        RetractedSpan.Builder span = RetractedSpan.newBuilder()
                .setStartOffset(start)
                .setEndOffset(start + 1 + random.nextInt(random.nextBoolean() ? 4 : 60))
                .setArrivedUntilMs(random.nextInt(10));
        return (random.nextBoolean() ? span : span.setProducerId(random.nextInt(3))).build();
    }

    @Test
    void agreesWithAScanOfOverlappingSpans() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            List<RetractedSpan> spans =
                    IntStream.range(0, round % 20).mapToObj(i -> span(random)).toList();
            HiddenRecords hidden = new HiddenRecords(spans);
            for (int query = 0; query < 50; query++) {
                check(spans, hidden, random);
            }
        }
    }

    @Test
    void aSpanHidesOnlyItsLeaderEpochWhateverTheArrivalTime() {
        RetractedSpan.Builder span =
                RetractedSpan.newBuilder().setEndOffset(1).setArrivedFromMs(10).setArrivedUntilMs(20);
        HiddenRecords hidden = new HiddenRecords(List.of(span.setLeaderEpoch(4).build()));
        ByteBuffer batch = batch(0, 1, 7);

        for (int epoch = 3; epoch <= 5; epoch++) {
            RecordBatch.setLeaderEpoch(batch, epoch);
            Extent expected = epoch == 4 ? Extent.ALL : Extent.NONE;
            assertThat(hidden.extentOf(batch, ArrivalStamp.of(15, ArrivalStamp.EXACT)))
                    .isEqualTo(expected);
            assertThat(hidden.extentOf(batch, ArrivalStamp.of(21, 0))).isEqualTo(expected);
        }
    }

    @Test
    void aSpanOfACopyHidesAnApproximateTimeAfterItsPeriodButNotBeforeIt() {
        HiddenRecords hidden = new HiddenRecords(List.of(RetractedSpan.newBuilder()
                .setEndOffset(1)
                .setArrivedFromMs(10)
                .setArrivedUntilMs(20)
                .build()));

        assertThat(hidden.extentOf(batch(0, 1, 7), ArrivalStamp.of(21, 0))).isEqualTo(Extent.ALL);
        assertThat(hidden.extentOf(batch(0, 1, 7), ArrivalStamp.of(9, 0))).isEqualTo(Extent.NONE);
    }

    private static void check(List<RetractedSpan> spans, HiddenRecords hidden, Random random) {
        long start = random.nextInt(260);
        long end = start + 1 + random.nextInt(5);
        long producerId = random.nextInt(3);
        long arrivalMs = random.nextInt(10);
        List<RetractedSpan> overlapping = spans.stream()
                .filter(span -> span.getStartOffset() < end && span.getEndOffset() > start)
                .toList();
        Extent expected = overlapping.stream()
                .filter(span -> !span.hasProducerId() || span.getProducerId() == producerId)
                .filter(span -> arrivalMs <= span.getArrivedUntilMs())
                .map(span -> span.getStartOffset() <= start && span.getEndOffset() >= end ? Extent.ALL : Extent.PART)
                .max(Extent::compareTo)
                .orElse(Extent.NONE);

        RetractedSpan longest = hidden.longestForAnyProducer(start);
        assertThat(longest == null ? -1 : longest.getEndOffset())
                .isEqualTo(overlapping.stream()
                        .filter(span -> !span.hasProducerId() && span.getStartOffset() <= start)
                        .mapToLong(RetractedSpan::getEndOffset)
                        .max()
                        .orElse(-1));
        assertThat(hidden.mayHide(start, end)).isEqualTo(!overlapping.isEmpty());
        assertThat(hidden.extentOf(
                        batch(start, (int) (end - start), producerId), ArrivalStamp.of(arrivalMs, ArrivalStamp.EXACT)))
                .isEqualTo(expected);
    }
}
