// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The requests of an operation follow its job, not the age of the repository. */
@Timeout(60)
@Tag("ci")
class RepositoryCostTest {
    private final ObjectStore store = new MemoryStore();
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();
    private final ObjectStore counted = new HookedStore(store, calls::add);
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());

    @Test
    void aPruneMergesSmallPacksOnceAndKeepsEveryPoint() {
        ModelLog users = source.define("users", 1, Map.of());
        long firstMs = 0;
        for (int run = 0; run < 10; run++) {
            orders.fill(2);
            users.fill(1);
            source.backUp(store);
            firstMs = run == 0 ? source.nowMs() : firstMs;
        }
        Prune.run(Repository.open(store, null), 0, Duration.ZERO, false);
        assertThat(Stored.keys(store, Layout.PACKS)).hasSize(10);

        Prune.run(Repository.open(store, null), 0, Duration.ZERO);
        List<String> merged = Stored.keys(store, Layout.PACKS);
        Prune.run(Repository.open(store, null), 0, Duration.ZERO);

        assertThat(Stored.keys(store, Layout.PACKS)).hasSize(1).isEqualTo(merged);
        assertThat(Stored.keys(store, Layout.SUMMARIES)).hasSize(1);
        assertThat(Repository.open(store, null).packs().iterator().next().chunks())
                .map(Chunk::timelineId)
                .isSorted();
        assertThat(Stored.batches(store, "orders", firstMs)).hasSize(2);
        Stored.assertEquals(store, source);
    }

    @Test
    void verifyReadsPacksInParallel() {
        backUp(8);
        CountDownLatch together = new CountDownLatch(8);

        Verification result = Stored.verify(new HookedStore(store, call -> {
            if (call.startsWith("get packs/")) {
                together.countDown();
                assertThatCode(together::await).doesNotThrowAnyException();
            }
        }));

        assertThat(result.records()).isEqualTo(8);
    }

    @Test
    void aSampleReadsFewerPacksButFindsAMissingOrTruncatedOne() {
        backUp(8);
        Verification none = Verification.sample(counted, null, 0, (done, total, bytes) -> {});
        assertThat(none.unreadPacks()).isEqualTo(8);
        assertThat(none.isIntact()).isTrue();
        assertThat(calls).noneMatch(call -> call.startsWith("get packs/"));

        store.delete(Stored.keys(store, Layout.PACKS).get(0));
        Stored.replace(store, Stored.keys(store, Layout.PACKS).get(0), new byte[1]);

        assertThat(Verification.sample(store, null, 0, (done, total, bytes) -> {})
                        .badObjects())
                .isEqualTo(2);
    }

    @Test
    void withoutDeletionsCommitsListAsMuchAsEverAndOpeningSkipsTheOldJournal() {
        ObjectStore appendOnly = new HookedStore(counted, call -> {
            if (call.startsWith("delete")) {
                throw new StoreException(StoreException.Kind.DENIED, "append only", null);
            }
        });
        RepositoryWriter writer =
                RepositoryWriter.begin(Repository.openOrCreate(appendOnly, null, "east", true), Author.Role.BACKUP, 1);
        List<Long> listings = new ArrayList<>();
        for (int round = 0; round < 3_100; round++) {
            calls.clear();
            writer.finish();
            listings.add(listings());
        }
        assertThat(listings.subList(1, listings.size())).containsOnly(listings.get(1));

        calls.clear();
        assertThat(Repository.open(counted, null).state()).isEqualTo(writer.state());
        assertThat(calls).filteredOn("list commits/"::equals).hasSize(1);
        assertThat(Repository.open(store, null, 500).state().commit()).isEqualTo(500);
    }

    @Test
    void aLostPackIsFoundInAnyOfManyIndexesWithoutReadingThem() {
        RepositoryWriter writer =
                RepositoryWriter.begin(Repository.openOrCreate(store, null, "east", true), Author.Role.BACKUP, 1);
        for (int i = 0; i < 130; i++) {
            Chunk chunk = new Chunk(0, i, i + 1, 1, new Window(i, i), -1, 1, "", 0, 1);
            Index index = new Index(List.of(writer.writePack(List.of(chunk), new byte[1])), List.of());
            writer.commit(state -> Change.of(new Change.Append(0, List.of(), List.of(), index)));
            writer.seal();
        }
        String lost = Stored.keys(store, Layout.PACKS).get(20);
        store.delete(lost);

        assertThat(Repository.open(counted, null).findUnavailableObjects().missing())
                .containsExactly(lost);
        assertThat(calls).noneMatch(call -> call.startsWith("get indexes/"));
        assertThat(Stored.keys(store, Layout.SUMMARIES)).hasSize(4);
    }

    /** Only the summaries of the other indexes exist, so reading one of them fails. */
    @Test
    @Tag("full")
    void aSmallTopicInThirtyDaysOfAThousandBusyPartitionsTakesAFewHundredRequests() {
        backUp(1);
        RepositoryWriter writer = RepositoryWriter.begin(Repository.open(store, null), Author.Role.PRUNE, 0);
        List<Chunk> chunks = IntStream.rangeClosed(1, 1_000)
                .mapToObj(id -> new Chunk(id, 0, 1, 1, new Window(1, 1), -1, 1, "", 0, 100))
                .toList();
        List<String> indexes = new ArrayList<>();
        for (int sequence = 0; indexes.size() < 15_800; sequence++) {
            List<Pack> packs = new ArrayList<>();
            while (packs.size() < 33) {
                packs.add(new Pack(
                        new Layout.ObjectId(99, sequence++).key(Layout.PACKS),
                        packs.isEmpty() ? chunks : chunks.subList(0, 1)));
            }
            String key = new Layout.ObjectId(99, sequence).key(Layout.INDEXES);
            writer.summaries().add(key, new Index(packs, List.of()));
            indexes.add(key);
        }
        writer.commit(
                state -> Change.of(new Change.Removal(Set.of(), Set.of(), Map.of(), Map.of(), 0, indexes, List.of())));

        Selection selection =
                Repository.open(counted, null).select(Set.of(0), source.nowMs(), Long.MAX_VALUE, GroupSnapshot.EMPTY);

        assertThat(selection.packs()).hasSize(1);
        assertThat(calls).hasSizeLessThan(350);
    }

    private long listings() {
        return calls.stream().filter(call -> call.startsWith("list")).count();
    }

    private void backUp(int runs) {
        for (int run = 0; run < runs; run++) {
            orders.fill(1);
            source.backUp(store);
        }
    }
}
