// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());
    private final ModelLog users = source.define("users", 1, Map.of());

    /** The log of orders after each of three backups. */
    private final NavigableMap<Long, List<ArrivedBatch>> history = new TreeMap<>();

    RepairTest() {
        for (int run = 0; run < 3; run++) {
            users.fill(1);
            orders.fill(2);
            source.backUp(store);
            history.put(source.nowMs(), orders.batches());
        }
    }

    @Test
    void anyOneObjectExceptAPackIsRepairedWithoutLoss() {
        for (String key : Stored.keys(store, "")) {
            for (boolean deletes : key.startsWith(Layout.PACKS) ? List.<Boolean>of() : List.of(true, false)) {
                ObjectStore copy = Stored.copy(store);
                copy.delete(key);
                if (!deletes) {
                    copy.createIfAbsent(key, new byte[100]);
                }

                assertThat(Repair.run(copy, null)).as(key).matches(Repair::isComplete);

                Stored.assertEquals(copy, source);
                assertThat(Repair.plan(copy, null).actions()).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {Layout.PACKS, Layout.INDEXES})
    void lostRecordsLeaveTheWindowsAndAreCopiedAgain(String prefix) {
        lose(prefix, 1);
        List<String> before = Stored.keys(store, "");
        Repair plan = Repair.plan(store, null);
        assertThat(Stored.keys(store, "")).isEqualTo(before);

        Repair repair = Repair.run(store, null);

        assertThat(repair).isEqualTo(plan);
        assertThat(repair.losses()).contains(new Verification.Loss("orders", 0, 0, 2, 4));
        long lastMs = Stored.catalog(store).lastRestorableMs().orElse(0);
        assertThat(lastMs).isBetween(prefix.equals(Layout.PACKS) ? history.firstKey() : 0, history.firstKey());
        source.advance(1);
        assertThat(source.backUp(store).records()).isEqualTo(9);
        Stored.assertEquals(store, source);
        assertThat(Stored.catalog(store).windows()).noneMatch(window -> window.contains(history.lastKey()));
        Prune.run(Repository.open(store, null), Long.MAX_VALUE, Duration.ZERO);
        Stored.assertEquals(store, source);
    }

    @Test
    void theIntactChunksOfACorruptPackAreKept() {
        String key = Stored.keys(store, Layout.PACKS).get(1);
        byte[] bytes = store.get(key);
        bytes[5] ^= 1;
        store.replace(key, bytes);

        assertThat(Repair.run(store, null).losses())
                .map(Verification.Loss::topic)
                .containsExactly("orders");

        assertThat(Stored.batches(store, "users", source.nowMs())).isEqualTo(users.batches());
    }

    @Test
    void recordsThatTheClusterHasDeletedSinceAffectOnlyEarlierTimes() {
        orders.trim(2);
        users.trim(1);
        source.backUp(store);
        lose(Layout.PACKS, 0);

        Repair.run(store, null);

        assertThat(Stored.catalog(store).windows()).containsExactly(new Window(source.nowMs(), source.nowMs()));
        assertThat(source.backUp(store).records()).isZero();
        Stored.assertEquals(store, source);
    }

    @Test
    void aLogStartThatOnlyALostIndexHeldIsKept() {
        orders.trim(3);
        source.backUp(store);
        lose(Layout.INDEXES, 3);

        assertThat(Repair.run(store, null).isComplete()).isFalse();

        Stored.assertEquals(store, source);
    }

    @Test
    void aLostCommitEndsTheJournalThereAndBackupsContinue() {
        RepositoryWriter writer = RepositoryWriter.begin(Repository.open(store, null), Author.Role.BACKUP, 0);
        writer.seal();
        store.delete(Layout.commit(writer.state().commit() - 1));

        assertThat(Repair.run(store, null))
                .matches(repair -> repair.lostHistory() && repair.problems().isEmpty());

        orders.fill(1);
        assertThat(source.backUp(store).records()).isEqualTo(1);
        Stored.assertEquals(store, source);
    }

    @Test
    @Tag("full")
    void aRepairThatCrashesAtAnyStepCanBeRepeated() {
        lose(Layout.PACKS, 1);
        store.delete(Layout.CONFIG);
        source.advance(1);
        for (int step = 0; ; step++) {
            ObjectStore copy = Stored.copy(store);
            AtomicInteger left = new AtomicInteger(step);
            try {
                Repair.run(
                        HookedStore.atStep(copy, left, () -> {
                            throw new StoreException(StoreException.Kind.UNAVAILABLE, "crashed", null);
                        }),
                        null);
                return;
            } catch (StoreException crashed) {
                assertThat(Repair.run(copy, null).problems())
                        .as("step %d", step)
                        .isEmpty();
                source.backUp(copy);
                Stored.assertEquals(copy, source);
            }
        }
    }

    @Test
    void packsThatALaterPruneHasMergedAreNotLost() {
        String firstPack = Stored.keys(store, Layout.PACKS).get(0);
        AtomicBoolean pruned = new AtomicBoolean();
        ObjectStore overtaken = new HookedStore(store, call -> {
            if (call.equals("get " + firstPack) && !pruned.getAndSet(true)) {
                Prune.run(Repository.open(store, null), 0, Duration.ZERO);
            }
        });

        Stored.assertFails(BackupException.Kind.FENCED, "taken over", () -> Repair.run(overtaken, null));

        assertThat(Stored.catalog(store).timelines())
                .allMatch(timeline -> timeline.gaps().isEmpty());
        Stored.assertEquals(store, source);
    }

    @ParameterizedTest
    @ValueSource(strings = {Layout.PACKS, Layout.INDEXES})
    void objectsOfAVolumeThatWasBrieflyUnmountedAreNotLost(String prefix) {
        String first = Stored.keys(store, prefix).get(0);
        Map<String, byte[]> away = new TreeMap<>();
        AtomicInteger reads = new AtomicInteger();
        ObjectStore flapping = new HookedStore(store, call -> {
            if (call.equals("get " + first) && reads.getAndIncrement() == 0) {
                for (String key : prefix.equals(Layout.PACKS) ? List.of(first) : List.of(first, Layout.copyOf(first))) {
                    away.put(key, store.get(key));
                    store.delete(key);
                }
            } else if (call.equals("get " + Layout.CONFIG)) {
                away.forEach(store::createIfAbsent);
            }
        });

        assertThat(Repair.run(flapping, null)).matches(Repair::isComplete);

        Stored.assertEquals(store, source);
    }

    @Test
    void aCopyWithNewerSummariesThanIndexesCanBeContinued() {
        ObjectStore copy = Stored.copy(store);
        users.fill(1);
        source.backUp(store);
        Stored.keys(store, Layout.SUMMARIES).forEach(key -> copy.createIfAbsent(key, store.get(key)));
        orders.fill(1);

        source.backUp(copy);

        assertThat(Repository.open(copy, null)
                        .select(Set.of(0), source.nowMs(), Long.MAX_VALUE, GroupSnapshot.EMPTY)
                        .packs())
                .flatMap(Pack::chunks)
                .anyMatch(chunk -> chunk.endOffset() == 7);
        assertThat(Repair.plan(copy, null).actions()).isEmpty();
    }

    @Test
    void aRepairNeedsOneCopyOfTheRepositorysOwnConfig() {
        store.delete(Layout.CONFIG);
        store.replace(
                Layout.CONFIG_COPY, RepositoryConfig.create("east", null, 1).encode());
        Stored.assertFails(BackupException.Kind.CORRUPT, "No intact checkpoint", () -> Repair.run(store, null));

        store.delete(Layout.CONFIG_COPY);
        Stored.assertFails(BackupException.Kind.CORRUPT, "both missing", () -> Repair.run(store, null));
        assertThat(store.find(Layout.CONFIG)).isEmpty();
    }

    @Test
    void theConfigOfAnotherRepositoryNeverReplacesTheOnlyCopyOfTheKey() {
        ObjectStore encrypted = new MemoryStore();
        byte[] own = RepositoryConfig.create("east", "secret", 10).encode();
        encrypted.createIfAbsent(Layout.CONFIG, own);
        source.backUp(encrypted, ModelSource.QUICK.withPassphrase("secret"));
        encrypted.replace(
                Layout.CONFIG, RepositoryConfig.create("east", "secret", 10).encode());

        Stored.assertFails(
                BackupException.Kind.CORRUPT,
                "No intact checkpoint",
                () -> Repository.changePassphrase(encrypted, "secret", "new"));
        assertThat(Repair.run(encrypted, "secret")).matches(Repair::isComplete);

        assertThat(encrypted.get(Layout.CONFIG)).isEqualTo(own).isEqualTo(encrypted.get(Layout.CONFIG_COPY));
    }

    @Test
    void aRepairReportsRecordsThatAreLostWithinAnEarlierGap() {
        lose(Layout.PACKS, 2);
        lose(Layout.PACKS, 0);
        Repair.run(store, null);

        lose(Layout.PACKS, 0);

        assertThat(Repair.run(store, null).losses()).contains(new Verification.Loss("orders", 0, 0, 2, 4));
    }

    @Test
    void aRepositoryWithOnlyItsConfigsLeftIsNotIntact() {
        Stored.keys(store, "").stream().filter(key -> key.contains("/")).forEach(store::delete);

        assertThat(Stored.verify(store).problems()).singleElement().asString().contains(Layout.commit(1));
        Stored.assertFails(BackupException.Kind.CORRUPT, "No intact checkpoint", () -> Repair.plan(store, null));
    }

    @Test
    @Tag("ci")
    void aNewPassphraseReplacesTheOldOneInBothCopiesWhileAWriterContinues() {
        ObjectStore encrypted = new MemoryStore();
        encrypted.createIfAbsent(
                Layout.CONFIG, RepositoryConfig.create("east", "old", 10).encode());
        source.backUp(encrypted, ModelSource.QUICK.withPassphrase("old"));
        RepositoryWriter running = RepositoryWriter.begin(Repository.open(encrypted, "old"), Author.Role.BACKUP, 1);
        Stored.assertFails(
                BackupException.Kind.WRONG_KEY, "Wrong", () -> Repository.changePassphrase(encrypted, "other", "new"));

        Repository.changePassphrase(encrypted, "old", "new");

        running.finish();
        assertThat(encrypted.get(Layout.CONFIG_COPY)).isEqualTo(encrypted.get(Layout.CONFIG));
        Stored.assertFails(BackupException.Kind.WRONG_KEY, "Wrong", () -> Repository.open(encrypted, "old"));
        assertThat(Stored.batches(Repository.open(encrypted, "new"), "orders", 0, source.nowMs()))
                .isEqualTo(orders.batches());
    }

    /** Deletes the pack, or both copies of the index, of one backup. */
    private void lose(String prefix, int run) {
        String key = Stored.keys(store, prefix).stream()
                .sorted(Comparator.comparingLong(
                        each -> Layout.ObjectId.parse(each).orElseThrow().epoch()))
                .toList()
                .get(run);
        store.delete(key);
        if (prefix.equals(Layout.INDEXES)) {
            store.delete(Layout.copyOf(key));
        }
    }
}
