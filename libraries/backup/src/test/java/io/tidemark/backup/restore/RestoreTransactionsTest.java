// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A restore has exactly the transactions that had committed by its time, in all partitions and in the group offsets. */
class RestoreTransactionsTest extends TransactionalSource {
    private static final long SKEW_MS = 15;

    @Test
    void everyMillisecondHasWholeTransactionsWhateverTheCoordinatorsClockSays() {
        Random random = new Random(1);
        List<Open> open = new ArrayList<>();
        TreeMap<Long, Long> offsetsByTime = new TreeMap<>();
        source.backUp();
        source.shiftClock(2 * SKEW_MS);
        long firstMs = writePlain(0);
        for (int number = 1; number <= 12; number++) {
            open.add(begin(number));
            writePlain(number);
            while (!open.isEmpty() && (random.nextBoolean() || number % 4 == 0)) {
                long commitMs = source.nowMs() + random.nextLong(-SKEW_MS, SKEW_MS);
                commit(open.remove(random.nextInt(open.size())), commitMs);
            }
            if (number % 4 == 0) {
                long commitMs = source.nowMs() - random.nextLong(SKEW_MS);
                commitOffset(number / 4, commitMs);
                offsetsByTime.put(commitMs, number / 4L);
                source.backUp();
            }
        }
        source.shiftClock(SKEW_MS);
        long lastMs = source.backUp();

        for (long timeMs = firstMs; timeMs <= lastMs; timeMs++) {
            long atMs = timeMs;
            TargetModel target = restore(RestoreOptions.defaults().withTime(timeMs));
            assertThat(keys(target))
                    .as("at %d ms", timeMs - firstMs)
                    .containsExactlyInAnyOrderElementsOf(effectiveMs.entrySet().stream()
                            .filter(key -> key.getValue() <= atMs)
                            .map(Map.Entry::getKey)
                            .toList());
            // Before its first commit, the group starts at the beginning.
            assertThat(offsets(target))
                    .containsExactly(offsetsByTime.headMap(timeMs, true).descendingMap().values().stream()
                            .findFirst()
                            .orElse(0L));
        }
    }

    @Test
    void theResultShowsWhereATransactionThatCommittedLaterBegins() {
        source.backUp();
        commit(begin(1), source.nowMs());
        Open open = begin(2);
        long timeMs = writePlain(0);
        source.shiftClock(1_000);
        long commitMs = source.nowMs();
        commit(open, commitMs);
        source.backUp();

        assertThat(restoredDebitsAt(timeMs))
                .extracting(RestoreResult.Partition::discardedFromOffset, RestoreResult.Partition::endOffset)
                .containsExactly(1L, 3L);
        assertThat(restoredDebitsAt(commitMs).discardedFromOffset()).isEqualTo(3);
    }

    private RestoreResult.Partition restoredDebitsAt(long timeMs) {
        RestoreResult result = Restore.prepare(
                        source.repository(),
                        new TargetModel(),
                        RestoreOptions.defaults().withTime(timeMs))
                .run();
        return Objects.requireNonNull(result.topics().get("debits")).get(0);
    }

    @Test
    void noTimeIsRestorableUntilTheReplacementOfACompactedRecordHasCommitted() {
        debits.configs.put("cleanup.policy", "compact");
        source.backUp();
        commit(begin(1), source.nowMs());
        Open replacement = begin(2);
        long commitMs = source.nowMs() + CommitTimes.CLOCK_ERROR_MS - 10;
        commit(replacement, commitMs);
        debits.compactFirstBatch();
        source.shiftClock(1_000);

        assertRestorableOnlyAfter(commitMs, "credits1", "debits2", "credits2");
    }

    @Test
    void norUntilATransactionWhoseCommitTimeWasCompactedAwayHasEnded() {
        debits.configs.put("cleanup.policy", "compact");
        source.backUp();
        Open transaction = begin(1);
        source.shiftClock(500);
        long commitMs = source.nowMs();
        commit(transaction, commitMs);
        RecordBatch.setProducer(transaction.batches().get(0), 1, (short) 0, 0);
        writePlain(0);
        debits.logs.get(0).cleanedEnd = 2;
        source.shiftClock(1_000);

        assertRestorableOnlyAfter(commitMs, "debits1", "plain0", "credits1");
    }

    private void assertRestorableOnlyAfter(long commitMs, String... keys) {
        source.backUp();
        RestoreOptions before = RestoreOptions.defaults().withTime(commitMs - 1);

        assertThat(Restore.prepare(source.repository(), new TargetModel(), before)
                        .plan()
                        .problems())
                .anyMatch(line -> line.contains("compacted before the backup read them"));
        assertThat(warnings(before.with(RestoreOptions.Flag.ALLOW_GAPS)))
                .anyMatch(line -> line.contains("restored in part"));
        assertThat(warnings(RestoreOptions.defaults())).isEmpty();
        assertThat(keys(restore(RestoreOptions.defaults()))).containsExactlyInAnyOrder(keys);
    }

    @Test
    void pendingOffsetsHoldTheRecoveryPointBackAcrossRuns() {
        writePlain(0);
        source.backUp();
        source.shiftClock(1_000);
        long pendingMs = setPending(true);
        long commitMs = source.nowMs();
        source.shiftClock(5_000);

        for (int run = 0; run < 2; run++) {
            backUpUntilStuck();
            assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                    .isLessThan(pendingMs);
        }
        commitOffset(1, commitMs);
        setPending(false);
        source.backUp();

        assertThat(offsets(restore(RestoreOptions.defaults().withTime(commitMs - 1))))
                .containsExactly(0L);
        assertThat(offsets(restore(RestoreOptions.defaults().withTime(commitMs))))
                .containsExactly(1L);
    }

    @Test
    void afterARepairTheDefaultTimePrecedesTheCommitOfALostOffset() {
        commit(begin(1), source.nowMs());
        long keptMs = source.backUp();
        Open second = begin(2);
        long commitMs = source.nowMs();
        commit(second, commitMs);
        setPending(true);
        backUpUntilStuck();
        List<String> earlierPacks = Stored.keys(source.store, Layout.PACKS);
        commitOffset(1, commitMs);
        setPending(false);
        source.backUp();
        Stored.keys(source.store, Layout.PACKS).stream()
                .filter(key -> !earlierPacks.contains(key))
                .forEach(source.store::delete);

        Repair.run(source.store, null);

        assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                .isBetween(keptMs, commitMs - 1);
        assertThat(keys(restore(RestoreOptions.defaults()))).containsExactlyInAnyOrder("debits1", "credits1");
    }
}
