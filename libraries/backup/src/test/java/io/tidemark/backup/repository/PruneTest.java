// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.v1.Retraction;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PruneTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());
    private final long firstMs;

    PruneTest() {
        orders.fill(9);
        firstMs = source.backUp(store).lastRestorableMs();
        orders.trim(7);
        source.backUp(store);
    }

    @Test
    void keepsWhatTheClusterHeldAtTheCutoffAndTheLastRestorablePoint() {
        assertThat(prune(firstMs).plan().freedBytes()).isZero();
        assertThat(Stored.batches(store, "orders", firstMs)).hasSize(9);

        Prune.Plan plan = Prune.plan(Repository.open(store, null), Long.MAX_VALUE);
        assertThat(prune(Long.MAX_VALUE).plan()).isEqualTo(plan);
        assertThat(Stored.catalog(store).windows()).containsExactly(new Window(source.nowMs(), source.nowMs()));
        assertThat(Stored.verify(store).records()).isEqualTo(3);
        Stored.assertEquals(store, source);
    }

    @Test
    void aRunningRestoreCanReadDuringTheGracePeriod() {
        Repository restoring = Repository.open(store, null);
        Prune.Result result = Prune.run(restoring, Long.MAX_VALUE, Duration.ofHours(1));

        assertThat(Stored.batches(restoring, "orders", 0, firstMs)).hasSize(9);
        assertThat(result.waitingBytes()).isPositive();
        assertThat(prune(0).deletedBytes()).isGreaterThanOrEqualTo(result.waitingBytes());
    }

    @Test
    void aPackThatCannotBeRewrittenIsReportedAndKept() {
        String key = Stored.keys(store, "packs/").get(0);
        Stored.replace(store, key, new byte[10]);

        assertThat(prune(Long.MAX_VALUE).unreadablePacks()).isEqualTo(1);
        assertThat(store.find(key)).isPresent();
    }

    @Test
    void lockedObjectsAreReportedAndDeletedLater() {
        ObjectStore locked = new HookedStore(store, call -> {
            if (call.startsWith("delete")) {
                throw new StoreException(StoreException.Kind.LOCKED, "locked", null);
            }
        });
        source.backUp(locked);
        long refused = Prune.run(Repository.open(locked, null), Long.MAX_VALUE, Duration.ZERO)
                .refusedObjects();
        assertThat(refused).isPositive().isLessThanOrEqualTo(prune(0).deletedObjects());
    }

    @Test
    void removesDeletedTopicsButKeepsExcludedOnesAndForeignFiles() {
        source.define("gone", 1, Map.of()).fill(3);
        long excludedMs = source.backUp(store).lastRestorableMs();
        source.delete("gone");
        source.define("other", 1, Map.of());
        source.backUp(store, ModelSource.QUICK.withTopics(Pattern.compile("other")));
        store.createIfAbsent("packs/README", new byte[1]);

        assertThat(prune(Long.MAX_VALUE).plan().removedTopics()).containsExactly("gone");
        assertThat(Stored.batches(store, "orders", excludedMs)).isEqualTo(orders.batches());
        assertThat(store.find("packs/README")).isPresent();
    }

    @Test
    void aCompactedTopicShrinksOnlyThroughANewBaseCopy() {
        ModelLog users = source.define("users", 1, Map.of("cleanup.policy", "compact"));
        users.append("old", "kept");
        source.backUp(store);
        users.append("hot", "x".repeat(2 << 20));
        users.append("hot", "y");
        source.backUp(store);
        users.compact(false);
        prune(Long.MAX_VALUE);
        long before = Stored.verify(store).records();

        source.advance(Duration.ofDays(8).toMillis());
        backUpWhileTheClockRuns();
        prune(Long.MAX_VALUE);

        assertThat(Stored.verify(store).records()).isEqualTo(before - 1);
        assertThat(Stored.batches(
                        store, "users", Stored.catalog(store).lastRestorableMs().orElseThrow()))
                .isEqualTo(users.batches());
    }

    private void backUpWhileTheClockRuns() {
        source.backUp(store, ModelSource.QUICK.withListener(new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                source.advance(1);
            }
        }));
    }

    private Prune.Result prune(long beforeMs) {
        return Prune.run(Repository.open(store, null), beforeMs, Duration.ZERO);
    }

    /** As a bucket does, it shows its versions only in the response to a deletion. */
    private ObjectStore versioned() {
        AtomicBoolean hasDeleted = new AtomicBoolean();
        return (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    hasDeleted.compareAndSet(false, method.getName().equals("delete"));
                    return method.getName().contains("Deleted") ? hasDeleted.get() : method.invoke(store, arguments);
                });
    }

    @Test
    void aStoreWithVersionsConfirmsNoErasureAlsoInAPruneThatDeletesNothing() {
        Prune.Selector erasure = new Prune.Selector() {
            @Override
            public List<Retraction> erasures(TopicHistory topic) {
                return List.of(Retraction.newBuilder()
                        .setId("a")
                        .setErased(true)
                        .setTimeMs(1)
                        .build());
            }
        };
        for (int prunes = 0; prunes < 4; prunes++) {
            assertThat(Prune.run(Repository.open(versioned(), null), 0, Duration.ZERO, false, erasure)
                            .erased()
                            .values())
                    .isNotEmpty()
                    .allSatisfy(erased -> assertThat(erased.reason()).contains("versions"));
        }
    }

    /** A prune lacks the selection, so it cannot finish a search. */
    @ParameterizedTest
    @CsvSource({"'',prune again,--repeat", "a,--repeat,prune again"})
    void anUnfinishedErasureNamesTheCommandThatCanFinishIt(String searchedId, String right, String wrong) {
        List<String> packs = new ArrayList<>();
        store.forEach(Layout.PACKS, object -> packs.add(object.key()));
        packs.forEach(store::delete);
        Prune.Selector erasure = new Prune.Selector() {
            @Override
            public List<Retraction> erasures(TopicHistory topic) {
                Retraction.Builder row =
                        Retraction.newBuilder().setId("a").setErased(true).setTimeMs(1);
                row.addSpansBuilder().setEndOffset(1_000);
                return List.of(row.build());
            }

            @Override
            public String erasureId() {
                return searchedId;
            }
        };

        assertThat(Prune.run(Repository.open(store, null), 0, Duration.ZERO, false, erasure)
                        .obstacle())
                .contains("unreadable", right)
                .doesNotContain(wrong);
    }

    /** It can have read them before the cluster removed them, and commit them after the search. */
    @ParameterizedTest
    @CsvSource({"true,1000,0,false", "true,0,1000,false", "true,1,1,true", "false,1000,1000,true"})
    void aSearchDoesNotCountWhileARunningBackupIsBehindRemovedRecords(
            boolean isRunning, long startOffset, long compactedEndOffset, boolean counts) {
        if (isRunning) {
            RepositoryWriter.begin(Repository.open(store, null), Author.Role.BACKUP, 5_000);
        }
        Retraction.Builder row =
                Retraction.newBuilder().setId("a").setErased(true).setTimeMs(1);
        row.getSearchBuilder()
                .addPartitionsBuilder()
                .setStartOffset(startOffset)
                .setCompactedEndOffset(compactedEndOffset);
        Prune.Selector erasure = new Prune.Selector() {
            @Override
            public List<Retraction> erasures(TopicHistory topic) {
                return List.of(row.build());
            }
        };

        Prune.Outcome outcome = Prune.run(Repository.open(store, null), 0, Duration.ZERO, false, erasure);

        assertThat(outcome.obstacle().isEmpty()).isEqualTo(counts);
    }
}
