// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.format.Layout;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * A history of one kind of snapshot, each stored twice under its time. They are objects outside the journal, so a release that
 * predates them neither refuses the repository nor drops them at a checkpoint.
 *
 * @param prefix of the keys of the first copies
 * @param copyPrefix of the second copies. The journal lists no snapshots, so only the copy reveals a loss.
 */
record Snapshots<T>(Storage storage, String prefix, String copyPrefix, Class<T> type) {
    static Snapshots<AclSnapshot> ofAcls(Storage storage) {
        return new Snapshots<>(storage, Layout.ACLS, Layout.ACL_COPIES, AclSnapshot.class);
    }

    static Snapshots<UserSnapshot> ofUsers(Storage storage) {
        return new Snapshots<>(storage, UserSnapshot.PREFIX, UserSnapshot.COPY_PREFIX, UserSnapshot.class);
    }

    static Snapshots<GroupConfigSnapshot> ofGroupConfigs(Storage storage) {
        return new Snapshots<>(storage, "group_configs/", "group_config_copies/", GroupConfigSnapshot.class);
    }

    static List<Snapshots<?>> all(Storage storage) {
        return List.of(ofAcls(storage), ofUsers(storage), ofGroupConfigs(storage));
    }

    /** The snapshot in effect at a time. Fails if it is corrupt, since an older one may grant access that was revoked. */
    Optional<T> at(long timeMs) {
        return Optional.ofNullable(times().floor(timeMs))
                .map(seenMs -> find(seenMs).orElseGet(() -> storage.read(key(seenMs), type)));
    }

    /**
     * Writes a snapshot unless the latest one is intact and has the same content. Returns false if another writer came first.
     *
     * @param isEmpty whether the snapshot says no more than an empty history does
     * @param content the snapshot for a given time
     */
    boolean save(long nowMs, boolean isEmpty, LongFunction<T> content) {
        Long latestMs = times().floor(Long.MAX_VALUE);
        if (latestMs == null && isEmpty) {
            return true;
        }
        long seenMs = nowMs;
        boolean isStored = false;
        if (latestMs != null) {
            isStored = find(latestMs).equals(Optional.of(content.apply(latestMs)));
            // A new snapshot must be the latest even if the clock was set back.
            seenMs = isStored ? latestMs : Math.max(nowMs, latestMs + 1);
        }
        T snapshot = content.apply(seenMs);
        if (!isStored && !create(key(seenMs), snapshot)) {
            return false;
        }
        if (storage.store().find(copyKey(seenMs)).isEmpty()) {
            create(copyKey(seenMs), snapshot);
        }
        return true;
    }

    /** Deletes the snapshots that were replaced at or before a time. Returns how many the store refused to delete. */
    long prune(long cutoffMs) {
        return times().headSet(cutoffMs, true).descendingSet().stream()
                .skip(1)
                .filter(seenMs -> !storage.tryDelete(copyKey(seenMs)) || !storage.tryDelete(key(seenMs)))
                .count();
    }

    /** The keys of snapshots of which only the copy is left. A copy is written last and deleted first. */
    List<String> findMissing() {
        NavigableSet<Long> copies = storage.numbers(copyPrefix);
        copies.removeAll(storage.numbers(prefix));
        return copies.stream()
                .filter(seenMs -> storage.store().find(copyKey(seenMs)).isPresent())
                .map(this::key)
                .toList();
    }

    NavigableSet<Long> times() {
        NavigableSet<Long> times = storage.numbers(prefix);
        times.addAll(storage.numbers(copyPrefix));
        return times;
    }

    String key(long seenMs) {
        return String.format(Locale.ROOT, "%s%020d", prefix, seenMs);
    }

    String copyKey(long seenMs) {
        return String.format(Locale.ROOT, "%s%020d", copyPrefix, seenMs);
    }

    private Optional<T> find(long seenMs) {
        return storage.readIfIntact(key(seenMs), type).or(() -> storage.readIfIntact(copyKey(seenMs), type));
    }

    private boolean create(String key, T snapshot) {
        return storage.create(key, storage.encode(key, snapshot));
    }
}
