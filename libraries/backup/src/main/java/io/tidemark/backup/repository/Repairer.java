// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryState;
import io.tidemark.backup.store.ObjectStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out or plans one {@link Repair}: the config, then the journal, then indexes and packs. */
final class Repairer {
    private static final int ACTIONS_MAX = 1_000;

    private final ObjectStore store;
    private final @Nullable String passphrase;
    private final boolean applies;
    private final List<String> actions = new ArrayList<>();
    private final LostRecords lost = new LostRecords();
    private final Storage storage;
    private @Nullable RepositoryWriter writer;
    private boolean lostHistory;

    Repairer(ObjectStore store, @Nullable String passphrase, boolean applies) {
        this.store = store;
        this.passphrase = passphrase;
        this.applies = applies;
        this.storage = openConfig();
    }

    Repair run() {
        RepositoryState state = readJournal();
        dropCorrupt(Layout.CHECKPOINTS, RepositoryState.class);
        dropCorrupt(Layout.COMMITS, Commit.class);
        dropCorrupt(Layout.GROUPS, GroupSnapshot.class);
        dropCorrupt(Layout.SUMMARIES, IndexSummary.Batch.class);
        List<String> lostSnapshots = Snapshots.all(storage).stream()
                .flatMap(history -> repair(history).stream())
                .toList();
        if (applies) {
            writer = RepositoryWriter.begin(new Repository(storage, state), Author.Role.PRUNE, 0);
            writer.seal();
            state = writer.state();
        }
        Catalog catalog = state.toCatalog();
        Coverage coverage = new Coverage(catalog, lost);
        GroupSnapshotCheck groups = new GroupSnapshotCheck(storage, catalog);
        List<String> indexes = new ArrayList<>();
        Summaries summaries = new Summaries(storage);
        summaries.forEach(state.indexes(), (key, summary) -> readIndex(key).ifPresent(index -> {
            if (summary.filter(found -> !found.equals(IndexSummary.of(key, index)))
                    .isPresent()) {
                String wrong = summaries.spanOf(key).orElseThrow().key();
                act("Delete " + wrong + ", which contradicts " + key + ".", () -> storage.tryDelete(wrong));
            }
            Index intact = checkPacks(index, coverage, groups);
            if (intact.equals(index)) {
                indexes.add(key);
            } else if (writer != null && intact.entries() > 0) {
                indexes.add(writer.writeIndex(intact));
            }
        }));
        checkPacks(state.tail(), coverage, groups);
        coverage.finish();
        for (String key : groups.wrongKeys()) {
            act("Delete " + key + ", which contradicts the log of group offsets.", () -> store.delete(key));
        }
        List<String> problems = writer == null ? lostSnapshots : commit(writer, state, indexes);
        return new Repair(List.copyOf(actions), lost.describe(catalog), lostHistory, problems);
    }

    private Storage openConfig() {
        try {
            Storage opened = Storage.open(store, passphrase);
            if (opened.hasWrongConfigCopy()) {
                new Journal(opened).requireOwnConfig();
                act(
                        "Recreate " + Layout.CONFIG_COPY + " from config.",
                        () -> store.replace(Layout.CONFIG_COPY, opened.get(Layout.CONFIG)));
            }
            return opened;
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.CORRUPT) {
                throw e;
            }
        }
        Storage opened;
        try {
            opened = Storage.open(store, passphrase, Layout.CONFIG_COPY);
        } catch (BackupException e) {
            throw e.kind() != BackupException.Kind.CORRUPT
                    ? e
                    : new BackupException(
                            e.kind(),
                            "Cannot repair " + store.location() + ": config and " + Layout.CONFIG_COPY
                                    + " are both missing or corrupt. Recover one from a copy or from the store's version history.",
                            e);
        }
        new Journal(opened).requireOwnConfig();
        act(
                "Recreate config from " + Layout.CONFIG_COPY + ".",
                () -> store.replace(Layout.CONFIG, opened.get(Layout.CONFIG_COPY)));
        return opened;
    }

    /** A checkpoint beyond all commits makes the state before a lost one the latest. */
    private RepositoryState readJournal() {
        Journal journal = new Journal(storage);
        Journal.Replay replay = journal.load(Long.MAX_VALUE);
        RepositoryState old = replay.state();
        if (replay.problem() == null || old.commit() == 0) {
            return replay.intact();
        }
        long number = Math.max(
                        journal.lastListedCommit(),
                        Objects.requireNonNullElse(storage.checkpoints().floor(Long.MAX_VALUE), 0L))
                + 1;
        RepositoryState next = new RepositoryState(
                number,
                old.hash(),
                old.authors(),
                old.listedMs(),
                old.nextTimelineId(),
                old.topics(),
                old.timelines(),
                old.indexes(),
                old.tail(),
                old.retired(),
                old.missed());
        String key = Layout.checkpoint(number);
        lostHistory = true;
        act(
                "Give up the commits from " + (old.commit() + 1) + " on, since that one is missing or corrupt.",
                () -> storage.create(key, storage.encode(key, next)));
        return next;
    }

    /** Commits and checkpoints must be deleted in order, which the two new checkpoints of a repair do. */
    private void dropCorrupt(String prefix, Class<?> type) {
        try (Prefetch reads = new Prefetch()) {
            store.forEach(prefix, entry -> {
                String key = entry.key();
                boolean isDerived = prefix.equals(Layout.SUMMARIES) || prefix.equals(Layout.GROUPS);
                if (Summaries.Span.parse(key).isPresent() || Layout.number(key).isPresent()) {
                    reads.add(
                            Verifier.DECODED_FACTOR * entry.sizeBytes(),
                            () -> storage.readIfIntact(key, type).isEmpty()
                                    && store.find(key).isPresent(),
                            corrupt -> {
                                if (corrupt) {
                                    act(
                                            "Delete the corrupt object " + key + ".",
                                            isDerived ? () -> storage.tryDelete(key) : () -> {});
                                }
                            });
                }
            });
            reads.finish();
        }
    }

    private Optional<Index> readIndex(String key) {
        Optional<Index> first = storage.readIfIntact(key, Index.class);
        Optional<Index> second = storage.readIfIntact(Layout.copyOf(key), Index.class);
        Optional<Index> index = first.or(() -> second).or(() -> confirm(() -> storage.findIndex(key)));
        if (index.isEmpty()) {
            lostHistory = true;
            lost.onLostIndex();
            act("Give up " + key + " and its packs, since both of its copies are missing or corrupt.", () -> {});
        } else if (first.isEmpty() || second.isEmpty()) {
            recreate(first.isEmpty() ? key : Layout.copyOf(key), index.get());
        }
        return index;
    }

    /** Returns a problem for each snapshot without an intact copy. It stays, so that no restore uses an older one. */
    private <T> List<String> repair(Snapshots<T> history) {
        List<String> problems = new ArrayList<>();
        for (long seenMs : history.times()) {
            Optional<T> first = storage.readIfIntact(history.key(seenMs), history.type());
            Optional<T> second = storage.readIfIntact(history.copyKey(seenMs), history.type());
            if (first.isPresent() != second.isPresent()) {
                recreate(
                        first.isEmpty() ? history.key(seenMs) : history.copyKey(seenMs),
                        first.or(() -> second).orElseThrow());
            } else if (first.isEmpty() && problems.size() < ACTIONS_MAX) {
                problems.add("Object " + history.key(seenMs) + " has no intact copy.");
            }
        }
        return problems;
    }

    private void recreate(String key, Object document) {
        act("Recreate " + key + " from its other copy.", () -> {
            storage.requireInPlace();
            store.replace(key, storage.encode(key, document));
        });
    }

    private PackRead readPack(Pack pack) {
        PackRead read = PackRead.of(storage, pack);
        return read.fault() == null ? read : confirm(() -> PackRead.of(storage, pack));
    }

    /** Repeats a failed read before its object is given up. On a volume that is unmounted for a while, every object is missing. */
    private <T> T confirm(Supplier<T> read) {
        requireMounted();
        T result = read.get();
        requireMounted();
        return result;
    }

    /** A plan has not recreated a lost config. */
    private void requireMounted() {
        if (applies) {
            storage.requireInPlace();
        }
    }

    /** Returns the index without the lost chunks. The intact chunks of a corrupt pack move to a new one. */
    private Index checkPacks(Index index, Coverage coverage, GroupSnapshotCheck groups) {
        List<Pack> packs = new ArrayList<>();
        try (Prefetch reads = new Prefetch()) {
            for (Pack pack : index.packs()) {
                reads.add(PackRead.heapBytes(pack), () -> readPack(pack), read -> {
                    Set<Chunk> intact = new HashSet<>(read.intact());
                    pack.chunks().stream()
                            .filter(chunk -> !intact.contains(chunk))
                            .forEach(lost::onLostChunk);
                    coverage.add(read.intact());
                    groups.add(read);
                    if (read.fault() == null) {
                        packs.add(pack);
                        return;
                    }
                    act(
                            "Keep " + read.intact().size() + " of the "
                                    + pack.chunks().size() + " chunks of " + pack.key() + ", which " + read.fault()
                                    + ".",
                            () -> {
                                PackMerger merger = new PackMerger(Objects.requireNonNull(writer));
                                merger.add(read.intact(), read.stored());
                                merger.finish().ifPresent(packs::add);
                            });
                });
            }
            reads.finish();
        }
        coverage.addInterludes(index);
        index.logStarts().forEach(lost::add);
        return new Index(packs, index.logStarts(), index.interludes());
    }

    /** The gaps come first, so that no state lists a time as restorable and lacks its chunks. Returns the remaining problems. */
    private List<String> commit(RepositoryWriter pruner, RepositoryState before, List<String> indexes) {
        if (!lost.isEmpty()) {
            // A later prune may have deleted the missing objects, after it moved their records.
            pruner.requireRole();
            RepositoryWriter.begin(pruner.snapshot(), Author.Role.BACKUP, 0).commit(lost::toChange);
        }
        Set<String> kept = new HashSet<>(indexes);
        List<String> replaced =
                before.indexes().stream().filter(key -> !kept.contains(key)).toList();
        if (!replaced.isEmpty()) {
            List<Change.Retired> retired = new ArrayList<>(before.retired());
            retired.add(new Change.Retired(System.currentTimeMillis(), replaced));
            pruner.commit(state -> Change.of(new Change.Removal(
                    Set.of(), Set.of(), Map.of(), Map.of(), before.indexes().size(), indexes, retired)));
        }
        pruner.finish();
        pruner.finish();
        Verification after = Verification.sample(store, passphrase, 0, (done, total, bytes) -> {});
        return Stream.concat(
                        after.problems().stream(),
                        after.losses().stream()
                                .map(loss -> "Offsets from " + loss.startOffset() + " of " + loss.topic() + "-"
                                        + loss.partition() + " are still missing."))
                .toList();
    }

    private void act(String description, Runnable change) {
        if (actions.size() < ACTIONS_MAX) {
            actions.add(description);
        }
        if (applies) {
            change.run();
        }
    }
}
