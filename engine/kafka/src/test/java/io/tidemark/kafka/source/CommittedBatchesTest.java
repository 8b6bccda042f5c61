// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.Crc;
import io.tidemark.record.ImportedBatches;
import io.tidemark.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CommittedBatchesTest {
    private static final int EPOCH = 7;
    private static final int ATTRIBUTES_AT = 21;

    @Test
    void abortedRecordsAndMarkersBecomePlaceholders() {
        ByteBuffer fetched = join(
                data(0, 1, "committed"),
                marker(1, 1, ControlRecordType.COMMIT),
                data(2, 1, "aborted"),
                data(3, 2, "interleaved"),
                data(4, 1, "aborted"),
                marker(5, 1, ControlRecordType.ABORT),
                data(6, 1, "retried"),
                plain(7));

        ByteBuffer rewritten = CommittedBatches.rewrite(fetched, List.of(aborted(1, 2)));

        assertThat(values(rewritten)).containsExactly("0=committed", "3=interleaved", "6=retried", "7=plain");
        assertThat(Batches.split(rewritten))
                .hasSize(8)
                .allMatch(Crc::matches)
                .allMatch(batch -> RecordBatch.leaderEpoch(batch) == EPOCH)
                .noneMatch(RecordBatch::isTransactional)
                .noneMatch(RecordBatch::isControl);
    }

    @Test
    void aFetchMayBeginInsideAnAbortedTransactionAndEndInsideABatch() {
        ByteBuffer fetched = join(data(4, 1, "aborted"), plain(5), plain(6));
        fetched.limit(fetched.limit() - 1);

        assertThat(values(CommittedBatches.rewrite(fetched, List.of(aborted(1, 2)))))
                .containsExactly("5=plain");
    }

    @Test
    void otherBatchesKeepTheirBytes() {
        assertThat(CommittedBatches.rewrite(join(plain(0), plain(9)), List.of()))
                .isEqualTo(join(plain(0), plain(9)));
    }

    @Test
    void attributesThatKafkaIgnoresAreClearedUnlessTheBatchIsCorrupt() {
        ByteBuffer fetched = join(plain(0)).putShort(ATTRIBUTES_AT, (short) 0xFF80);
        assertThatThrownBy(() -> CommittedBatches.rewrite(fetched, List.of())).hasMessageContaining("checksum");

        // Gives the batch a valid checksum.
        RecordBatch.setProducer(fetched, RecordBatch.NO_PRODUCER_ID, (short) -1, -1);
        ByteBuffer rewritten = CommittedBatches.rewrite(fetched, List.of());

        assertThat(ImportedBatches.validate(rewritten, 1 << 20)).isNull();
        assertThat(rewritten).isEqualTo(join(plain(0)));
    }

    /** Kafka stores the deltas of an uncompressed batch as they were sent. A hundred right ones take more bytes than these. */
    @ParameterizedTest
    @EnumSource(
            value = TimestampType.class,
            names = {"CREATE_TIME", "LOG_APPEND_TIME"})
    void repeatedOffsetDeltasAreReplacedUnlessTheBatchIsCorrupt(TimestampType type) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(new byte[RecordBatch.HEADER_BYTES]);
        for (int index = 0; index < 100; index++) {
            DefaultRecord.writeTo(out, 0, index, null, ByteBuffer.wrap(new byte[] {(byte) index}), new Header[0]);
        }
        ByteBuffer repeated = ByteBuffer.wrap(bytes.toByteArray());
        DefaultRecordBatch.writeHeader(
                repeated,
                1,
                99,
                bytes.size(),
                (byte) 2,
                CompressionType.NONE,
                type,
                5,
                104,
                3,
                (short) 1,
                2,
                false,
                false,
                false,
                EPOCH,
                100);
        ByteBuffer fetched = join(plain(0), MemoryRecords.readableRecords(repeated.clear()), plain(101));

        List<ByteBuffer> batches = Batches.split(CommittedBatches.rewrite(fetched, List.of()));

        assertThat(batches).hasSize(3).allMatch(batch -> ImportedBatches.validate(batch, 1 << 20) == null);
        assertThat(batches.get(1).slice(batches.get(1).position() + ATTRIBUTES_AT, 40))
                .as("the header behind the checksum")
                .isEqualTo(repeated.slice(ATTRIBUTES_AT, 40));
        assertThat(BatchRecords.of(batches.get(1))).hasSize(100).allMatch(record -> ByteBuffer.wrap(
                        new byte[] {(byte) (record.offset() - 1)})
                .equals(record.value()));

        repeated.put(repeated.limit() - 2, (byte) -1);
        assertThat(ImportedBatches.validate(CommittedBatches.rewrite(repeated, List.of()), 1 << 20))
                .isNotNull();
    }

    @Test
    void aCorruptBatchGetsNoNewChecksum() {
        ByteBuffer fetched = join(data(0, 1, "committed"));
        fetched.put(RecordBatch.HEADER_BYTES, (byte) 0);

        assertThatThrownBy(() -> CommittedBatches.rewrite(fetched, List.of())).hasMessageContaining("checksum");
    }

    @Test
    void anOldFormatIsRefusedAfterTheBatchesBeforeIt() {
        MemoryRecords old = MemoryRecords.withRecords((byte) 1, 1, Compression.NONE, record("old"));

        assertThat(values(CommittedBatches.rewrite(join(plain(0), old), List.of())))
                .containsExactly("0=plain");
        assertThatThrownBy(() -> CommittedBatches.rewrite(join(old), List.of())).hasMessageContaining("format v1");
    }

    private static MemoryRecords data(long offset, long producerId, String value) {
        return MemoryRecords.withTransactionalRecords(
                offset, Compression.gzip().build(), producerId, (short) 0, 0, EPOCH, record(value));
    }

    private static MemoryRecords plain(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, EPOCH, record("plain"));
    }

    private static MemoryRecords marker(long offset, long producerId, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                offset, 1, EPOCH, producerId, (short) 0, new EndTransactionMarker(type, 0));
    }

    private static SimpleRecord record(String value) {
        return new SimpleRecord(1, value.getBytes(StandardCharsets.UTF_8));
    }

    private static AbortedTransaction aborted(long producerId, long firstOffset) {
        return new AbortedTransaction().setProducerId(producerId).setFirstOffset(firstOffset);
    }

    private static ByteBuffer join(MemoryRecords... batches) {
        ByteBuffer all = ByteBuffer.allocate(4096);
        Stream.of(batches).forEach(batch -> all.put(batch.buffer()));
        return all.flip();
    }

    private static List<String> values(ByteBuffer batches) {
        List<String> values = new ArrayList<>();
        for (ByteBuffer batch : Batches.split(batches)) {
            BatchRecords.of(batch)
                    .forEach(record ->
                            values.add(record.offset() + "=" + new String(record.valueCopy(), StandardCharsets.UTF_8)));
        }
        return values;
    }
}
