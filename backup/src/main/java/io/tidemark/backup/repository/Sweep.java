// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.store.ObjectStore;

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

    Prune.Result run(Prune.Plan plan) {
        Storage storage = snapshot.storage();
        snapshot.state().indexes().forEach(live::add);
        snapshot.packs().forEach(pack -> live.add(pack.key()));
        for (Change.Retired group : snapshot.state().retired()) {
            for (String key : group.indexes()) {
                retired.add(key);
                storage.findIndex(key).orElse(Index.EMPTY).packs().forEach(pack -> retired.add(pack.key()));
            }
        }
        storage.store().forEach(Layout.PACKS, this::visit);
        storage.store().forEach(Layout.INDEXES, this::visit);
        storage.store().forEach(Layout.INDEX_COPIES, this::visit);
        return new Prune.Result(plan, deletedObjects, deletedBytes, waitingBytes, refusedObjects);
    }

    private void visit(ObjectStore.Entry object) {
        if (live.contains(object.key())
                || Layout.ObjectId.parse(object.key()).map(this::mayBeCommitted).orElse(true)) {
            return;
        }
        if (retired.contains(object.key())) {
            waitingBytes += object.sizeBytes();
            return;
        }
        // Another repository uses the same keys.
        snapshot.storage().requireInPlace();
        if (snapshot.storage().tryDelete(object.key())) {
            deletedObjects++;
            deletedBytes += object.sizeBytes();
        } else {
            refusedObjects++;
        }
    }

    private boolean mayBeCommitted(Layout.ObjectId id) {
        return id.epoch() > snapshot.state().commit()
                || snapshot.state().authors().stream()
                        .anyMatch(author -> author.epoch() == id.epoch() && id.sequence() >= author.nextSequence());
    }
}
