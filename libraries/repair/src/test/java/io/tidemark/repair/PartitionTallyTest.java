// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareState;
import io.tidemark.wire.RetractedOffsets;
import io.tidemark.wire.RetractedSpans;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionTallyTest {
    private FakeLog log = new FakeLog();
    private final GroupPositions groups = new GroupPositions();

    private Findings find(Selection selection, Retraction... existing) {
        Findings findings = new Findings();
        PartitionTally tally = new PartitionTally(
                FakeLog.PARTITION,
                selection,
                List.of(existing),
                findings.producers,
                groups.marks(FakeLog.PARTITION.byName()));
        LogWalk walk = new LogWalk(FakeLog.PARTITION, selection.range(1_000), batch -> {
            tally.accept(batch);
            return true;
        });
        findings.add(log.run(walk), tally, groups);
        return findings;
    }

    private static Retraction row(Findings findings, String id) {
        return findings.rows(List.of(FakeLog.PARTITION), id, "", true).get(0);
    }

    private List<Long> hidden(List<Retraction> rows) {
        HiddenRecords hidden = new HiddenRecords(rows, FakeLog.PARTITION);
        List<Long> offsets = new ArrayList<>();
        for (LogBatch batch : log.batches) {
            List<HiddenRecords.Part> parts = hidden.of(batch);
            batch.offsets(0, Long.MAX_VALUE)
                    .filter(offset -> HiddenRecords.hides(parts, offset))
                    .forEach(offsets::add);
        }
        return offsets;
    }

    @Test
    void spansTellTheirRecordsFromThoseOfAnotherHistory() {
        log.write(-1, 100, "k=shared");
        RecordBatch.setLeaderEpoch(log.write(-1, 300, "k=new").bytes(), 1);
        List<Retraction> rows = List.of(row(find(Selection.ofOffsets(0, 2, Set.of())), "r"));
        assertThat(hidden(rows)).containsExactly(0L, 1L);

        for (boolean isExact : List.of(true, false)) {
            log.batches.set(1, other(0, 300, isExact));
            assertThat(hidden(rows)).as("lost before the election").containsExactly(0L);
            log.batches.set(1, other(2, 300, isExact));
            assertThat(hidden(rows)).as("written after another election").containsExactly(0L);
        }
        log.batches.set(1, other(1, 400, false));
        assertThat(hidden(rows)).as("raised by an import").containsExactly(0L, 1L);
    }

    @Test
    void recordsWithRaisedTimesAreAlsoHiddenWhereTheyHaveTheOriginalOnes() {
        log.write(-1, 100, "k=shared");
        log.batches.add(other(1, 400, false));
        List<Retraction> rows = List.of(row(find(Selection.ofOffsets(0, 2, Set.of())), "r"));

        log.batches.set(1, other(1, 200, true));

        assertThat(hidden(rows)).containsExactly(0L, 1L);
    }

    private static LogBatch other(int leaderEpoch, long arrivalMs, boolean isExact) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.append(1, null, new byte[1], List.of());
        return new LogBatch(batch.build(1, leaderEpoch), arrivalMs, isExact, -1, false);
    }

    private record Written(long offset, long producerId, long timeMs) {}

    /** Producers 2 and 3 write transactions, of which some abort. */
    private List<Written> writeRandomly(Random random) {
        List<Written> ledger = new ArrayList<>();
        long[] commitsMs = new long[4];
        for (long nowMs = 2_000; nowMs < 4_000; nowMs += random.nextInt(40)) {
            int producer = random.nextInt(5) - 1;
            String[] records = Collections.nCopies(1 + random.nextInt(3), "k=v").toArray(String[]::new);
            long start = log.endOffset();
            long timeMs = nowMs;
            if (producer < 2) {
                log.write(producer, nowMs, records);
            } else {
                if (commitsMs[producer] < nowMs) {
                    log.marker(nowMs);
                    start++;
                    commitsMs[producer] = nowMs + random.nextInt(600);
                }
                boolean aborts = commitsMs[producer] % 4 == 0;
                timeMs = aborts ? nowMs : commitsMs[producer];
                LogBatch unused = aborts
                        ? log.abort(producer, nowMs, records.length)
                        : log.commit(producer, nowMs, timeMs, records);
            }
            for (long offset = start; offset < log.endOffset(); offset++) {
                ledger.add(new Written(offset, producer, timeMs));
            }
        }
        return ledger;
    }

    @Test
    void theSpansHideExactlyTheSelectedRecords() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            log = new FakeLog();
            List<Written> ledger = writeRandomly(random);
            Set<Long> producers = random.longs(random.nextInt(3), -1, 4).boxed().collect(Collectors.toSet());
            long from = random.nextInt(seed % 3 == 0 ? 200 : 2_400) + (seed % 3 == 0 ? 0L : 1_900L);
            long to = from + random.nextInt(seed % 3 == 0 ? 40 : 1_200);
            Selection selection = seed % 3 == 0
                    ? Selection.ofOffsets(from, to + 1, producers)
                    : Selection.ofTimes(from, to, producers);

            Findings findings = find(selection);

            List<Long> expected = ledger.stream()
                    .filter(each -> producers.isEmpty() || producers.contains(each.producerId()))
                    .filter(each -> selection.isByTime()
                            ? each.timeMs() >= from && each.timeMs() <= to
                            : each.offset() >= from && each.offset() <= to)
                    .map(Written::offset)
                    .toList();
            assertThat(hidden(findings.rows(List.of(FakeLog.PARTITION), "a", "", true)))
                    .as("seed %d", seed)
                    .isEqualTo(expected);
            assertThat(findings.records() + findings.aborted())
                    .as("seed %d", seed)
                    .isEqualTo(expected.size());
        }
    }

    @Test
    void manyProducersShareOneSpanAndRecordsThatReuseItsOffsetsStayVisible() {
        IntStream.range(0, 30).forEach(producer -> log.write(producer, 100, "k=v"));
        Retraction row = row(find(Selection.ofTimes(50, 500, Set.of())), "a");
        assertThat(row.getSpansList())
                .containsExactly(RetractedSpan.newBuilder()
                        .setEndOffset(30)
                        .setArrivedFromMs(100)
                        .setArrivedUntilMs(100)
                        .setLeaderEpoch(0)
                        .build());

        log = new FakeLog();
        log.write(0, 101, "k=v");
        assertThat(hidden(List.of(row))).isEmpty();
    }

    @Test
    void aTransactionThatCommitsLaterDoesNotMultiplyTheSpans() {
        for (int i = 0; i < 50; i++) {
            log.write(1, 100 + i, "k=bad");
            log.commit(2, 100 + i, 900, "k=good");
        }
        Findings findings = find(Selection.ofTimes(50, 500, Set.of()));

        assertThat(row(findings, "a").getSpansCount()).isEqualTo(1);
        assertThat(findings.counts.values())
                .containsExactly(new PartitionTally.Counts("orders", 0, 0, 98, 50, 0, 49, 0));
    }

    @Test
    void aSelectionBeyondTheLimitsIsRefused() {
        for (int i = 0; i <= RetractedSpans.SPANS_MAX; i++) {
            log.commit(i + 1, 100, 100, "k=bad");
            log.commit(0, 100, 900, "k=good");
        }
        log.batchesPerRead = 1_000;
        Selection selection = Selection.ofTimes(50, 500, Set.of());
        Findings findings = find(selection);

        assertThat(findings.producers.rows()).hasSize(Producers.TRACKED_MAX);
        assertThat(findings.producers.omitsCommits()).isTrue();
        assertThatThrownBy(() -> RetractionPlan.requireFit(findings, false))
                .hasMessageContaining("more than 10000 spans");
    }

    @Test
    void aSelectionThatHidesNothingNewIsRefused() {
        log.write(1, 100, "a=1", "b=1", "c=1");
        Selection two = Selection.ofOffsets(0, 2, Set.of());
        Retraction first = row(find(two), "first");

        assertThat(find(two, first).alreadyHidden()).isEqualTo(2);
        assertThat(RetractionPlan.unchanged(new Scope(List.of(FakeLog.PARTITION), two, false), find(two, first)))
                .hasMessageContaining("retraction first already hides");
        assertThat(find(Selection.ofOffsets(1, 3, Set.of()), first).alreadyHidden())
                .isEqualTo(1);
        assertThat(find(two, first.toBuilder().setReinstated(true).build()).alreadyHidden())
                .isZero();
    }

    @Test
    void onlyRetractionsThatCanShareARecordOverlap() {
        for (int i = 0; i < 3; i++) {
            log.write(1, 100, "a=1");
            log.write(2, 100, "a=1");
        }
        Retraction one = row(find(Selection.ofTimes(0, 500, Set.of(1L))), "one");
        List<Retraction> all = List.of(
                one,
                row(find(Selection.ofTimes(0, 500, Set.of(2L))), "two"),
                row(find(Selection.ofOffsets(2, 3, Set.of())), "inside"),
                row(find(Selection.ofOffsets(5, 6, Set.of())), "after"));

        assertThat(Reinstatement.overlapping(List.of(one), all)).containsExactly("inside");
    }

    @Test
    void countsWhatEachGroupHasReadAlsoInsideABatch() {
        log.write(1, 100, "a=1", "b=1", "c=1");
        log.write(2, 100, "good=1");
        log.abort(1, 100, 2);
        log.write(1, 100, "d=1", "e=1");
        CommittedOffset.Builder offset = CommittedOffset.newBuilder().setTopic("orders");
        groups.add("before", offset.setOffset(0).build());
        groups.add("inside", offset.setOffset(2).build());
        groups.add("past", offset.setOffset(8).build());
        groups.add(
                "share",
                offset.setOffset(1)
                        .setShare(ShareState.newBuilder()
                                .addRanges(ShareRange.newBuilder()
                                        .setFirstOffset(3)
                                        .setEndOffset(7)))
                        .build());

        assertThat(find(Selection.ofTimes(0, 500, Set.of(1L))).readers.values())
                .containsExactly(
                        new GroupPositions.Reader("inside", false, 2),
                        new GroupPositions.Reader("past", false, 5),
                        new GroupPositions.Reader("share", true, 2));
    }

    @Test
    void findsTheRecordsThatASelectionLeavesOfATransaction() {
        LogBatch earlier = log.commit(1, 90, 95, "a=0");
        LogBatch batch = log.commit(1, 100, 200, "a=1", "b=1");
        LogBatch foreign = log.commit(2, 100, 200, "c=1");
        Selection half = Selection.ofOffsets(1, 2, Set.of());
        Producers producers = find(half).producers;
        HiddenRecords none = new HiddenRecords(List.of(), FakeLog.PARTITION);
        HiddenRecords rest =
                new HiddenRecords(List.of(row(find(Selection.ofOffsets(2, 3, Set.of())), "a")), FakeLog.PARTITION);

        assertThat(TransactionParts.leavesPart(producers, half, none, batch)).isTrue();
        assertThat(TransactionParts.leavesPart(producers, half, rest, batch)).isFalse();
        assertThat(TransactionParts.leavesPart(producers, Selection.ofOffsets(1, 3, Set.of()), none, batch))
                .isFalse();
        assertThat(TransactionParts.leavesPart(producers, null, none, earlier)).isFalse();
        assertThat(TransactionParts.leavesPart(producers, null, none, foreign)).isFalse();
    }

    @Test
    void aBatchWithoutItsCommitTimeIsLeftOverUnlessAnEarlierCommitFollowsIt() {
        log.write(1, 1_000, "old=1");
        LogBatch earlier = log.commit(1, 2_000, 2_000, "a=0");
        LogBatch compacted = log.write(1, 3_000, "a=1");
        log.commit(1, 3_000, 5_000, "b=1");
        Selection window = Selection.ofTimes(4_000, 6_000, Set.of());
        TransactionParts parts = new TransactionParts(find(window).producers);
        HiddenRecords none = new HiddenRecords(List.of(), FakeLog.PARTITION);

        parts.accept(FakeLog.PARTITION.byName(), window, none, log.batches.get(0));
        parts.accept(FakeLog.PARTITION.byName(), window, none, earlier);
        parts.accept(FakeLog.PARTITION.byName(), window, none, log.batches.get(3));
        assertThat(parts.torn()).isEmpty();
        parts.accept(FakeLog.PARTITION.byName(), window, none, compacted);
        assertThat(parts.torn()).containsExactly(FakeLog.PARTITION.byName());
    }

    @Test
    void aSampleIsShortTextThatEndsAtACharacter() {
        assertThat(Producers.text(ByteBuffer.wrap(FakeLog.bytes("x" + "é".repeat(100)))))
                .isEqualTo("x" + "é".repeat(39) + "...");
        assertThat(Producers.text(ByteBuffer.wrap(new byte[] {0, (byte) 0xFF}))).isEqualTo("(2 bytes, not text)");
    }

    @Test
    void aProducersSpansCountTheirRecordsBeyondOneChange() {
        LogBatch batch = log.write(1, 100, "k=v");
        SpanBuilder spans = new SpanBuilder(0, true);
        for (long offset = 0; offset < 300_000 * 50L; offset += 50) {
            spans.hide(offset, offset + 1, batch);
            spans.keep(2);
        }
        Findings findings = new Findings();
        findings.spans.add(FakeLog.PARTITION.byName(), spans);

        List<Retraction> rows = findings.rows(List.of(FakeLog.PARTITION), "a", "", true);

        assertThat(new RetractedOffsets.Index(rows)
                        .of(FakeLog.PARTITION.topicId(), 0)
                        .count(0, Long.MAX_VALUE))
                .isEqualTo(300_000);
        assertThat(rows).allMatch(row -> row.getFormat() == 0);
        assertThat(rows).allMatch(row -> row.getSerializedSize() < RetractedSpans.REQUEST_MAX_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"0, 3", "0, 50", "4294000000, 50"})
    void oneRetractionHoldsAMillionScatteredRecords(long firstOffset, int distance) {
        LogBatch batch = log.write(1, 100, "k=v");
        SpanBuilder spans = new SpanBuilder(0, false);
        Random random = new Random(1);
        long[] offsets = LongStream.range(0, 1_000_000)
                .map(i -> firstOffset + i * distance + random.nextInt(distance))
                .toArray();
        for (long offset : offsets) {
            spans.hide(offset, offset + 1, batch);
            spans.keep(1);
        }
        Findings findings = new Findings();
        findings.spans.add(FakeLog.PARTITION.byName(), spans);
        assertThat(findings.spans.fit(false)).isFalse();
        assertThat(findings.spans.fit(true)).isTrue();

        List<Retraction> rows = findings.rows(List.of(FakeLog.PARTITION), "a", "", true);

        assertThat(rows).allSatisfy(row -> {
            assertThat(row.getSerializedSize()).isLessThan(RetractedSpans.REQUEST_MAX_BYTES);
            assertThat(RetractedSpans.idOf(row)).isEqualTo("a");
        });
        assertThat(rows).extracting(Retraction::getId).doesNotHaveDuplicates();
        RetractedOffsets hidden = new RetractedOffsets.Index(rows).of(FakeLog.PARTITION.topicId(), 0);
        assertThat(hidden.count(0, Long.MAX_VALUE)).isEqualTo(offsets.length);
        for (int i = 0; i < offsets.length; i += 997) {
            assertThat(hidden.count(0, offsets[i])).isEqualTo(i);
            assertThat(hidden.count(offsets[i], offsets[i] + 1)).isOne();
        }
    }
}
