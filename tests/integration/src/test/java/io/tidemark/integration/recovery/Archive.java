// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The backup repository of one side, and what its backups have reported. */
final class Archive {
    final Side side;
    final long createdMs = System.currentTimeMillis();

    /** The restorable points that were reported and not pruned since. */
    final NavigableSet<Long> promises = new TreeSet<>();

    /** The times for which a backup may have had only the topic {@code a}. The last may be open. */
    private final List<Window> partial = new ArrayList<>();

    private long lastCompleteMs;

    private final MemoryStore objects = new MemoryStore();
    private final String location;

    Archive(Side side, String location) {
        this.side = side;
        this.location = location;
    }

    /** A backup of a part begins. It is the only one for the times since the last backup of everything. */
    void onPartial() {
        partial.add(new Window(lastCompleteMs + 1, Long.MAX_VALUE));
    }

    /** A backup of everything has reached a time. */
    void onComplete(long timeMs) {
        lastCompleteMs = timeMs;
        partial.replaceAll(times -> new Window(times.firstMs(), Math.min(times.lastMs(), timeMs - 1)));
    }

    boolean selects(Listing topic, long timeMs) {
        return isInEveryBackup(topic) || partial.stream().noneMatch(times -> times.contains(timeMs));
    }

    private static boolean isInEveryBackup(Listing topic) {
        return topic.family().endsWith("-a");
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
