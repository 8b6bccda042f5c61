// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.AbortedBatches;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction begins in the sealed segment and ends at offset 2, in the active one. Another has offsets 3 and 4. */
class AppliedMarkersTest {
    private static final CompactionPolicy POLICY = Policies.plain(1_000, 0, 1 << 20, Long.MAX_VALUE);

    private final long nowMs = System.currentTimeMillis();
    private final ProducerStates states = new ProducerStates();
    private final LogStore store;
    private final PartitionLog log;

    AppliedMarkersTest(@TempDir Path directory) throws IOException {
        store = ChronicleLogStore.open(directory, () -> new ProducerFold(60_000, nowMs));
        log = store.open("accounts", new UUID(1, 1), 0, new LogConfig(1 << 20, Long.MAX_VALUE, 1 << 20))
                .log();
        write(1, 600_000);
        write(1, 600_000);
        commit(1, 0);
        write(2, 10);
        commit(2, 3);
    }

    @AfterEach
    void closes() throws IOException {
        log.close();
        store.close();
    }

    @Test
    void onlyTheMarkerOfACompactedRecordCounts() throws IOException {
        List<MarkerRuns.Run> runs = states.markers().all().all();
        assertThat(AppliedMarkers.existFrom(2, runs, log)).as("before the pass").isFalse();

        compact();

        assertThat(AppliedMarkers.existFrom(2, runs, log)).isTrue();
        assertThat(AppliedMarkers.existFrom(3, runs, log)).isFalse();
    }

    @Test
    void recordsThatArrivedCompactedCountToo() throws IOException {
        compact();
        PartitionLog copy = (PartitionLog) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionLog.class},
                (proxy, method, arguments) ->
                        method.getName().equals("compactingEndOffset") ? 0L : method.invoke(log, arguments));

        assertThat(AppliedMarkers.existFrom(2, states.markers().all().all(), copy))
                .isTrue();
    }

    @Test
    void aRepeatedTruncationFindsNothingInTheEmptiedLog() throws IOException {
        compact();
        log.truncateTo(0, 1);

        assertThat(AppliedMarkers.existFrom(2, states.markers().all().all(), log))
                .isFalse();
    }

    @Test
    void aTruncationDuringThePassDiscardsItsResult() throws IOException {
        AbortedLookup outcomes = new AbortedLookup(log, states.markers(), MirrorCuts.Visibility.ALL);
        AbortedBatches cutting = batch -> {
            boolean isAborted = outcomes.contains(batch);
            if (log.logEndOffset() > 2) {
                log.truncateTo(2, 1);
            }
            return isAborted;
        };

        log.compact(POLICY.dropping(cutting), nowMs, 5);

        try (LogSlice kept = log.read(0, 1, Long.MAX_VALUE)) {
            assertThat(kept.buffers()).isNotEmpty().allMatch(RecordBatch::isTransactional);
        }
    }

    @Test
    void aPassFsyncsTheMarkersThatItApplies() throws IOException {
        assertThat(log.flushedEndOffset()).isLessThanOrEqualTo(2);

        compact();

        assertThat(log.flushedEndOffset()).isGreaterThan(2);
    }

    private void write(long producerId, int valueBytes) throws IOException {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(producerId, (short) 0, (int) log.logEndOffset());
        builder.append(nowMs, new byte[] {1}, new byte[valueBytes], List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, true);
        append(batch);
    }

    private void commit(long producerId, long firstOffset) throws IOException {
        append(new TransactionMarker(producerId, (short) 0, 1, true, nowMs).toBatch(firstOffset));
    }

    private void append(ByteBuffer batch) throws IOException {
        RecordBatch.setBaseOffset(batch, log.logEndOffset());
        log.append(batch, log.logEndOffset(), ArrivalStamp.of(nowMs, ArrivalStamp.EXACT));
        states.replay(batch, nowMs);
    }

    private void compact() throws IOException {
        AbortedLookup outcomes = new AbortedLookup(log, states.markers(), MirrorCuts.Visibility.ALL);
        log.compact(POLICY.dropping(outcomes), nowMs, 5);
        assertThat(log.compactedEndOffset()).isEqualTo(1);
    }
}
