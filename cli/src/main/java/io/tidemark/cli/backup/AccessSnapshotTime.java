// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.repository.Repository;
import io.tidemark.cli.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/**
 * The time to which ACLs, users or quotas are restored.
 *
 * @param text the value of {@code --to-time}; null for the latest snapshot
 */
record AccessSnapshotTime(@Nullable String text, long timeMs) {
    static AccessSnapshotTime parse(@Nullable String text) {
        return new AccessSnapshotTime(text, text == null ? Long.MAX_VALUE : BackupRestore.parseTime(text));
    }

    /** Whether the backup reaches this time. If it does not, warns that it lacks any later {@code change}. */
    boolean checkCovered(Repository repository, long seenMs, String change, Terminal terminal) {
        long endMs = Math.max(repository.catalog().listedMs(), seenMs);
        if (text == null || timeMs <= endMs) {
            return true;
        }
        terminal.warn("The backup ends at " + BackupText.time(endMs) + ", so it lacks any " + change
                + " from then until " + text + ".");
        return false;
    }
}
