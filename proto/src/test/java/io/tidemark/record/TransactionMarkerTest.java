// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionMarkerTest {
    private static final TransactionMarker COMMIT = new TransactionMarker(7, (short) 2, 5, true, 1_000);

    @Test
    void theStoredFormIsKafkasControlRecordWithOneHeader() {
        ByteBuffer batch = COMMIT.toBatch(3);
        byte[] record = new byte[batch.remaining() - RecordBatch.HEADER_BYTES];
        batch.get(RecordBatch.HEADER_BYTES, record);

        assertThat(RecordBatch.attributes(batch)).isEqualTo((short) 0x30);
        assertThat(RecordBatch.baseSequence(batch)).isEqualTo(-1);
        assertThat(HexFormat.of().formatHex(record))
                .isEqualTo("4a000000" + "0800000001" + "0c000000000000" + "020674786e20" + "0000000000000005"
                        + "0000000000000003");
    }

    @Test
    void aDeleteHorizonChangesNoField() {
        ByteBuffer batch = COMMIT.toBatch(3);
        RecordBatch.setBaseOffset(batch, 9);

        ByteBuffer compacted =
                BatchSubset.of(batch, List.of(BatchRecords.of(batch).iterator().next()), 99_000);

        assertThat(ClosedTransaction.of(compacted)).isEqualTo(new ClosedTransaction(COMMIT, 3, 9));
    }

    @Test
    void aFlippedOutcomeIsNotBelieved() {
        ByteBuffer batch = COMMIT.toBatch(3).put(RecordBatch.HEADER_BYTES + 8, (byte) 0);

        assertThatExceptionOfType(CorruptBatchException.class).isThrownBy(() -> TransactionMarker.of(batch));
    }
}
