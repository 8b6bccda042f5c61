// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.store.ObjectStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Deletes the packs and indexes that a state does not refer to and that no writer can still commit. Such objects are
 * never referred to again, so a sweep is safe however old its state is.
 */
final class Sweep {
    private final Repository snapshot;
    private final ObjectSet live = new ObjectSet();
    private final ObjectSet retired = new ObjectSet();
    private long deletedObjects;
    private long deletedBytes;
    private long waitingBytes;
    private long refusedObjects;

    Sweep(Repository snapshot) {
        this.snapshot = snapshot;
    }

    /** Only those that one writer has abandoned. */
    void deletePacksOf(long epoch) {
        findReferences();
        try (Prefetch deletions = new Prefetch()) {
            snapshot.storage().store().forEach(Layout.PACKS + epoch + "/", object -> visit(object, deletions));
            deletions.finish();
        }
    }

    private void findReferences() {
        Storage storage = snapshot.storage();
        snapshot.state().indexes().forEach(live::add);
        snapshot.packs().forEach(pack -> live.add(pack.key()));
        for (Change.Retired group : snapshot.state().retired()) {
            for (String key : group.indexes()) {
                retired.add(key);
                storage.findIndex(key).orElse(Index.EMPTY).packs().forEach(pack -> retired.add(pack.key()));
            }
        }
    }

    Prune.Result run(Prune.Plan plan) {
        Storage storage = snapshot.storage();
        findReferences();
        try (Prefetch deletions = new Prefetch()) {
            for (String prefix : List.of(Layout.PACKS, Layout.INDEXES, Layout.INDEX_COPIES)) {
                storage.store().forEach(prefix, object -> visit(object, deletions));
            }
            Summaries summaries = new Summaries(storage);
            Set<Summaries.Span> used = new HashSet<>();
            snapshot.state().indexes().forEach(key -> summaries.spanOf(key).ifPresent(used::add));
            storage.store().forEach(Layout.SUMMARIES, object -> Summaries.Span.parse(object.key())
                    .filter(span ->
                            !used.contains(span) && !mayBeCommitted(new Layout.ObjectId(span.epoch(), span.last())))
                    .ifPresent(span -> delete(object, deletions)));
            deletions.finish();
        }
        return new Prune.Result(plan, deletedObjects, deletedBytes, waitingBytes, refusedObjects);
    }

    private void visit(ObjectStore.Entry object, Prefetch deletions) {
        if (live.contains(object.key())
                || Layout.ObjectId.parse(object.key()).map(this::mayBeCommitted).orElse(true)) {
            return;
        }
        if (retired.contains(object.key())) {
            waitingBytes += object.sizeBytes();
        } else {
            delete(object, deletions);
        }
    }

    private void delete(ObjectStore.Entry object, Prefetch deletions) {
        Storage storage = snapshot.storage();
        deletions.add(
                0,
                () -> {
                    // Another repository uses the same keys.
                    storage.requireInPlace();
                    return storage.tryDelete(object.key());
                },
                deleted -> {
                    deletedObjects += deleted ? 1 : 0;
                    deletedBytes += deleted ? object.sizeBytes() : 0;
                    refusedObjects += deleted ? 0 : 1;
                });
    }

    /** Whether a backup has written packs that it may still commit, and that no prune can search or delete. */
    boolean hasUncommittedPacks() {
        boolean[] found = {false};
        snapshot.storage()
                .store()
                .forEach(
                        Layout.PACKS,
                        object -> found[0] |= Layout.ObjectId.parse(object.key())
                                .filter(this::mayBeCommitted)
                                .isPresent());
        return found[0];
    }

    private boolean mayBeCommitted(Layout.ObjectId id) {
        return id.epoch() > snapshot.state().commit()
                || snapshot.state().authors().stream()
                        .anyMatch(author -> author.epoch() == id.epoch() && id.sequence() >= author.nextSequence());
    }
}
