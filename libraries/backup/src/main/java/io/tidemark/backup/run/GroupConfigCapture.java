// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.warning.WarningCode;
import org.jspecify.annotations.Nullable;

/** Saves the configs of groups whenever they differ from those that this run saved last. Not thread-safe. */
final class GroupConfigCapture {
    private final BackupSource source;
    private final BackupOptions options;
    private final RepositoryWriter writer;
    private @Nullable ListGroupConfigsResponse saved;
    private boolean hasWarned;

    GroupConfigCapture(BackupSource source, BackupOptions options, RepositoryWriter writer) {
        this.source = source;
        this.options = options;
        this.writer = writer;
    }

    /** Returns the action that saves what was read. */
    Runnable read(long nowMs) {
        ListGroupConfigsResponse current = source.groupConfigs();
        return () -> save(nowMs, current);
    }

    private void save(long nowMs, ListGroupConfigsResponse current) {
        if (!current.getSupported() || current.equals(saved)) {
            return;
        }
        if (!hasWarned
                && !options.acceptsHiddenGroups
                && (current.getMayHideGroups() || current.getHiddenGroupIdsCount() > 0)) {
            hasWarned = true;
            options.listener.onFinding(WarningCode.GROUP_CONFIGS_HIDDEN.of(
                    "The configs of some groups are not backed up. Grant this user DescribeConfigs on all groups, or"
                            + " pass --allow-hidden-groups."));
        }
        if (writer.saveGroupConfigs(nowMs, current)) {
            saved = current;
        }
    }
}
