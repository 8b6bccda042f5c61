// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The backup repository of one side, and what its backups have reported. */
final class Archive {
    final Side side;
    final long createdMs = System.currentTimeMillis();

    /** The restorable points that were reported and not pruned since. */
    final NavigableSet<Long> promises = new TreeSet<>();

    private final MemoryStore objects = new MemoryStore();
    private final String location;

    Archive(Side side, String location) {
        this.side = side;
        this.location = location;
    }

    ObjectStore store(Fuse fuse) {
        return fuse.guard(ObjectStore.class, objects, location);
    }

    /** Empty if no backup has got far enough to create it. */
    Optional<Repository> open() {
        return promises.isEmpty() && objects.find(Layout.CONFIG).isEmpty()
                ? Optional.empty()
                : Optional.of(Repository.open(store(Fuse.never()), null));
    }
}
