// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldestUnreadTest {
    private final OldestUnread oldest = new OldestUnread();

    @Test
    void markersAndAbortedRecordsAreNotUnread() {
        marker(1, true, 10);
        data(1, true, 20);
        marker(1, false, 30);

        assertThat(oldest.arrivalMs()).isEmpty();
        assertThat(oldest.isFinal()).isFalse();
    }

    @Test
    void anOpenTransactionCountsUntilItAborts() {
        data(1, true, 10);
        data(2, false, 20);
        assertThat(oldest.arrivalMs()).hasValue(10);
        assertThat(oldest.isFinal()).isFalse();

        marker(1, false, 30);

        assertThat(oldest.arrivalMs()).hasValue(20);
        assertThat(oldest.isFinal()).isTrue();
    }

    @Test
    void aCommittedTransactionCountsFromItsFirstRecord() {
        data(1, true, 10);
        data(2, true, 20);
        data(1, true, 30);
        marker(1, true, 40);

        assertThat(oldest.arrivalMs()).hasValue(10);
        assertThat(oldest.isFinal()).isTrue();
    }

    private void data(long producerId, boolean isTransactional, long arrivalMs) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(producerId, (short) 0, 0);
        builder.append(0, null, new byte[1], List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, isTransactional);
        oldest.accept(batch, ArrivalStamp.of(arrivalMs, 0));
    }

    private void marker(long producerId, boolean isCommit, long arrivalMs) {
        oldest.accept(
                new TransactionMarker(producerId, (short) 0, 0, isCommit, arrivalMs).toBatch(0),
                ArrivalStamp.of(arrivalMs, 0));
    }
}
