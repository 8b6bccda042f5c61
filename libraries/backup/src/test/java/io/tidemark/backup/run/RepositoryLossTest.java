// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A backup fails, and withdraws what it reported, when its location stops holding the repository. */
@Timeout(60)
class RepositoryLossTest {
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());
    private final List<String> warnings = new ArrayList<>();
    private final List<String> created = new ArrayList<>();
    private ObjectStore store = new MemoryStore();
    private ObjectStore olderCopy = new MemoryStore();

    enum Loss {
        EMPTIED,
        OTHER_REPOSITORY,
        OLDER_COPY,
        PRUNED_OLDER_COPY,
        CONFIG,
        LAST_COMMIT,
        EARLIER_COMMIT,
        CHECKPOINTS,
        NEWEST_PACK,
        TRUNCATED_PACK,
        OLDEST_PACK,
        INDEX
    }

    @ParameterizedTest
    @EnumSource
    void followFailsAndWithdrawsItsRestorablePoint(Loss loss) {
        backUpThreeTimes();
        List<String> keysAfterLoss = new ArrayList<>();
        List<Long> laterPoints = new ArrayList<>();
        AtomicBoolean lost = new AtomicBoolean();
        BackupOptions options = observed(progress -> {
            if (lost.get()) {
                laterPoints.add(progress.lastRestorableMs());
                assertThat(progress.commits()).isLessThan(60);
            } else if (progress.commits() == 5) {
                lost.set(true);
                inflict(loss);
                keysAfterLoss.addAll(Stored.keys(store, ""));
            }
            orders.fill(1);
        });

        try (Backup backup = Backup.create(source, store, options)) {
            Stored.assertFails(BackupException.Kind.CORRUPT, store.location(), backup::follow);
            assertThat(backup.status().lastRestorableMs()).isEqualTo(-1);
        }

        assertThat(laterPoints).last().isEqualTo(-1L);
        assertThat(source.reported(store.location()).values()).containsExactly(0L);
        if (List.of(Loss.EMPTIED, Loss.OTHER_REPOSITORY, Loss.CONFIG).contains(loss)) {
            assertThat(Stored.keys(store, "")).isEqualTo(keysAfterLoss);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTIED", "OTHER_REPOSITORY", "OLDER_COPY", "CONFIG", "NEWEST_PACK", "OLDEST_PACK", "INDEX"})
    void aSingleRunSucceedsOnlyWithAnIntactRepositoryWhicheverWriteALossPrecedes(Loss loss) {
        backUpThreeTimes();
        ObjectStore initial = store;
        orders.fill(2);
        int failures = 0;
        for (int step = 0; ; step++) {
            store = Stored.copy(initial);
            AtomicInteger left = new AtomicInteger(step);
            try {
                source.backUp(new HookedStore(store, call -> {
                    if (call.startsWith("create") && left.getAndDecrement() == 0) {
                        inflict(loss);
                    }
                }));
                Stored.assertEquals(store, source);
            } catch (BackupException e) {
                assertThat(e.kind()).isEqualTo(BackupException.Kind.CORRUPT);
                failures++;
            }
            if (left.get() >= 0) {
                break;
            }
        }
        assertThat(failures).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIG", "NEWEST_PACK", "TRUNCATED_PACK", "OLDEST_PACK", "INDEX"})
    void aLossBetweenTwoRunsFailsTheSecond(Loss loss) {
        backUpThreeTimes();
        source.backUp(store);
        inflict(loss);

        Stored.assertFails(BackupException.Kind.CORRUPT, store.location(), () -> source.backUp(store));

        assertThat(source.reported(store.location()).values()).containsExactly(0L);
    }

    @Test
    void aRunOnAnOlderCopyWarnsAndCopiesTheRecordsAgain() {
        source.define("idle", 1, Map.of());
        backUpThreeTimes();
        inflict(Loss.OLDER_COPY);

        source.backUp(store, observed(progress -> {}));

        assertThat(warnings).singleElement().asString().contains("idle, orders", "older copy", "backup repair");
        Stored.assertEquals(store, source);
    }

    @Test
    void anUnmountedRepositoryIsReplacedOnlyOnRequest() {
        backUpThreeTimes();
        inflict(Loss.EMPTIED);

        try (Backup backup = Backup.create(source, store, observed(progress -> fail("it must not start")))) {
            Stored.assertFails(BackupException.Kind.NOT_A_REPOSITORY, "--start-again", backup::follow);
        }
        for (int run = 0; run < 2; run++) {
            Stored.assertFails(
                    BackupException.Kind.NOT_A_REPOSITORY,
                    "--start-again",
                    () -> source.backUp(store, ModelSource.QUICK));
        }
        assertThat(Stored.keys(store, "")).isEmpty();

        source.backUp(store, observed(progress -> {}).withStartAgain(true));
        assertThat(created).containsExactly(store.location());
        assertThat(warnings).singleElement().asString().contains("not mounted");
    }

    @ParameterizedTest
    @CsvSource({"link, volume", "volume, link", "link, other-link"})
    void anUnmountedDirectoryIsKnownByAnyOfItsPaths(String first, String second, @TempDir Path parent)
            throws IOException {
        Path volume = Files.createDirectory(parent.resolve("volume"));
        Files.createSymbolicLink(parent.resolve("link"), volume);
        Files.createSymbolicLink(parent.resolve("other-link"), volume);
        orders.fill(1);
        source.backUp(new DirectoryStore(parent.resolve(first)), ModelSource.QUICK);
        Files.move(volume, parent.resolve("unmounted"));
        Files.createDirectory(volume);

        Stored.assertFails(
                BackupException.Kind.NOT_A_REPOSITORY,
                "--start-again",
                () -> source.backUp(new DirectoryStore(parent.resolve(second)), ModelSource.QUICK));
    }

    @Test
    void aDirectoryThatIsMovedAwayIsNotCreatedAgain(@TempDir Path parent) {
        Path root = parent.resolve("repository");
        BackupOptions options = observed(progress -> {
            assertThat(progress.commits()).isLessThan(60);
            if (progress.commits() == 2 && Files.notExists(parent.resolve("moved"))) {
                assertThat(root.toFile().renameTo(parent.resolve("moved").toFile()))
                        .isTrue();
            }
            orders.fill(1);
        });

        try (Backup backup = Backup.create(source, new DirectoryStore(root), options)) {
            Stored.assertFails(BackupException.Kind.CORRUPT, "unmounted", backup::follow);
        }

        assertThat(root).doesNotExist();
        assertThat(Stored.verify(new DirectoryStore(parent.resolve("moved")))).matches(Verification::isIntact);
    }

    @Test
    void aSecondWriterFencesTheFirstEvenOnAStoreThatOverwrites() {
        ObjectStore overwriting = new HookedStore(store, call -> {
            if (call.startsWith("create ")) {
                store.delete(call.substring("create ".length()));
            }
        });
        AtomicBoolean overtaken = new AtomicBoolean();
        orders.fill(2);

        Stored.assertFails(
                BackupException.Kind.FENCED,
                "taken over",
                () -> source.backUp(overwriting, observed(progress -> {
                    if (!overtaken.getAndSet(true)) {
                        source.backUp(overwriting);
                    }
                })));

        Stored.assertEquals(store, source);
        assertThat(source.reported(store.location()).values()).containsExactly(source.nowMs());
    }

    private void backUpThreeTimes() {
        for (int run = 0; run < 3; run++) {
            olderCopy = Stored.copy(store);
            orders.fill(2);
            source.backUp(store);
        }
    }

    private void inflict(Loss loss) {
        switch (loss) {
            case EMPTIED -> replaceBy(new MemoryStore());
            case OTHER_REPOSITORY -> {
                ObjectStore other = new MemoryStore();
                Repository.openOrCreate(other, null, "east", true);
                replaceBy(other);
            }
            case OLDER_COPY -> replaceBy(olderCopy);
            case PRUNED_OLDER_COPY -> {
                replaceBy(olderCopy);
                for (int i = 0; i < 6; i++) {
                    Prune.run(Repository.open(store, null), 0, Duration.ZERO);
                }
            }
            case CONFIG -> store.delete(Layout.CONFIG);
            case LAST_COMMIT -> store.delete(fromEnd(Layout.COMMITS, 1));
            case EARLIER_COMMIT -> store.delete(fromEnd(Layout.COMMITS, 3));
            case CHECKPOINTS -> Stored.keys(store, Layout.CHECKPOINTS).forEach(store::delete);
            case NEWEST_PACK -> store.delete(fromEnd(Layout.PACKS, 1));
            case TRUNCATED_PACK -> Stored.replace(store, fromEnd(Layout.PACKS, 1), new byte[1]);
            case OLDEST_PACK -> store.delete(new Layout.ObjectId(1, 0).key(Layout.PACKS));
            case INDEX -> {
                String key = Stored.keys(store, Layout.INDEXES).get(0);
                store.delete(key);
                store.delete(Layout.copyOf(key));
            }
        }
    }

    private String fromEnd(String prefix, int position) {
        List<String> keys = new ArrayList<>(Stored.keys(store, prefix));
        keys.sort(Comparator.comparingInt(String::length));
        return keys.get(keys.size() - position);
    }

    private void replaceBy(ObjectStore other) {
        Stored.keys(store, "").forEach(store::delete);
        Stored.keys(other, "").forEach(key -> store.createIfAbsent(key, other.get(key)));
    }

    private BackupOptions observed(Consumer<BackupProgress> action) {
        return ModelSource.QUICK.withInterval(Duration.ofMillis(1)).withListener(new BackupListener() {
            @Override
            public void onCreated(String location) {
                created.add(location);
            }

            @Override
            public void onProgress(BackupProgress progress) {
                action.accept(progress);
            }

            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        });
    }
}
