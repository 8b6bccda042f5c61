// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.format.DocumentCodec;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.SourceModel.View;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Snapshots of the group offsets shorten a restore and never change its result. */
@Timeout(120)
@Tag("scaled")
class GroupSnapshotTest {
    private static final long HOUR_MS = 3_600_000;

    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic topic = source.create("small", 2);
    private final SortedMap<Long, Map<String, View>> states = new TreeMap<>();
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    GroupSnapshotTest() {
        topic.write(0, new long[100]);
        topic.write(1, new long[100]);
        topic.commit("idle", 1, 7);
        source.backUp();
    }

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("tidemark.full") ? 40 : 1);
    }

    @Test
    void aRestoreReadsOnlyTheCommitsSinceTheLastSnapshot() {
        commitHourly(12);
        commit(50);

        assertRestores(states.lastKey());

        // The topic's records, and the last commit.
        assertThat(calls).filteredOn(call -> call.startsWith("get packs/")).hasSize(2);
    }

    @Test
    void aSnapshotOfAnIdleLogSavesAllItsIndexes() {
        commitHourly(6);

        assertRestores(source.backUp(), source.views());

        assertThat(calls).filteredOn(call -> call.startsWith("get indexes/")).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyPointOfContinuousAndSingleRunsIsExact(int seed) {
        Random random = new Random(seed);
        Runnable step = () -> {
            source.shiftClock(random.nextInt(3) * HOUR_MS / 6);
            for (int i = random.nextInt(3); i > 0; i--) {
                long timeMs = topic.commit("g" + random.nextInt(3), random.nextInt(2), random.nextInt(5) - 2);
                states.put(timeMs, source.views());
            }
        };
        for (int run = 0; run < 4; run++) {
            follow(step, 6);
            step.run();
            source.backUp();
        }

        assertThat(snapshots()).isNotEmpty();
        assertThat(Stored.verify(source.store).problems()).isEmpty();
        states.keySet().forEach(this::assertRestores);
    }

    @Test
    void aSnapshotOfAnotherHistoryIsIgnoredByRestoresAndBackups() {
        ObjectStore older = Stored.copy(source.store);
        commitHourly(1);
        String stale = snapshots().get(0);
        older.createIfAbsent(stale, source.store.get(stale));
        Stored.keys(source.store, "").forEach(source.store::delete);
        Stored.keys(older, "").forEach(key -> source.store.createIfAbsent(key, older.get(key)));
        SourceModel.Log log = source.groupLog().logs.get(0);
        log.batches.remove(log.batches.size() - 1);
        log.end--;
        topic.offsets.remove("billing/0");

        topic.commit("other", 0, 3);
        assertRestores(source.backUp(), source.views());
        assertThat(snapshots()).containsExactly(stale);
        source.shiftClock(HOUR_MS);
        assertRestores(source.backUp(), source.views());
        assertThat(snapshots()).hasSize(2);
    }

    @Test
    void aCorruptSnapshotIsSkippedReportedAndDroppedByARepair() {
        commitHourly(2);
        Stored.replace(source.store, snapshots().get(1), new byte[50]);

        assertRestores(source.backUp(), source.views());
        assertThat(Stored.verify(source.store).isIntact()).isFalse();
        assertThat(Repair.run(source.store, null).problems()).isEmpty();
        assertThat(Stored.verify(source.store).isIntact()).isTrue();
    }

    @Test
    void snapshotsThatContradictTheLogAreReportedAndDroppedByARepair() throws IOException {
        commitHourly(1);
        String key = snapshots().get(0);
        DocumentCodec codec = new DocumentCodec(RepositoryConfig.decode(source.store.get(Layout.CONFIG))
                .orElseThrow()
                .unlock(null, "memory"));
        GroupSnapshot.Part part = codec.decode(key, source.store.get(key), GroupSnapshot.class)
                .parts()
                .get(0);
        GroupSnapshot.Part emptied = new GroupSnapshot.Part(
                part.timelineId(), part.startOffset(), part.endOffset(), part.lastArrivalMs(), Map.of(), null);
        source.store.replace(key, codec.encode(key, new GroupSnapshot(List.of(emptied))));
        commitHourly(1);

        assertThat(Stored.verify(source.store).problems()).hasSize(2).allMatch(text -> text.contains("contradicts"));
        assertThat(Repair.run(source.store, null)).matches(Repair::isComplete);
        assertRestores(source.backUp(), source.views());
    }

    @Test
    void aPruneKeepsTheSnapshotOfItsCutoff() {
        commitHourly(4);
        List<String> before = snapshots();

        Prune.run(source.repository(), states.lastKey(), Duration.ZERO);

        assertThat(snapshots()).isEqualTo(before.subList(2, 4));
        assertRestores(states.lastKey());
    }

    @Test
    void aFailedSnapshotIsOnlyAWarning() {
        List<String> warnings = new ArrayList<>();
        source.shiftClock(HOUR_MS);
        ObjectStore refusing = new HookedStore(source.store, call -> {
            if (call.startsWith("create " + Layout.GROUPS)) {
                throw StoreException.cannot(call, StoreException.Kind.DENIED, "no permission", null);
            }
        });
        BackupOptions options = BackupOptions.defaults().withListener(new BackupListener() {
            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        });

        try (Backup backup = Backup.create(source, refusing, options)) {
            assertRestores(backup.runOnce().lastRestorableMs(), source.views());
        }

        assertThat(warnings).singleElement().asString().contains("snapshot of the group offsets", "no permission");
    }

    /** Runs a step after each commit of a continuous backup. */
    private void follow(Runnable step, int commits) {
        AtomicReference<Runnable> stop = new AtomicReference<>(() -> {});
        BackupListener listener = new BackupListener() {
            private long seen;

            @Override
            public void onProgress(BackupProgress progress) {
                if (progress.commits() > seen) {
                    seen = progress.commits();
                    (seen < commits ? step : Objects.requireNonNull(stop.get())).run();
                }
            }
        };
        BackupOptions options =
                BackupOptions.defaults().withInterval(Duration.ofMillis(5)).withListener(listener);
        try (Backup backup = Backup.create(source, source.store, options)) {
            stop.set(backup::stop);
            backup.follow();
        }
    }

    private void commitHourly(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            source.shiftClock(HOUR_MS);
            commit(hour);
        }
    }

    private void commit(long offset) {
        long timeMs = topic.commit("billing", 0, offset);
        states.put(timeMs, source.views());
        source.backUp();
    }

    private List<String> snapshots() {
        return Stored.keys(source.store, Layout.GROUPS);
    }

    private void assertRestores(long timeMs) {
        assertRestores(timeMs, Objects.requireNonNull(states.get(timeMs)));
    }

    private void assertRestores(long timeMs, Map<String, View> expected) {
        TargetModel target = new TargetModel();
        Repository repository = Repository.open(new HookedStore(source.store, calls::add), null);
        Restore.prepare(repository, target, RestoreOptions.defaults().withTime(timeMs))
                .run();
        SourceModel.assertRestored(target, expected, states.tailMap(timeMs + 1).values(), "at " + timeMs);
    }
}
