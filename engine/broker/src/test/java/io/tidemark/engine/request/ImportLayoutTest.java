// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.Crc;
import io.tidemark.record.ImportedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.ImportRequest;
import io.tidemark.wire.FieldBytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ImportLayoutTest {
    @Test
    void fillsGapsOfAnyWidthAndUpToTheLogStart() {
        long far = 3_000_000_000L;
        assertThat(layOut(request(0, batch(far), batch(far + 5)).setLogStartOffset(far + 20)))
                .extracting(each -> RecordBatch.endOffset(each.batch()))
                .containsExactly((long) Integer.MAX_VALUE, far, far + 3, far + 5, far + 8, far + 20);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void dropsWhatLiesBelowTheExpectedEnd(Compression codec) {
        List<StampedBatch> run = layOut(request(4, batch(0), TestBatches.timed(3, codec, 30, 10, 20)));
        assertThat(run).hasSize(1);
        ByteBuffer clipped = run.get(0).batch();
        assertThat(ImportedBatches.validate(clipped, 1 << 20)).isNull();
        assertThat(RecordBatch.baseOffset(clipped)).isEqualTo(4);
        assertThat(BatchRecords.of(clipped))
                .extracting(record -> record.offset() + "@" + record.timestampMs())
                .containsExactly("4@10", "5@20");
    }

    @Test
    void keepsWhatCompactionLeft() {
        ByteBuffer whole = batch(9);
        ByteBuffer sparse =
                BatchSubset.of(whole, List.of(BatchRecords.of(whole).iterator().next()), Long.MAX_VALUE);
        assertThat(layOut(request(4, CompactedBatches.placeholder(0, 9, 0, true), sparse)
                        .addAllArrivalTimesMs(List.of(5L, 6L))
                        .setApproximateEndOffset(9)))
                .containsExactly(
                        new StampedBatch(CompactedBatches.placeholder(4, 9, 0, true), ArrivalStamp.of(5, 0)),
                        new StampedBatch(sparse, ArrivalStamp.of(6, ArrivalStamp.EXACT)));
    }

    @Test
    void refusesInvalidRequests() {
        refused(request(0, batch(0), batch(2)), "overlap");
        refused(request(0, batch(-5)), "base offset -5");
        refused(request(0, batch(Long.MAX_VALUE - 1)), "base offset");
        refused(request(0, batch(1L << 50)), "2^44");
        refused(request(0).setEndOffset(Long.MAX_VALUE), "2^44");
        refused(request(-1), "negative");
        refused(request(0, batch(0)).clearExpectedEndOffset(), "needs expected_end_offset");
        refused(request(0, batch(0), batch(3)).addArrivalTimesMs(1), "one entry for each batch");
        refused(request(0, batch(0)).addArrivalTimesMs(Long.MAX_VALUE), "epoch milliseconds");
        refused(request(0, batch(0).limit(70)), "truncated");
        refused(request(0, batch(0).put(30, (byte) 9)), "CRC");
        refused(request(0, resealed(batch(0).put(22, (byte) 0x10))), "transactional");
    }

    @Test
    void whateverIsAcceptedIsContiguousAndReadable() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            ByteBuffer batch = batch(0);
            resealed(batch.put(
                    RecordBatch.CRC_COVERAGE_START + random.nextInt(batch.limit() - RecordBatch.CRC_COVERAGE_START),
                    (byte) random.nextInt()));
            if (ImportedBatches.validate(batch, 1 << 20) == null) {
                ByteBuffer stored = layOut(request(i % 2, batch)).get(0).batch();
                assertThat(RecordBatch.baseOffset(stored)).isEqualTo(i % 2);
                assertThat(BatchRecords.of(stored)).hasSize(3 - i % 2);
            }
        }
    }

    private static ByteBuffer resealed(ByteBuffer batch) {
        return batch.putInt(17, Crc.compute(batch));
    }

    private static ByteBuffer batch(long baseOffset) {
        return TestBatches.timed(0, Compression.NONE, 1, 2, 3).putLong(0, baseOffset);
    }

    private static ImportRequest.Builder request(long expectedEnd, ByteBuffer... batches) {
        return ImportRequest.newBuilder()
                .setExpectedEndOffset(expectedEnd)
                .setBatches(ByteString.copyFrom(Stream.of(batches)
                        .map(batch -> ByteString.copyFrom(batch.duplicate()))
                        .toList()));
    }

    private static List<StampedBatch> layOut(ImportRequest.Builder request) {
        return ImportLayout.of(request.build(), FieldBytes.inPlace(request.getBatches()), 1 << 20, bytes -> {});
    }

    private static void refused(ImportRequest.Builder request, String reason) {
        assertThatThrownBy(() -> layOut(request))
                .isInstanceOf(CorruptBatchException.class)
                .hasMessageContaining(reason);
    }
}
