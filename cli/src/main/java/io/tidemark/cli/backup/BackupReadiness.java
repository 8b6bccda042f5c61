// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.cli.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/** What {@code /ready} says of a backup. A backup waits for its cluster first, so this looks at the repository meanwhile. */
public final class BackupReadiness {
    /** The location is readable, and any repository in it has opened. */
    public static final String UNCOMMITTED = "the backup has not committed yet";

    /** The backup's log has the cause. */
    public static final String UNUSABLE = "the backup cannot use its repository";

    private volatile String state = "the backup is opening its repository";

    /** Writes nothing. The run itself then waits or fails, because it must also tell the cluster of a lost repository. */
    void probe(ObjectStore store, @Nullable String passphrase, Terminal terminal) {
        store.onRetry(message -> {
            throw new BackupException(BackupException.Kind.UNAVAILABLE, message);
        });
        try {
            if (store.find(Layout.CONFIG).isPresent()) {
                Repository.open(store, passphrase);
            }
            state = UNCOMMITTED;
        } catch (BackupException | StoreException e) {
            terminal.warn(String.valueOf(e.getMessage()));
            state = UNUSABLE;
        }
    }

    /** Empty once the backup is ready. */
    String notReady(BackupProgress progress) {
        return progress.commits() > 0 ? "" : state;
    }
}
