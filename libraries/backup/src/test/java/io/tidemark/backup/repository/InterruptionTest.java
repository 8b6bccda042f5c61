// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Crashes an operation, or lets another one overtake it, before every store call and after every change. */
class InterruptionTest {
    /** The profiles "ci" and "full" take every step. */
    private static final int STRIDE = Boolean.getBoolean("tidemark.ci") ? 1 : 4;

    private final ObjectStore initial = new MemoryStore();
    private final ModelSource source = new ModelSource("east");

    /** The store has an obsolete pack and a partly obsolete one, and the cluster has records that it lacks. */
    InterruptionTest() {
        ModelLog orders = source.define("orders", 2, Map.of());
        orders.fill(3);
        source.backUp(initial);
        orders.fill(6);
        source.logs("orders").get(1).fill(1);
        source.backUp(initial);
        orders.trim(7);
        source.backUp(initial);
        orders.fill(4);
    }

    @Test
    void theFirstBackupResumesAfterACrashAtAnyStep() {
        crashAtEveryStep(new MemoryStore(), source::backUp);
    }

    @Test
    void aLaterBackupResumesAfterACrashAtAnyStep() {
        crashAtEveryStep(initial, source::backUp);
    }

    @Test
    void aPruneResumesAfterACrashAtAnyStep() {
        crashAtEveryStep(initial, InterruptionTest::prune);
    }

    @Test
    void aBackupSucceedsWhenPrunesOvertakeItAtAnyStep() {
        overtakeAtEveryStep(source::backUp, InterruptionTest::prune);
    }

    @Test
    void aPruneSucceedsWhenBackupsOvertakeItAtAnyStep() {
        overtakeAtEveryStep(InterruptionTest::prune, source::backUp);
    }

    @Test
    void aPausedBackupIsFencedEvenIfItsCommitNumberWasDeleted() {
        AtomicInteger fenced = new AtomicInteger();
        overtakeAtEveryStep(
                store -> {
                    try {
                        source.backUp(store);
                    } catch (BackupException e) {
                        assertThat(e).hasMessageContaining("Another backup has taken over");
                        fenced.incrementAndGet();
                    }
                },
                source::backUp);
        assertThat(fenced).hasPositiveValue();
    }

    @Test
    void aPausedPruneDeletesNothingThatItsSuccessorNeeds() {
        source.backUp(initial);
        overtakeAtEveryStep(
                store -> {
                    try {
                        prune(store);
                    } catch (BackupException e) {
                        assertThat(e.kind()).isEqualTo(BackupException.Kind.FENCED);
                    }
                },
                InterruptionTest::prune);
    }

    private void crashAtEveryStep(ObjectStore start, Consumer<ObjectStore> operation) {
        AtomicInteger steps = new AtomicInteger();
        operation.accept(beforeSteps(Stored.copy(start), steps::incrementAndGet));
        for (int step = 0; step < steps.get(); step += STRIDE) {
            ObjectStore store = Stored.copy(start);
            AtomicInteger left = new AtomicInteger(step);
            ObjectStore crashing = beforeSteps(store, () -> {
                if (left.getAndDecrement() <= 0) {
                    throw new StoreException(StoreException.Kind.UNAVAILABLE, "crashed", null);
                }
            });
            assertThatThrownBy(() -> operation.accept(crashing)).hasMessage("crashed");
            if (store.find(Layout.CONFIG).isPresent()) {
                assertThat(Stored.verify(store)).as("step %d", step).matches(Verification::isIntact);
            }
            source.backUp(store);
            prune(store);
            Stored.assertEquals(store, source);
            assertThat(Repository.open(store, null).packs())
                    .map(Pack::key)
                    .containsExactlyInAnyOrderElementsOf(Stored.keys(store, Layout.PACKS));
        }
    }

    /** Two runs of the other operation write two checkpoints, which deletes the commits before them. */
    private void overtakeAtEveryStep(Consumer<ObjectStore> operation, Consumer<ObjectStore> other) {
        for (int step = 0; ; step += STRIDE) {
            ObjectStore store = Stored.copy(initial);
            AtomicInteger left = new AtomicInteger(step);
            operation.accept(beforeSteps(store, () -> {
                if (left.getAndDecrement() == 0) {
                    other.andThen(other).accept(store);
                }
            }));
            if (left.get() >= 0) {
                return;
            }
            Stored.assertEquals(store, source);
        }
    }

    /** Reads of the config, which none of the operations changes, are no steps of their own. */
    private static ObjectStore beforeSteps(ObjectStore store, Runnable action) {
        return new HookedStore(store, call -> {
            if (!call.startsWith("get " + Layout.CONFIG)) {
                action.run();
            }
        });
    }

    private static void prune(ObjectStore store) {
        Prune.run(Repository.open(store, null), Long.MAX_VALUE, Duration.ZERO);
    }
}
