// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.Window;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        new KeySearch(log::run, FakeLog.PARTITION, selection, selection.range(50), null).run(bytesMax, history -> {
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
    void ignoresTheHeaderOfARevertThatAnApplicationHasPassedOn() {
        ByteBuffer key = ByteBuffer.wrap(FakeLog.bytes("a"));
        KeyHistory.Value value = new KeyHistory.Value(
                log.write(1, 300, "a=1").records().iterator().next());
        RevertMarks elsewhere = new RevertMarks(new TransferPartition("orders", FakeLog.PARTITION.topicId(), 1));

        log.write(310, key, value, elsewhere.headers(key, value, 0));
        assertThat(search()).isEmpty();
        log.write(320, key, value, FakeLog.MARKS.headers(key, new KeyHistory.Value(null), 0));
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
        KeyHistory history = new KeyHistory(BAD, FakeLog.MARKS, KeyHistory.Shard.ALL, KeySearch.BYTES_MAX);
        backup.forEach(batch -> history.findKeys(batch, false));
        log.batches.forEach(batch -> history.findKeys(batch, true));
        log.batches.forEach(history::findValues);
        history.judge(0, log.compactingEndOffset, 0);
        backup.forEach(batch -> history.findLostValues(batch, 0));
        history.trust(backup.isEmpty() ? 0 : backup.get(backup.size() - 1).endOffset());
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
}
