// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.v1.BackupLocation;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.MirrorReceipt;
import java.util.Optional;
import java.util.stream.LongStream;

/** Tells from the reports of a topic's backups and mirrors which of them have stopped or would show retracted records. */
public final class CopyReports {
    /** A link reports every minute while it copies, and never that it was deleted. */
    private static final long SILENCE_MAX_MS = 7 * 86_400_000L;

    private CopyReports() {}

    /** A retraction after this time is missing from some repository; the largest value if there is no backup. */
    public static long oldestBackupMs(BackupStatus status) {
        return LongStream.concat(
                        LongStream.of(status.getRestorableUntilMs()),
                        status.getOtherLocationsList().stream().mapToLong(BackupLocation::getRestorableUntilMs))
                .filter(ms -> ms > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether a continuous backup has missed its report. After {@code maxAgeMs}, only the age of the last backup counts. */
    public static boolean hasStopped(BackupStatus status, long nowMs, long maxAgeMs) {
        long dueMs = status.getNextReportDueMs();
        return dueMs > 0 && nowMs > dueMs && nowMs - dueMs <= maxAgeMs;
    }

    /** A link that has recently copied the topic, and cannot hide records. */
    public static Optional<MirrorReceipt> showingMirror(BackupStatus status, long nowMs) {
        return Optional.of(status.getShowingMirror())
                .filter(receipt -> status.hasShowingMirror() && nowMs - receipt.getTimeMs() < SILENCE_MAX_MS);
    }
}
