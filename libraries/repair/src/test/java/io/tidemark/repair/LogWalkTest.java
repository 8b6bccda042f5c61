// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.v1.FetchedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogWalkTest {
    private final FakeLog log = new FakeLog();
    private final List<Long> seen = new ArrayList<>();

    private LogWalk walk(LogWalk.Range range) {
        seen.clear();
        return log.run(new LogWalk(FakeLog.PARTITION, range, batch -> seen.add(batch.arrivalMs())));
    }

    private static LogWalk.Range times(long fromMs, long untilMs) {
        return new LogWalk.Range(0, Long.MAX_VALUE, fromMs, untilMs);
    }

    @Test
    void visitsEveryBatchOfAnyWindowOnce() {
        for (int i = 0; i < 40; i++) {
            log.write(1, 10 + i / 3 * 2, "a=1", "b=2");
        }
        for (long start : new long[] {0, 7, 80}) {
            log.startOffset = start;
            for (long from = 1; from < 45; from++) {
                long fromMs = from;
                assertThat(walk(times(from, from + 5)).state()).isEqualTo(LogWalk.State.DONE);
                assertThat(seen.stream().filter(ms -> ms >= fromMs).toList())
                        .isEqualTo(log.batches.stream()
                                .filter(batch -> batch.endOffset() > start)
                                .map(LogBatch::arrivalMs)
                                .filter(ms -> ms >= fromMs && ms <= fromMs + 5)
                                .toList());
            }
        }
    }

    @Test
    void findsAWindowWithoutReadingTheLogBeforeIt() {
        IntStream.rangeClosed(1, 5_000).forEach(ms -> log.write(1, ms, "a=1"));

        walk(times(4_000, 4_002));

        assertThat(seen).endsWith(4_000L, 4_001L, 4_002L);
        assertThat(log.reads).isLessThan(20);
    }

    @Test
    void beginsBeforeATransactionThatReachesIntoTheWindow() {
        IntStream.rangeClosed(1, 200).forEach(ms -> log.write(1, ms, "a=1"));
        log.markerOffset = 150;

        walk(times(140, 160));
        assertThat(seen).startsWith(1L).endsWith(160L).doesNotHaveDuplicates();
        walk(times(190, 195));
        assertThat(seen).contains(190L).doesNotContain(150L);
    }

    @Test
    void returnsToTheLogStartFromRecordsWithoutMarkers() {
        IntStream.rangeClosed(1, 200).forEach(ms -> log.write(1, ms, "a=1"));
        log.startOffset = 4;

        for (long fromMs = 1; fromMs <= 101; fromMs++) {
            walk(times(fromMs, 160).withUnmarkedEnd(100));
            assertThat(seen).startsWith(5L).endsWith(160L).doesNotHaveDuplicates();
        }
        walk(times(150, 160).withUnmarkedEnd(100));
        assertThat(seen).contains(150L).doesNotContain(100L);
        log.compactingEndOffset = 170;
        walk(times(150, 160));
        assertThat(seen).startsWith(5L);
    }

    @Test
    void anOpenTransactionBlocksOnlyAWindowThatReachesIt() {
        LongStream.of(10, 20, 30, 40).forEach(ms -> log.write(1, ms, "a=1"));
        log.openFromOffset = 2;

        assertThat(walk(times(5, 15)).state()).isEqualTo(LogWalk.State.DONE);
        assertThat(walk(times(35, 50)).state()).isEqualTo(LogWalk.State.BLOCKED);
        LogWalk blocked = walk(times(5, 35));
        assertThat(blocked.state()).isEqualTo(LogWalk.State.BLOCKED);
        assertThat(blocked.offset()).isEqualTo(2);
    }

    @Test
    void theEndOfTheLogEndsAWindowOnlyWithTheLeadersPromise() {
        log.write(1, 10, "a=1");
        log.completeUntilMs = 19;
        assertThat(walk(times(5, 20)).state()).isEqualTo(LogWalk.State.UNCONFIRMED);
        log.completeUntilMs = 20;
        assertThat(walk(times(5, 20)).state()).isEqualTo(LogWalk.State.DONE);
        log.completeUntilMs = 0;
        assertThat(walk(LogWalk.Range.ofOffsets(0, 5)).state()).isEqualTo(LogWalk.State.UNCONFIRMED);
    }

    @Test
    void onlyRecordsWithAnExactTimeEndAWindow() {
        log.write(1, 10, "a=1");
        for (int i = 0; i < 4; i++) {
            log.marker(50);
        }
        log.write(1, 51, "a=1");
        log.raiseLast();

        for (int batches = 1; batches <= 8; batches++) {
            log.batchesPerRead = batches;
            assertThat(walk(times(5, 20)).state()).isEqualTo(LogWalk.State.DONE);
            assertThat(seen).endsWith(51L);
        }
        log.write(1, 60, "a=1");
        assertThat(walk(times(5, 20)).state()).isEqualTo(LogWalk.State.DONE);
        assertThat(seen).endsWith(51L);
    }

    @Test
    void offsetsOutsideTheLogHaveNoBatches() {
        LongStream.of(10, 20, 30).forEach(ms -> log.write(1, ms, "a=1"));
        log.startOffset = 2;

        for (long start : new long[] {0, 3, 9}) {
            assertThat(walk(LogWalk.Range.ofOffsets(start, start + 2)).state()).isEqualTo(LogWalk.State.DONE);
            assertThat(seen).isEmpty();
        }
        assertThat(walk(LogWalk.Range.ofOffsets(0, 100)).state()).isEqualTo(LogWalk.State.DONE);
        assertThat(seen).containsExactly(30L);
    }

    @Test
    void aWalkAcrossAnElectionHasNotSearchedTheNewLeadersLog() {
        log.write(1, 10, "a=1");
        log.write(1, 11, "b=1");
        log.compactingEndOffset = 2;
        log.batchesPerRead = 1;
        log.leaderEpoch = 3;

        LogWalk walk = log.run(new LogWalk(FakeLog.PARTITION, LogWalk.Range.ofOffsets(0, 2), batch -> {
            log.leaderEpoch = 4;
            return true;
        }));

        assertThat(walk.unseen().orElseThrow().getLeaderEpoch()).isEqualTo(3);
    }

    @Test
    void aTruncationFailsTheWalk() {
        ReadPosition from = new ReadPosition(FakeLog.PARTITION, 0);
        ReadResult diverged =
                new ReadResult(ReadResult.Status.DIVERGED, from, from, FetchedPartition.getDefaultInstance());

        assertThatThrownBy(() -> new LogWalk(FakeLog.PARTITION, times(1, 2), batch -> true).accept(diverged))
                .hasMessageContaining("orders-0")
                .hasMessageContaining("truncated");
    }
}
