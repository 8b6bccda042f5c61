// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.Window;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeySearchTest {
    private static final Selection BAD = Selection.ofTimes(100, 200, Set.of(9L));

    private FakeLog log = new FakeLog();
    private int shards;

    static String text(ByteBuffer key) {
        return StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    }

    static String text(KeyHistory.Value value) {
        return value.bytes == null ? "deleted" : new String(value.bytes, StandardCharsets.UTF_8);
    }

    private static Map<String, String> results(KeyHistory history) {
        Map<String, String> found = new TreeMap<>();
        history.values().forEach((key, value) -> found.put(text(key), text(value)));
        history.unknownKeys().forEach(key -> found.put(text(key), "?"));
        return found;
    }

    private Map<String, String> search(Selection selection, long bytesMax) {
        Map<String, String> found = new TreeMap<>();
        new KeySearch(log::run, FakeLog.PARTITION, selection, List.of(), null).run(bytesMax, history -> {
            found.putAll(results(history));
            shards++;
        });
        return found;
    }

    private Map<String, String> search() {
        return search(BAD, KeySearch.BYTES_MAX);
    }

    @Test
    void findsTheLastGoodValueOfEachKeyThatHasNoNewerOne() {
        log.write(1, 10, "old=1", "between=1", "fixed=1", "erased=1", "gone=1", "untouched=1");
        log.write(1, 20, "gone");
        log.abort(2, 30, 2);
        log.write(9, 110, "old=bad", "between=bad", "fixed=bad", "erased", "gone=bad", "new=bad");
        log.write(1, 120, "between=2");
        log.write(9, 130, "between=bad", "old=bad");
        log.write(9, 300, "fixed=2");

        assertThat(search())
                .isEqualTo(Map.of("old", "1", "between", "2", "erased", "1", "gone", "deleted", "new", "deleted"));
    }

    @Test
    void offsetsSelectInsideABatch() {
        log.write(1, 10, "a=1", "b=1", "a=2", "b=2");

        assertThat(search(Selection.ofOffsets(2, 3, Set.of()), KeySearch.BYTES_MAX))
                .isEqualTo(Map.of("a", "1"));
    }

    @Test
    void compactionMattersOnlyOnceItHasReachedTheBadRecord() {
        log.write(1, 10, "a=1", "other=1");
        log.write(1, 20, "other=2");
        log.write(9, 110, "a=bad", "new=bad");

        log.compact(3);
        assertThat(search()).isEqualTo(Map.of("a", "1", "new", "?"));
        log.compact(4);
        assertThat(search()).isEqualTo(Map.of("a", "?", "new", "?"));
        log.compactingEndOffset = 0;
        assertThat(search()).as("compacted by another replica").isEqualTo(Map.of("a", "?", "new", "?"));
    }

    @Test
    void aLeaderThatHasCompactedPartOfACompactedCopyEstablishesNothing() {
        LogBatch copiedEarly = log.write(1, 10, "stale=1");
        log.write(1, 20, "a=1", "stale=2");
        log.write(9, 110, "a=bad", "stale=bad");
        log.compact(5);
        log.batches.set(0, copiedEarly);
        log.compactingEndOffset = 3;
        log.leaderEpoch = 1;

        assertThat(search()).isEqualTo(Map.of("a", "?", "stale", "?"));
    }

    @Test
    void findsTheValuesThatAnUnfinishedRevertHasOverwritten() {
        log.write(9, 110, "a=bad", "done=bad", "later=bad", "again=bad");
        log.write(1, 300, "a=newer", "later=newer", "again=newer");
        List.of("a", "done", "later", "again").forEach(key -> log.revert(310, key, 4));
        log.write(1, 320, "later=newest");
        assertThat(search()).isEqualTo(Map.of("a", "newer", "again", "newer"));

        log.revert(330, "again", log.endOffset());
        assertThat(search()).isEqualTo(Map.of("a", "newer"));
    }

    @Test
    void anOverwrittenValueThatCompactionHasRemovedIsLost() {
        log.write(9, 110, "a=bad", "done=bad");
        log.revert(290, "done", 2);
        log.write(1, 300, "a=newer");
        log.revert(310, "a", 2);
        List<LogBatch> backup = List.copyOf(log.batches);
        log.compact(log.endOffset());

        assertThat(search()).isEqualTo(Map.of("a", "?"));
        assertThat(results(searchWithBackup(backup))).isEqualTo(Map.of("a", "newer"));
    }

    @Test
    void aRevertIsInDoubtOnlyIfItFollowsTheVisibleSelectedRecords() {
        log.write(9, 110, "a=bad", "b=bad");
        log.revert(120, "a", 2);
        log.revert(120, "b", 2);
        log.write(1, 130, "a=newer");
        log.compact(log.endOffset());
        assertThat(losses()).as("a repetition").singleElement().asString().contains("the key b in orders-0");

        log.write(1, 140, "c=1");
        log.write(9, 150, "c=bad");
        assertThat(losses()).as("a later incident").isEmpty();
    }

    private List<String> losses() {
        RevertProblems problems = new RevertProblems();
        new KeySearch(log::run, FakeLog.PARTITION, BAD, List.of(), null)
                .run(KeySearch.BYTES_MAX, history -> problems.addLosses(FakeLog.PARTITION, history));
        problems.judgeReverts();
        return problems.losses().stream().map(loss -> loss.getMessage()).toList();
    }

    @Test
    void ignoresTheHeaderOfARevertThatAnApplicationHasReplayed() {
        KeyHistory.Value good = FakeLog.valueOf(log.write(1, 10, "a=1"));
        log.write(9, 110, "a=bad");
        KeyHistory.Value reverted = FakeLog.valueOf(log.revert(300, key("a"), good, 2));
        log.write(1, 310, "a=2");

        for (long producerId : new long[] {1, -1}) {
            log.write(producerId, 320, key("a"), reverted, reverted.headers);
            assertThat(search()).isEmpty();
        }
    }

    private static ByteBuffer key(String text) {
        return ByteBuffer.wrap(FakeLog.bytes(text));
    }

    /** Returns what it has written. */
    private Map<String, String> revert(long arrivalMs, Selection selection) {
        Map<String, String> found = new TreeMap<>();
        new KeySearch(log::run, FakeLog.PARTITION, selection, List.of(), null).run(KeySearch.BYTES_MAX, history -> {
            found.putAll(results(history));
            history.values().forEach((key, value) -> log.revert(arrivalMs, key, value, history.endOffset()));
        });
        return found;
    }

    @Test
    void aSecondRevertReplacesTheBadValueThatTheFirstHasAppended() {
        for (Selection second : List.of(
                Selection.ofTimes(100, 200, Set.of(8L)),
                Selection.ofTimes(100, 200, Set.of()),
                Selection.ofOffsets(1, 3, Set.of()))) {
            log = new FakeLog();
            log.write(1, 10, "a=good");
            log.write(8, 105, "a=missed", "new=missed");
            log.write(9, 110, "a=bad", "new=bad");
            assertThat(revert(300, BAD)).isEqualTo(Map.of("a", "missed", "new", "missed"));

            assertThat(revert(310, second)).isEqualTo(Map.of("a", "good", "new", "deleted"));
            assertThat(revert(320, second)).isEmpty();
            assertThat(revert(330, BAD)).isEmpty();
        }
    }

    @Test
    void aBadValueThatARevertHasAppendedIsFoundAfterCompaction() {
        log.write(1, 10, "a=good");
        log.write(8, 105, "a=missed");
        log.write(9, 110, "a=bad");
        revert(300, Selection.ofOffsets(2, 3, Set.of()));
        log.compact(log.endOffset());

        assertThat(search(Selection.ofTimes(100, 200, Set.of(8L)), KeySearch.BYTES_MAX))
                .isEqualTo(Map.of("a", "?"));
    }

    @Test
    void selectingOnlyTheRecordsOfARevertTakesItBack() {
        log.write(1, 10, "a=1");
        log.write(9, 110, "a=2");
        revert(300, BAD);

        assertThat(revert(310, Selection.ofTimes(300, 300, Set.of()))).isEqualTo(Map.of("a", "2"));
    }

    @Test
    void revertsOfGrowingSelectionsEndAsOneRevertOfAllWould() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            log = new FakeLog();
            Map<String, String> expected = new TreeMap<>();
            Set<Long> bad = new HashSet<>();
            long ms = 100;
            for (long missed = 7; missed <= 9; missed++) {
                for (int i = 0; i < 8; i++) {
                    String key = "k" + random.nextInt(4);
                    long producerId = 6L + random.nextInt(4);
                    log.write(producerId, ++ms, key + "=" + ms);
                    expected.merge(
                            key,
                            producerId == 6 ? "" + ms : "deleted",
                            (old, now) -> now.equals("deleted") ? old : now);
                }
                bad.add(missed);
                revert(++ms, Selection.ofTimes(100, ms, Set.copyOf(bad)));
            }

            Map<String, String> state = new TreeMap<>();
            log.batches.forEach(batch -> state.put(
                    text(ByteBuffer.wrap(Objects.requireNonNull(
                            batch.records().iterator().next().keyCopy()))),
                    text(FakeLog.valueOf(batch))));
            assertThat(state).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void findsTheKeysOfATransactionHoweverLongItLasted() {
        log.write(1, 10, "a=1", "b=1");
        log.commit(9, 20, 90_000_000, "a=bad");
        IntStream.range(0, 20).forEach(i -> log.write(1, 30 + i, "other=1"));
        log.commit(9, 90_000_000, 90_000_000, "b=bad");

        assertThat(search(Selection.ofTimes(90_000_000, 90_000_001, Set.of()), KeySearch.BYTES_MAX))
                .isEqualTo(Map.of("a", "1", "b", "1"));
    }

    @Test
    void leavesARevertThatPrecededTheSelectionAlone() {
        log.write(1, 10, "other=1");
        log.revert(20, "a", 0);
        log.write(1, 30, "other=2");
        log.compact(log.endOffset());

        assertThat(search()).isEmpty();
    }

    @Test
    void anEarlierValueThatRetentionHasDeletedStaysDeleted() {
        log.write(1, 10, "a=1");
        log.write(9, 110, "a=bad");
        log.startOffset = 1;

        assertThat(search()).isEqualTo(Map.of("a", "deleted"));
    }

    @Test
    void keysThatExceedTheMemoryAreSearchedInShards() {
        IntStream.range(0, 100).forEach(key -> log.write(1, 10, "k" + key + "=" + "v".repeat(key)));
        IntStream.range(0, 100).forEach(key -> log.write(9, 110, "k" + key + "=bad"));
        Map<String, String> atOnce = search();

        assertThat(search(BAD, 4_000)).isEqualTo(atOnce).hasSize(100);
        assertThat(shards).isGreaterThan(10);
    }

    /** A backup has these first batches of the log. */
    private KeyHistory searchWithBackup(List<LogBatch> backup) {
        KeyHistory history =
                new KeyHistory(BAD, 0, new HiddenRecords(List.of(), FakeLog.PARTITION), KeySearch.BYTES_MAX);
        backup.forEach(batch -> history.findKeys(batch, false));
        log.batches.forEach(batch -> history.findKeys(batch, true));
        log.batches.forEach(history::findValues);
        history.judge(0, log.compactingEndOffset, 0);
        backup.forEach(batch -> history.findLostValues(batch, 0));
        history.trust(backup.isEmpty() ? 0 : backup.get(backup.size() - 1).endOffset());
        history.trustTombstones(
                backup.isEmpty() ? 0 : backup.get(backup.size() - 1).endOffset());
        return history;
    }

    @Test
    void neverGivesAWrongValueWhateverWasCompactedOrBackedUp() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            log = new FakeLog();
            Map<String, String> good = new HashMap<>();
            Map<String, String> expected = new TreeMap<>();
            for (int ms = 10; ms < 230; ms += 1 + random.nextInt(12)) {
                String key = "k" + random.nextInt(8);
                boolean deletes = random.nextInt(5) == 0;
                LogBatch batch = log.write(random.nextBoolean() ? 9 : 1, ms, deletes ? key : key + "=" + ms);
                if (RecordBatch.producerId(batch.bytes()) == 9 && ms >= 100 && ms <= 200) {
                    expected.put(key, good.getOrDefault(key, "deleted"));
                } else {
                    good.put(key, deletes ? "deleted" : "" + ms);
                    expected.remove(key);
                }
            }
            List<LogBatch> all = List.copyOf(log.batches);
            assertThat(search()).as("seed %d", seed).isEqualTo(expected);

            log.compact(random.nextInt(all.size() + 1));
            if (seed % 10 == 0) {
                assertThat(search(BAD, 1)).as("seed %d, in shards", seed).isEqualTo(search());
            }
            assertThat(results(searchWithBackup(all))).as("seed %d", seed).isEqualTo(expected);
            for (Map<String, String> found :
                    List.of(search(), results(searchWithBackup(all.subList(0, random.nextInt(all.size())))))) {
                found.replaceAll((key, value) -> value.equals("?") ? expected.get(key) : value);
                assertThat(found).as("seed %d", seed).isEqualTo(expected);
            }
        }
    }

    @Test
    void onlyABackupShowsTheKeyOfAnExpiredTombstone() {
        log.write(1, 10, "a=1");
        log.write(9, 110, "a");
        log.write(1, 300, "other=1");
        List<LogBatch> backup = List.copyOf(log.batches);
        log.batches.set(0, new LogBatch(CompactedBatches.placeholder(0, 2, 0, true), 110, true, -1, true));
        log.batches.remove(1);
        log.compactingEndOffset = 2;

        assertThat(searchWithBackup(List.of()).mayLackKeys()).isTrue();
        assertThat(searchWithBackup(backup).mayLackKeys()).isFalse();
        assertThat(results(searchWithBackup(backup))).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void aBackupIsTrustedUpToItsFirstGapThatTheBadWritesMayHaveCaused() {
        List<Gap> gaps = List.of(
                new Gap(Gap.Cause.COMPACTED, 0, 10, new Window(0, 50)),
                new Gap(Gap.Cause.COMPACTED, 20, 30, new Window(80, 150)));
        Timeline timeline = new Timeline(1, new UUID(1, 1), 0, 0, 0, 0, 40, 0, 500, gaps, Timeline.Resume.opened(0, 0));

        assertThat(BackedUpLog.trustedEndOffset(timeline, 40, 0)).isZero();
        assertThat(BackedUpLog.trustedEndOffset(timeline, 99, 0)).isEqualTo(20);
        assertThat(BackedUpLog.trustedEndOffset(timeline, 151, 0)).isEqualTo(40);
    }

    @Test
    void aCopyThatBeganAgainReplacesItsPredecessorOnlyIfItHasMoreOrIsOfAnotherHistory() {
        Timeline first = copy(0, 10, 50, List.of(), List.of());
        List<Gap> compacted = List.of(new Gap(Gap.Cause.COMPACTED, 0, 30, new Window(51, 150)));
        Timeline again = copy(51, 40, 200, compacted, List.of());
        Timeline third =
                copy(201, 50, 300, List.of(new Gap(Gap.Cause.COMPACTED, 0, 50, new Window(201, 290))), List.of());
        Timeline truncated = copy(60, 40, 200, compacted, List.of());
        Timeline elected = copy(51, 40, 200, compacted, List.of(new Window(51, 70)));

        assertThat(BackedUpLog.best(List.of(first, again, third), 99)).contains(first);
        assertThat(BackedUpLog.best(List.of(first, again, third), 151)).contains(again);
        assertThat(BackedUpLog.best(List.of(first, again, third), 250)).contains(again);
        assertThat(BackedUpLog.best(List.of(first, truncated), 99)).contains(truncated);
        assertThat(BackedUpLog.best(List.of(first, elected), 99)).contains(elected);
    }

    private static Timeline copy(long fromMs, long endOffset, long untilMs, List<Gap> gaps, List<Window> elected) {
        Timeline.Unread unread = new Timeline.Unread(null, -1, List.of(), elected);
        Timeline.Resume resume = new Timeline.Resume(0, 0, 0, fromMs, 1, 1, null, null, null, unread);
        return new Timeline((int) fromMs, new UUID(1, 1), 0, fromMs, 0, 0, endOffset, 0, untilMs, gaps, resume);
    }

    @Test
    void shardsReadTheLogNoMoreOftenForMoreKeys() {
        IntStream.range(0, 900).forEach(key -> log.write(1, 10, "k" + key + "=1"));
        IntStream.range(0, 900).forEach(key -> log.write(9, 110, "k" + key + "=bad"));
        search();
        int atOnce = log.reads;
        log.reads = 0;

        assertThat(search(BAD, 10_000)).hasSize(900);
        assertThat(log.reads).isLessThanOrEqualTo(atOnce);
    }
}
