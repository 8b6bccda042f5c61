// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.format.Layout;
import io.tidemark.v1.Acl;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The ACL snapshots of a repository. They are objects outside the journal, so a release that predates them neither
 * refuses the repository nor drops them at a checkpoint. Not thread-safe.
 */
public final class AclHistory {
    private final Storage storage;
    private @Nullable List<Acl> saved;

    AclHistory(Storage storage) {
        this.storage = storage;
    }

    public boolean isEmpty() {
        return times().isEmpty();
    }

    /** The snapshot in effect at a time. Fails if it is corrupt, since an older one may grant access that was revoked. */
    public Optional<AclSnapshot> at(long timeMs) {
        return Optional.ofNullable(times().floor(timeMs))
                .map(seenMs -> find(seenMs).orElseGet(() -> storage.read(Layout.acls(seenMs), AclSnapshot.class)));
    }

    /** Writes a snapshot unless the latest one is intact and has these ACLs. */
    public void save(long nowMs, List<Acl> acls) {
        if (acls.equals(saved)) {
            return;
        }
        Long latestMs = times().floor(Long.MAX_VALUE);
        Optional<AclSnapshot> unchanged = Optional.ofNullable(latestMs)
                .flatMap(this::find)
                .filter(latest -> latest.acls().equals(acls));
        // The new snapshot must be the latest even if the clock was set back.
        long seenMs = latestMs == null ? nowMs : Math.max(nowMs, latestMs + 1);
        AclSnapshot snapshot = unchanged.orElseGet(() -> AclSnapshot.of(seenMs, acls));
        if (latestMs == null && acls.isEmpty()) {
            saved = acls;
        } else if (unchanged.isPresent() || create(Layout.acls(seenMs), snapshot)) {
            if (storage.store().find(Layout.aclCopy(snapshot.seenMs())).isEmpty()) {
                create(Layout.aclCopy(snapshot.seenMs()), snapshot);
            }
            saved = acls;
        }
    }

    /** Deletes the snapshots that were replaced at or before a time. Returns how many the store refused to delete. */
    long prune(long cutoffMs) {
        return times().headSet(cutoffMs, true).descendingSet().stream()
                .skip(1)
                .filter(seenMs -> !storage.tryDelete(Layout.aclCopy(seenMs)) || !storage.tryDelete(Layout.acls(seenMs)))
                .count();
    }

    /** The keys of snapshots of which only the copy is left. A copy is written last and deleted first. */
    List<String> findMissing() {
        NavigableSet<Long> copies = storage.numbers(Layout.ACL_COPIES);
        copies.removeAll(storage.numbers(Layout.ACLS));
        return copies.stream()
                .filter(seenMs -> storage.store().find(Layout.aclCopy(seenMs)).isPresent())
                .map(Layout::acls)
                .toList();
    }

    NavigableSet<Long> times() {
        NavigableSet<Long> times = storage.numbers(Layout.ACLS);
        times.addAll(storage.numbers(Layout.ACL_COPIES));
        return times;
    }

    private Optional<AclSnapshot> find(long seenMs) {
        return storage.readIfIntact(Layout.acls(seenMs), AclSnapshot.class)
                .or(() -> storage.readIfIntact(Layout.aclCopy(seenMs), AclSnapshot.class));
    }

    private boolean create(String key, AclSnapshot snapshot) {
        return storage.create(key, storage.encode(key, snapshot));
    }
}
