// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.v1.Acl;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The snapshots of ACLs in a repository, and those of users and quotas, which have their own times. Not thread-safe. */
public final class AclHistory {
    private final Snapshots<AclSnapshot> snapshots;
    private final Snapshots<UserSnapshot> userSnapshots;
    private @Nullable List<Acl> saved;
    private @Nullable UserSnapshot savedUsers;

    AclHistory(Storage storage) {
        this.snapshots = Snapshots.ofAcls(storage);
        this.userSnapshots = Snapshots.ofUsers(storage);
    }

    /** Whether there is no snapshot of ACLs. */
    public boolean isEmpty() {
        return snapshots.times().isEmpty();
    }

    /** The snapshot in effect at a time. Fails if it is corrupt, since an older one may grant access that was revoked. */
    public Optional<AclSnapshot> at(long timeMs) {
        return snapshots.at(timeMs);
    }

    /** Writes a snapshot unless the latest one is intact and has these ACLs. */
    public void save(long nowMs, List<Acl> acls) {
        if (!acls.equals(saved) && snapshots.save(nowMs, acls.isEmpty(), seenMs -> AclSnapshot.of(seenMs, acls))) {
            saved = acls;
        }
    }

    /** The time of the snapshot of users and quotas that is in effect at a time. */
    public Optional<Long> usersSeenMs(long timeMs) {
        return Optional.ofNullable(userSnapshots.times().floor(timeMs));
    }

    /** The users at a time, unless they were not backed up then. An administrator has no verifiers. Fails like {@link #at}. */
    public Optional<List<UserRecord>> usersAt(long timeMs) {
        return userSnapshots.at(timeMs).filter(stored -> stored.users() != null).map(UserSnapshot::userRecords);
    }

    /** The quotas at a time, unless they were not backed up then. Fails like {@link #at}. */
    public Optional<List<Quota>> quotasAt(long timeMs) {
        return userSnapshots
                .at(timeMs)
                .filter(stored -> stored.quotas() != null)
                .map(UserSnapshot::quotaRecords);
    }

    /** Like {@link #save}. A list is null if it is not backed up. Only an encrypted repository takes users. */
    public void saveUsers(long nowMs, @Nullable List<UserRecord> users, @Nullable List<Quota> quotas) {
        Storage storage = userSnapshots.storage();
        if (users != null && storage.config().key() == null) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    "Password verifiers are stored only in an encrypted repository, and "
                            + storage.store().location()
                            + " is not encrypted. Back up to a new location with a passphrase.");
        }
        UserSnapshot content = UserSnapshot.of(0, users, quotas);
        if (!content.equals(savedUsers)
                && userSnapshots.save(nowMs, users == null && quotas == null, content::seenAt)) {
            savedUsers = content;
        }
    }

    /** Deletes the snapshots that were replaced at or before a time. Returns how many the store refused to delete. */
    long prune(long cutoffMs) {
        return snapshots.prune(cutoffMs) + userSnapshots.prune(cutoffMs);
    }
}
