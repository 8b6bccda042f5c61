// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A mirror may hold a transaction whose commit marker is above the source's high watermark, and no other undecided record. */
class CommitHistoryTest {
    private static final long PRODUCER = 7;
    private static final long COMMIT_MS = 1_000;

    private final CommitHistory history = new CommitHistory();

    @BeforeEach
    void openATransactionAtOffsetZero() {
        history.add(record(0));
    }

    @Test
    void aCommitMarkerAboveTheHighWatermarkGivesTheCommitTime() {
        assertThat(commitMs(1, marker(1, PRODUCER + 1, false, 0), marker(2, PRODUCER, true, 0)))
                .isEqualTo(COMMIT_MS);
    }

    @Test
    void noOtherMarkerDoes() {
        assertThat(commitMs(1)).isNull();
        assertThat(commitMs(1, marker(1, PRODUCER, false, 0))).isNull();
        assertThat(commitMs(1, marker(1, PRODUCER + 1, true, 0))).isNull();
        assertThat(commitMs(1, marker(1, PRODUCER, false, 0), record(2), marker(3, PRODUCER, true, 2)))
                .isNull();
    }

    @Test
    void aRecordAboveTheHighWatermarkHasNoCommitTime() {
        assertThat(commitMs(2, record(1), marker(2, PRODUCER, true, 0))).isNull();
    }

    @Test
    void theCommitTimeIsGoneWhenAnAbortReplacesTheMarker() {
        history.add(marker(1, PRODUCER, false, 0));

        assertThat(commitMs(1, marker(1, PRODUCER, true, 0))).isNull();
        assertThat(history.committed()).isEmpty();
    }

    @Test
    void aTruncatedMarkerOfAnEarlierTransactionDoesNotCommitTheNext() {
        history.add(marker(1, PRODUCER, true, 0));
        history.add(record(2));

        assertThat(commitMs(3, marker(5, PRODUCER, true, 0))).isNull();
    }

    private @Nullable Long commitMs(long batchEndOffset, ByteBuffer... appended) {
        return history.imminentCommitMs(batchEndOffset, Stream.of(appended));
    }

    private static ByteBuffer record(long offset) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(PRODUCER, (short) 0, 0);
        builder.append(1, null, new byte[1], List.of());
        ByteBuffer batch = builder.build(offset, 0);
        RecordBatch.setTransactional(batch, true);
        return batch;
    }

    private static ByteBuffer marker(long offset, long producerId, boolean isCommit, long firstOffset) {
        ByteBuffer batch = new TransactionMarker(producerId, (short) 0, 1, isCommit, COMMIT_MS).toBatch(firstOffset);
        RecordBatch.setBaseOffset(batch, offset);
        return batch;
    }
}
