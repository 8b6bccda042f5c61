// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

/**
 * The counters of one backup run.
 *
 * @param records records read
 * @param readBytes batch bytes read
 * @param storedBytes pack bytes committed
 * @param lagOffsets offsets that are known to be unread
 * @param gaps how often records were deleted before this run read them
 * @param lastRestorableMs the latest time to which all selected topics can be restored, or -1
 */
public record BackupProgress(
        int partitions,
        long records,
        long readBytes,
        long storedBytes,
        long lagOffsets,
        long commits,
        long gaps,
        long lastRestorableMs) {
    static final BackupProgress NONE = new BackupProgress(0, 0, 0, 0, 0, 0, 0, -1);

    BackupProgress withoutRestorablePoint() {
        return new BackupProgress(partitions, records, readBytes, storedBytes, lagOffsets, commits, gaps, -1);
    }
}
