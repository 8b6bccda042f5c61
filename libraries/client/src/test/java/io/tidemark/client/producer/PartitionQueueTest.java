// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.producer.PartitionQueue.Entry;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.FieldBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionQueueTest {
    private static final BatchLimits ROOMY = new BatchLimits(16_384, 1 << 20);
    private static final byte[] VALUE = new byte[100];
    private static final int RECORD_BYTES = BatchBuilder.recordMaxBytes(null, VALUE, List.of());
    private static final long ILLEGAL_TIMESTAMP_MS = Long.MAX_VALUE;
    private static final BatchIdentity IDENTITY = new BatchIdentity(1, (short) 0, 0);
    private static final WrittenAt WRITTEN = new WrittenAt(0, 3, false);

    private final AtomicLong batchIds = new AtomicLong();
    private final List<ProducerBatch> opened = new ArrayList<>();
    /** Has room for one array. */
    private final BatchArrays arrays = new BatchArrays(Compression.NONE, ROOMY.targetBytes(), 20_000);

    private final PartitionQueue queue = new PartitionQueue(
            new TopicPartition("t", 0), Compression.NONE, arrays, batchIds::incrementAndGet, opened::add);

    @Test
    void aFullBatchKeepsItsArrayUntilItIsAcknowledged() {
        closedBatch(100, 1);
        ProducerBatch batch = closedBatch(100, 2);
        ByteString sent = batch.stamp(IDENTITY);
        byte[] expected = sent.toByteArray();

        closedBatch(100, 3);
        assertThat(sent.toByteArray()).isEqualTo(expected);

        batch.complete(WRITTEN);
        assertThat(arrays.borrow()).isSameAs(FieldBytes.inPlace(sent).array());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theArrayOfARetriedOrFailedBatchIsReplaced(boolean fails) {
        closedBatch(100, 1);
        ProducerBatch batch = closedBatch(100, 2);
        ByteString sent = batch.stamp(IDENTITY);
        if (fails) {
            batch.fail(new TidemarkException(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "late", Outcome.UNKNOWN));
        } else {
            batch.stamp(IDENTITY);
            batch.complete(WRITTEN);
        }

        assertThat(arrays.borrow())
                .isNotNull()
                .isNotSameAs(FieldBytes.inPlace(sent).array());
    }

    @Test
    void aSmallBatchIsCopiedOutOfItsArray() {
        closedBatch(100, 1);
        ByteString sent = closedBatch(1, 2).stamp(IDENTITY);

        assertThat(arrays.borrow())
                .isNotNull()
                .isNotSameAs(FieldBytes.inPlace(sent).array());
    }

    @Test
    void aRefusedFirstRecordReturnsItsArray() {
        closedBatch(100, 1);
        assertThatThrownBy(() -> queue.append(entry(ILLEGAL_TIMESTAMP_MS), ROOMY, () -> 0))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(arrays.borrow()).isNotNull();
        assertThat(arrays.borrow()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyIdentityOfABatchHasItsChecksum(boolean isTransactional) {
        // A batch in a growing array, in a borrowed one, and copied out of a borrowed one.
        for (int records : new int[] {100, 100, 1}) {
            ProducerBatch batch = closedBatch(records, 1);
            if (isTransactional) {
                batch.markTransactional();
            }

            assertThat(List.of(batch.stamp(IDENTITY), batch.stamp(new BatchIdentity(2, (short) 1, 5))))
                    .map(FieldBytes::inPlace)
                    .allMatch(Crc::matches)
                    .allMatch(sent -> RecordBatch.isTransactionalData(sent) == isTransactional);
            batch.complete(WRITTEN);
        }
    }

    @Test
    void theClockIsReadOncePerBatch() {
        AtomicLong reads = new AtomicLong();
        queue.append(entry(1), ROOMY, reads::incrementAndGet);
        queue.append(entry(1), ROOMY, reads::incrementAndGet);

        assertThat(reads).hasValue(1);
        assertThat(queue.growingOpenedMs()).isEqualTo(1);
    }

    private ProducerBatch closedBatch(int records, long timestampMs) {
        for (int i = 0; i < records; i++) {
            queue.append(entry(timestampMs), ROOMY, () -> 0);
        }
        return Objects.requireNonNull(queue.poll(0));
    }

    @Test
    void reportsEachBatchOnceRegardlessOfItsRecordCount() {
        queue.append(entry(1), ROOMY, () -> 0);
        queue.append(entry(1), ROOMY, () -> 0);
        queue.append(entry(1), ROOMY, () -> 0);

        assertThat(opened).hasSize(1);
        assertThat(opened.get(0).recordCount()).isEqualTo(3);
    }

    @Test
    void onlyTheFirstRecordAndAFullBatchAreNews() {
        BatchLimits twoRecords = new BatchLimits(61 + 2 * RECORD_BYTES, 1 << 20);

        assertThat(queue.append(entry(1), twoRecords, () -> 0).isNews()).isTrue();
        assertThat(queue.append(entry(1), ROOMY, () -> 0).isNews()).isFalse();
        assertThat(queue.append(entry(1), twoRecords, () -> 0).isNews()).isTrue();
        assertThat(opened).hasSize(2);
    }

    @Test
    void aRefusedFirstRecordLeavesNoBatchThatSomebodyWouldWaitFor() {
        assertThatThrownBy(() -> queue.append(entry(ILLEGAL_TIMESTAMP_MS), ROOMY, () -> 0))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(opened).isEmpty();
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void everyOpenedBatchIsReturnedByPollOrShut() {
        BatchLimits oneRecord = new BatchLimits(1, 1 << 20);
        queue.append(entry(1), oneRecord, () -> 0);
        queue.append(entry(1), oneRecord, () -> 0);
        queue.append(entry(1), ROOMY, () -> 0);

        List<ProducerBatch> taken = new ArrayList<>();
        taken.add(queue.poll(Long.MIN_VALUE));
        taken.addAll(queue.shut());

        assertThat(taken).containsExactlyElementsOf(opened);
    }

    private static Entry entry(long timestampMs) {
        return new Entry(ProducerRecord.of("t", null, VALUE), List.of(), timestampMs, RECORD_BYTES);
    }
}
