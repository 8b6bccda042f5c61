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
                .map(seenMs -> storage.read(Layout.acls(seenMs), AclSnapshot.class));
    }

    /** Writes a snapshot unless the latest one is intact and has these ACLs. */
    public void save(long nowMs, List<Acl> acls) {
        if (acls.equals(saved)) {
            return;
        }
        Long latestMs = times().floor(Long.MAX_VALUE);
        boolean unchanged = latestMs == null
                ? acls.isEmpty()
                : storage.readIfIntact(Layout.acls(latestMs), AclSnapshot.class)
                        .filter(latest -> latest.acls().equals(acls))
                        .isPresent();
        // The new snapshot must be the latest even if the clock was set back.
        long seenMs = latestMs == null ? nowMs : Math.max(nowMs, latestMs + 1);
        String key = Layout.acls(seenMs);
        if (unchanged || storage.create(key, storage.encode(key, AclSnapshot.of(seenMs, acls)))) {
            saved = acls;
        }
    }

    /** Deletes the snapshots that were replaced at or before a time. Returns how many the store refused to delete. */
    long prune(long cutoffMs) {
        return times().headSet(cutoffMs, true).descendingSet().stream()
                .skip(1)
                .filter(seenMs -> !storage.tryDelete(Layout.acls(seenMs)))
                .count();
    }

    private NavigableSet<Long> times() {
        return storage.numbers(Layout.ACLS);
    }
}
