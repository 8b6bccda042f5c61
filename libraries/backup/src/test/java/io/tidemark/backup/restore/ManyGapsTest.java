// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application deletes its consumed records before the backup reads them, again and again. */
@Tag("ci")
class ManyGapsTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog log = source.define("repartition", 1, Map.of());

    /** The log's start and end at each reported point. */
    private final NavigableMap<Long, List<Long>> points = new TreeMap<>();

    private final List<Long> lostTimes = new ArrayList<>();

    @Test
    void everyReportedPointStaysRestorableAndNoLostTimeBecomesSo() {
        purgeBetweenRuns(20);

        assertThat(List.of(Layout.CHECKPOINTS, Layout.COMMITS, Layout.INDEXES))
                .allMatch(prefix -> newestVersion(prefix) == 4);
        assertRestorable(points);
        assertThat(lostTimes).allSatisfy(timeMs -> assertThat(plan(timeMs).problems())
                .singleElement()
                .asString()
                .contains("were deleted before the backup read them"));
        assertThat(Stored.catalog(store).timelines().get(0).gaps()).hasSize(20);
        assertThat(Repository.open(store, null).state().timelines().get(0).gaps())
                .hasSize(16);
        Stored.assertEquals(store, source);
    }

    @Test
    @Tag("full")
    void gapsFromCompactionDoNotSpreadEither() {
        ModelLog users = source.define("users", 1, Map.of("cleanup.policy", "compact,delete"));
        Map<Long, Map<String, String>> tables = new TreeMap<>();
        for (int i = 0; i < 40; i++) {
            users.append("a", "lost");
            lostTimes.add(source.nowMs());
            users.append("a", "v" + i);
            if (i % 3 == 2) {
                users.trim(users.endOffset() - 1);
            } else {
                users.compact(false);
            }
            tables.put(source.backUp(store).lastRestorableMs(), ModelLog.table(users.batches()));
        }

        tables.forEach((timeMs, table) -> {
            assertThat(plan(timeMs).problems()).isEmpty();
            List<ArrivedBatch> stored = Stored.batches(store, "users", timeMs);
            assertThat(ModelLog.table(stored)).isEqualTo(table);
        });
        assertThat(lostTimes).noneMatch(timeMs -> isListed(Stored.catalog(store), timeMs));
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }

    @Test
    @Tag("full")
    void aPruneGivesUpOnlyThePointsBeforeItsCutoff() {
        purgeBetweenRuns(40);
        long cutoffMs = List.copyOf(points.keySet()).get(10);

        Prune.run(Repository.open(store, null), cutoffMs, Duration.ZERO);
        purgeBetweenRuns(20);

        assertRestorable(points.tailMap(cutoffMs, true));
        assertThat(points.headMap(cutoffMs).keySet()).noneMatch(timeMs -> isListed(Stored.catalog(store), timeMs));
        Stored.assertEquals(store, source);
    }

    @Test
    void theLastPointStandsWhileThePartitionsHaveNoTimeInCommon() {
        ModelLog other = source.define("other", 1, Map.of());
        long pointMs = purgeBetweenRuns(1);
        other.setOffline(true);
        List<Long> reported = new ArrayList<>();

        follow(24, progress -> reported.add(progress.lastRestorableMs()));

        assertThat(reported).containsOnly(pointMs);
        other.setOffline(false);
        purgeBetweenRuns(2);
        assertRestorable(points);
        Stored.assertEquals(store, source);
    }

    @Test
    @Tag("full")
    void aRepairGivesUpOnlyThePointsThatNeedTheLostPacks() {
        purgeBetweenRuns(40);
        List<Pack> packs = new ArrayList<>();
        Repository.open(store, null).packs().forEach(packs::add);
        List<Long> times = List.copyOf(points.keySet());
        List<Integer> lost = List.of(3, 10, 30, 35);
        lost.forEach(run -> store.delete(packs.get(run).key()));
        assertThat(Stored.verify(store).losses()).hasSize(lost.size());

        assertThat(Repair.run(store, null).problems()).isEmpty();
        purgeBetweenRuns(20);

        for (int run : lost) {
            points.remove(times.get(run));
            assertThat(isListed(Stored.catalog(store), times.get(run))).isFalse();
        }
        assertRestorable(points);
        Stored.assertEquals(store, source);
    }

    @Test
    @Tag("full")
    void theGapsOfManyPartitionsDoNotFillTheCatalog() {
        source.define("repartition", 4_000, Map.of());
        for (int i = 0; i < 20; i++) {
            source.logs("repartition").forEach(this::purge);
            points.put(source.backUp(store).lastRestorableMs(), List.of(log.startOffset(), log.endOffset()));
        }

        Catalog catalog = Stored.catalog(store);
        assertThat(points.keySet()).allMatch(timeMs -> isListed(catalog, timeMs));
    }

    @Test
    @Tag("full")
    void aDayOfPurgesLeavesTheCheckpointSmall() {
        long firstMs = purgeBetweenRuns(1);

        follow(3_000, progress -> {
            if (progress.lastRestorableMs() == source.nowMs() && progress.gaps() % 200 == 0) {
                points.put(source.nowMs(), List.of(log.startOffset(), log.endOffset()));
            }
        });

        assertThat(points).hasSizeGreaterThan(10).containsKey(firstMs);
        assertRestorable(points);
        store.forEach(Layout.CHECKPOINTS, each -> assertThat(each.sizeBytes()).isLessThan(4096));
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }

    /** Follows the source, and purges after every second commit. */
    private void follow(int purges, Consumer<BackupProgress> observer) {
        AtomicReference<Runnable> stop = new AtomicReference<>(() -> {});
        BackupOptions options = ModelSource.QUICK.withInterval(Duration.ofMillis(1));
        try (Backup backup = Backup.create(source, store, options.withListener(new BackupListener() {
            private long commits;
            private long made;

            @Override
            public void onProgress(BackupProgress progress) {
                observer.accept(progress);
                if (progress.gaps() == purges) {
                    Objects.requireNonNull(stop.get()).run();
                } else if (progress.gaps() == made && progress.commits() > commits + 1) {
                    commits = progress.commits();
                    made++;
                    purge(log);
                }
            }
        }))) {
            stop.set(backup::stop);
            backup.follow();
        }
    }

    private long purgeBetweenRuns(int runs) {
        if (points.isEmpty()) {
            source.backUp(store);
        }
        for (int i = 0; i < runs; i++) {
            purge(log);
            assertThat(source.backUp(store).lastRestorableMs()).isEqualTo(source.nowMs());
            points.put(source.nowMs(), List.of(log.startOffset(), log.endOffset()));
        }
        return source.nowMs();
    }

    private void purge(ModelLog partition) {
        partition.fill(3);
        lostTimes.add(source.nowMs());
        partition.trim(partition.endOffset() - 2);
    }

    private void assertRestorable(Map<Long, List<Long>> expected) {
        Catalog catalog = Stored.catalog(store);
        expected.forEach((timeMs, offsets) -> {
            RestorePlan plan = plan(timeMs);
            assertThat(plan.problems()).isEmpty();
            assertThat(plan.omissions()).isEmpty();
            LogRange range =
                    plan.topics().get(plan.topics().size() - 1).partitions().get(0);
            assertThat(List.of(range.startOffset(), range.endOffset())).isEqualTo(offsets);
            assertThat(isListed(catalog, timeMs)).isTrue();
        });
    }

    private RestorePlan plan(long timeMs) {
        return Restore.prepare(
                        Repository.open(store, null),
                        new TargetModel(),
                        RestoreOptions.defaults().withTime(timeMs))
                .plan();
    }

    private int newestVersion(String prefix) {
        return Stored.keys(store, prefix).stream()
                .mapToInt(key -> ByteBuffer.wrap(store.get(key)).getInt(Integer.BYTES))
                .max()
                .orElseThrow();
    }

    private static boolean isListed(Catalog catalog, long timeMs) {
        return catalog.windows().stream().anyMatch(window -> window.contains(timeMs));
    }
}
