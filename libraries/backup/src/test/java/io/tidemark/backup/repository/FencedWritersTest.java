// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A writer that has lost its role may still have erased records in memory. */
class FencedWritersTest {
    private static final Prune.Selector ERASURE = new Prune.Selector() {
        @Override
        public List<Retraction> erasures(TopicHistory topic) {
            return List.of(Retraction.newBuilder()
                    .setId("a")
                    .setErased(true)
                    .setTimeMs(1)
                    .addSpans(RetractedSpan.newBuilder()
                            .setEndOffset(1)
                            .setProducerId(-1)
                            .setArrivedUntilMs(Long.MAX_VALUE))
                    .build());
        }
    };

    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());

    /** A prune merges these two packs. */
    FencedWritersTest() {
        for (int run = 0; run < 2; run++) {
            orders.fill(2);
            source.backUp(store);
        }
    }

    /** Returns whether it confirms, with every object of a given age. */
    private boolean erase(Duration age) {
        long modifiedMs = System.currentTimeMillis() - age.toMillis();
        ObjectStore aged = new HookedStore(
                store, call -> {}, entry -> new ObjectStore.Entry(entry.key(), entry.sizeBytes(), modifiedMs));
        return Prune.run(Repository.open(aged, null), 0, Duration.ZERO, false, ERASURE).erased().values().stream()
                .allMatch(erased -> erased.untilMs() > 0);
    }

    private ObjectStore beforeFirst(String call, Runnable action) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return new HookedStore(store, each -> {
            if (each.startsWith(call) && isFirst.getAndSet(false)) {
                action.run();
            }
        });
    }

    private static void prune(ObjectStore through) {
        Prune.run(Repository.open(through, null), 0, Duration.ZERO);
    }

    private void assertOnlyCommittedPacks() {
        assertThat(Repository.open(store, null).packs())
                .map(Pack::key)
                .containsExactlyInAnyOrderElementsOf(Stored.keys(store, Layout.PACKS));
    }

    @Test
    void anErasureDoesNotConfirmWhileAnEarlierPruneWritesAPack() {
        List<Boolean> confirmed = new ArrayList<>();
        ObjectStore overtaken = beforeFirst("create packs/", () -> {
            confirmed.add(erase(Duration.ofMinutes(1)));
            confirmed.add(erase(Duration.ofMinutes(1)));
        });

        Stored.assertFails(BackupException.Kind.FENCED, "taken over", () -> prune(overtaken));
        assertThat(confirmed).containsExactly(false, false);
        assertOnlyCommittedPacks();
        assertThat(erase(Duration.ZERO)).isTrue();
    }

    @Test
    void aPruneWritesNoPackOnceAnErasureHasConfirmed() {
        for (int step = 0; ; step++) {
            FencedWritersTest fresh = new FencedWritersTest();
            int[] left = {step};
            AtomicBoolean isConfirmed = new AtomicBoolean();
            List<String> later = new ArrayList<>();
            try {
                prune(new HookedStore(fresh.store, call -> {
                    // Packs are read by other threads.
                    if (!call.startsWith("get packs/") && !call.startsWith("delete") && !call.equals("done")) {
                        synchronized (later) {
                            if (left[0]-- == 0) {
                                isConfirmed.set(fresh.erase(Duration.ofMinutes(1)));
                            }
                            if (isConfirmed.get() && call.startsWith("create packs/")) {
                                later.add(call);
                            }
                        }
                    }
                }));
                // It has begun after the erasure, or finished before it.
                later.clear();
            } catch (BackupException fenced) {
                assertThat(fenced.kind()).isEqualTo(BackupException.Kind.FENCED);
            }
            assertThat(later).as("step %d", step).isEmpty();
            assertThat(Stored.verify(fresh.store)).matches(Verification::isIntact);
            if (left[0] >= 0) {
                return;
            }
        }
    }

    @Test
    void aPruneThatHasDiedInAWriteDelaysAnErasureOnlyForATime() {
        assertThatThrownBy(() -> prune(beforeFirst("create packs/", () -> {
                    throw new StoreException(StoreException.Kind.UNAVAILABLE, "timed out", null);
                })))
                .hasMessage("timed out");

        assertThat(erase(Duration.ofMinutes(1))).isFalse();
        assertThat(erase(Duration.ofHours(1))).isTrue();
    }

    @Test
    void aFencedBackupDeletesThePacksThatItHasNotCommitted() {
        orders.fill(2);
        ObjectStore overtaken = beforeFirst("create packs/", () -> source.backUp(store));

        Stored.assertFails(BackupException.Kind.FENCED, "taken over", () -> source.backUp(overtaken));
        assertOnlyCommittedPacks();
        Stored.assertEquals(store, source);
    }

    @Test
    void aFencedBackupDeletesItsPacksAlsoAfterAnErasureHasReplacedTheIndexes() {
        orders.fill(2);
        ObjectStore overtaken = beforeFirst("create packs/", () -> {
            RepositoryWriter.begin(Repository.open(store, null), Author.Role.BACKUP, 0);
            assertThat(erase(Duration.ofHours(1))).isTrue();
        });

        Stored.assertFails(BackupException.Kind.FENCED, "taken over", () -> source.backUp(overtaken));
        assertOnlyCommittedPacks();
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }

    @Test
    void anErasureDoesNotConfirmWhileAReplacedBackupWritesAPack() {
        orders.fill(2);
        List<Boolean> confirmed = new ArrayList<>();
        ObjectStore overtaken = beforeFirst("create packs/", () -> {
            source.backUp(store);
            confirmed.add(erase(Duration.ofMinutes(1)));
        });

        Stored.assertFails(BackupException.Kind.FENCED, "taken over", () -> source.backUp(overtaken));
        assertThat(confirmed).containsExactly(false);
        assertThat(erase(Duration.ofHours(1))).isTrue();
    }

    @Test
    void aReplacedBackupBeginsNoPack() {
        RepositoryWriter stalled = RepositoryWriter.begin(Repository.open(store, null), Author.Role.BACKUP, 1);
        source.backUp(store);

        Stored.assertFails(BackupException.Kind.FENCED, "taken over", () -> stalled.writePack(List.of(), new byte[1]));
        assertOnlyCommittedPacks();
    }

    @Test
    void aBackupThatIsReplacedDuringAnOutageDoesNotRepeatItsWrite() {
        orders.fill(2);
        List<String> writes = new CopyOnWriteArrayList<>();
        ObjectStore partitioned = new HookedStore(store, call -> {
            if (call.startsWith("create packs/") && writes.add(call) && writes.size() == 1) {
                source.backUp(store);
                throw new StoreException(StoreException.Kind.UNAVAILABLE, "timed out", null);
            }
        });

        try (Backup backup = Backup.create(source, partitioned, ModelSource.QUICK)) {
            Stored.assertFails(BackupException.Kind.FENCED, "taken over", backup::follow);
        }
        assertThat(writes).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get indexes/", "get packs/"})
    void anErasureCountsItsRecordsAlthoughAPruneDeletesWhatItReads(String call) {
        ObjectStore pruned = beforeFirst(call, () -> prune(store));

        assertThat(Prune.countErased(Repository.open(pruned, null), ERASURE)).isEqualTo(1);
    }
}
