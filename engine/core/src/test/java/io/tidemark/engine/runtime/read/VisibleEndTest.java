// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.runtime.read.VisibleEnd.End;
import io.tidemark.metadata.image.MirrorCuts.Visibility;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.MirrorVoid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Where a mirror's log ends for its readers, and which of its records a look-up by time finds. */
class VisibleEndTest {
    private final PartitionLog log;
    private final TruncationCounter truncations = new TruncationCounter();
    private final VisibleEnd end;

    VisibleEndTest() throws IOException {
        log = new MemoryLogStore(System::currentTimeMillis, null)
                .open("t", new UUID(1, 1), 0, LogConfig.DEFAULT)
                .log();
        end = new VisibleEnd(log, truncations);
    }

    @Test
    void itIsTheFirstLaterCommitWhateverFollowsAndMovesWithTheCut() throws IOException {
        appendCommits(10, CommitTimes.NONE, 30, 20, 40);

        assertThat(end.find(cutAt(0), 5)).isEqualTo(new End(0, true));
        assertThat(end.find(cutAt(25), 5)).isEqualTo(new End(2, true));
        assertThat(end.known(cutAt(29), 5)).as("without a read").isEqualTo(new End(2, true));
        assertThat(end.find(cutAt(25), 1)).isEqualTo(new End(1, true));
        assertThat(end.find(cutAt(30), 5)).isEqualTo(new End(4, true));
        assertThat(end.find(cutAt(10), 5)).as("by older metadata").isEqualTo(new End(2, true));
        assertThat(end.find(cutAt(40), 5)).isEqualTo(new End(5, true));
        assertThat(end.known(ReaderCut.NONE, 5)).isEqualTo(new End(5, true));
    }

    @Test
    void itFollowsTruncationsAndTrims() throws IOException {
        appendCommits(10, 10, 10);
        assertThat(end.find(cutAt(10), 3).offset()).isEqualTo(3);

        log.truncateTo(1, 0);
        truncations.happened();
        appendCommits(20, 20);
        assertThat(end.find(cutAt(10), 3).offset()).isOne();

        log.trimTo(2);
        assertThat(end.find(cutAt(10), 3).offset()).isEqualTo(2);
    }

    @Test
    void readersStopBeforeAGapUntilItsTrim() throws IOException {
        appendCommits(10);
        log.append(BatchSubset.placeholder(1, 5, 0), 1);
        appendCommits(CommitTimes.NONE);
        ReaderCut cut = new ReaderCut(
                cutAt(10).visibility(),
                List.of(MirrorGap.newBuilder().setStartOffset(1).setEndOffset(5).build()));

        assertThat(end.find(cut, 6)).isEqualTo(new End(1, true));
        log.trimTo(5);
        assertThat(end.find(cut, 6)).isEqualTo(new End(6, true));
    }

    @Test
    void aLongSearchTakesSeveralCalls() throws IOException {
        int count = VisibleEnd.WINDOWS_MAX + 1;
        for (int i = 0; i < count; i++) {
            append(1, 10, 600_000);
        }

        assertThat(end.find(cutAt(10), count)).isEqualTo(new End(count - 1, false));
        assertThat(end.find(cutAt(10), count)).isEqualTo(new End(count, true));
    }

    @Test
    void aLookUpByTimeSkipsVoidRecords() throws IOException {
        append(500, 10, 1);
        append(900, 20, 1);
        append(400, CommitTimes.NONE, 1);
        append(800, 20, 1);
        append(600, 10, 1);
        MirrorVoid dropped = MirrorVoid.newBuilder().setOffset(1).setCutMs(10).build();
        Visibility visibility = new Visibility(Long.MAX_VALUE, 0, List.of(dropped));
        TimeLookup all = new TimeLookup(log, visibility, HiddenRecords.NONE, 5);

        assertThat(all.find(501)).isEqualTo(new TimestampedOffset(600, 4));
        assertThat(all.find(601)).isNull();
        assertThat(all.find(Effect.LookUpTime.LARGEST)).isEqualTo(new TimestampedOffset(600, 4));
        assertThat(new TimeLookup(log, visibility, HiddenRecords.NONE, 4).find(Effect.LookUpTime.LARGEST))
                .isEqualTo(new TimestampedOffset(500, 0));
    }

    private static ReaderCut cutAt(long timeMs) {
        return new ReaderCut(new Visibility(0, timeMs, List.of()), List.of());
    }

    private void appendCommits(long... commitsMs) throws IOException {
        for (long commitMs : commitsMs) {
            append(1, commitMs, 1);
        }
    }

    private void append(long timestampMs, long commitMs, int valueBytes) throws IOException {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(timestampMs, null, new byte[valueBytes], List.of());
        ByteBuffer batch = builder.build(log.logEndOffset(), 0);
        if (commitMs != CommitTimes.NONE) {
            RecordBatch.setProducer(batch, 7, (short) 0, 0);
            CommitTimes.stamp(batch, commitMs);
        }
        log.append(batch, log.logEndOffset());
    }
}
