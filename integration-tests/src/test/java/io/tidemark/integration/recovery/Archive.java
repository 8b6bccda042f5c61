// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The backup repository of one side, and what its backups have reported. */
final class Archive {
    final Side side;
    final long createdMs = System.currentTimeMillis();

    /** The restorable points that were reported and not pruned since, each with the time of its first report. */
    final NavigableMap<Long, Long> promises = new TreeMap<>();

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
