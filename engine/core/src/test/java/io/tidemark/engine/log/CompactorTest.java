// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactorTest {
    private static final int ROOM_FOR_KEYS = 100;
    private static final CompactionPolicy POLICY = Policies.plain(0, 0, ROOM_FOR_KEYS * 3 * Long.BYTES, Long.MAX_VALUE);

    private static ByteBuffer batch(long offset, long producerId, String key) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        if (producerId >= 0) {
            builder.producer(producerId, (short) 0, 0);
        }
        KeyedRecord.append(builder, 1000, key + "=1");
        return builder.build(offset, 0);
    }

    @Test
    void looksAtNoMoreKeysThanItsMemoryHolds() throws IOException {
        Compactor compactor = new Compactor(POLICY, 0, Long.MAX_VALUE, 2000, null);
        long taken = 0;
        while (taken < 1000 && compactor.map(batch(taken, -1, "key" + taken))) {
            taken++;
        }
        assertThat(taken).isBetween((long) ROOM_FOR_KEYS / 2, (long) ROOM_FOR_KEYS);
        assertThat(compactor.mappedEndOffset()).isEqualTo(taken);
    }

    @Test
    void aRecordWithTheKeyOfAMarkerDoesNotReplaceIt() throws IOException {
        ByteBuffer marker = new TransactionMarker(7, (short) 0, 1, true, 1000).toBatch(0);
        BatchBuilder sameKey = new BatchBuilder(Compression.NONE);
        sameKey.append(1000, BatchRecords.of(marker).iterator().next().keyCopy(), new byte[1], List.of());
        Compactor compactor = new Compactor(POLICY, 0, Long.MAX_VALUE, 2000, null);
        assertThat(compactor.map(marker) && compactor.map(sameKey.build(1, 0))).isTrue();

        assertThat(compactor.filter(marker)).matches(kept -> kept != null && RecordBatch.count(kept) == 1);
    }

    @Test
    void countsProducersAsWell() throws IOException {
        Compactor compactor = new Compactor(POLICY, 0, Long.MAX_VALUE, 2000, null);
        long taken = 0;
        while (taken < 1000 && compactor.map(batch(taken, taken, "key"))) {
            taken++;
        }
        assertThat(taken).isBetween(1L, (long) ROOM_FOR_KEYS / 4);
    }

    /** They write in turn, and the log has room for the state of only 64. */
    @Test
    void keepsOneHeaderOfEachForgottenProducer() throws IOException {
        int producers = 100;
        ProducerFold fold = new ProducerFold();
        List<ByteBuffer> log = new ArrayList<>();
        for (int offset = 0; offset < 20 * producers; offset++) {
            BatchBuilder builder = new BatchBuilder(Compression.NONE);
            builder.producer(offset % producers, (short) 0, offset / producers);
            KeyedRecord.append(builder, 1000, "key=1");
            log.add(builder.build(offset, 0));
            fold.onStamped(log.get(offset), ArrivalStamp.withProducerLimit(ArrivalStamp.of(1000, 0), 64));
        }
        Compactor compactor = new Compactor(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 0, log.size(), 2000, fold);
        for (ByteBuffer batch : log) {
            assertThat(compactor.map(batch)).isTrue();
        }
        List<ByteBuffer> kept = new ArrayList<>();
        for (ByteBuffer batch : log) {
            if (compactor.filter(batch) != null) {
                kept.add(batch);
            }
        }

        assertThat(kept)
                .hasSizeLessThanOrEqualTo(2 * producers)
                .containsAll(log.subList(log.size() - producers, log.size()));
    }

    @Test
    void takesTheSameKeysAgainAndAgain() throws IOException {
        Compactor compactor = new Compactor(POLICY, 0, Long.MAX_VALUE, 2000, null);
        for (int i = 0; i < 1000; i++) {
            assertThat(compactor.map(batch(i, -1, "key" + i % 10))).isTrue();
        }
        assertThat(compactor.filter(batch(10, -1, "key0"))).isNull();
    }
}
