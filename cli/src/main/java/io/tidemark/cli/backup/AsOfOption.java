// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.CommandException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Reads a versioned bucket as it was at an earlier time. */
final class AsOfOption {
    @Option(
            names = "--as-of",
            paramLabel = "TIME",
            description = "Read a versioned bucket as it was at this time, before objects were deleted or overwritten.")
    private @Nullable String time;

    boolean isGiven() {
        return time != null;
    }

    /** Takes over the store. The caller closes the result. */
    ObjectStore apply(ObjectStore store) {
        try {
            return time == null ? store : store.asOf(BackupRestore.parseEpochMillis(time));
        } catch (IllegalArgumentException e) {
            store.close();
            throw CommandException.usage("--as-of: " + e.getMessage());
        }
    }
}
