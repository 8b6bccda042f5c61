// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.format.Layout;
import io.tidemark.record.CommitTimes;
import java.util.NavigableSet;

/** The snapshots of group offsets in a store. Without an intact one, the log is replayed from further back. */
record GroupSnapshots(Storage storage) {
    private static final int READS_MAX = 3;

    /** A snapshot is dated by its commit, which is a little later than the last point that the commit makes restorable. */
    private static final long COMMIT_LAG_MS = 60_000;

    /** The newest intact snapshot that has no record from after a time. */
    GroupSnapshot at(long timeMs) {
        return times().descendingSet().stream()
                .filter(takenMs -> takenMs - COMMIT_LAG_MS <= timeMs)
                .limit(READS_MAX)
                .flatMap(takenMs -> storage.readIfIntact(Layout.groups(takenMs), GroupSnapshot.class).stream())
                .filter(snapshot -> snapshot.parts().stream().allMatch(part -> lastMs(part) <= timeMs))
                .findFirst()
                .orElse(GroupSnapshot.EMPTY);
    }

    /** An offset from a clock that was ahead counts as if it had arrived at the earliest time that its commit time allows. */
    private static long lastMs(GroupSnapshot.Part part) {
        Long commitMs = part.earlyCommitMs();
        return commitMs == null ? part.lastArrivalMs() : commitMs - CommitTimes.CLOCK_ERROR_MS;
    }

    /** Deletes the snapshots that were replaced at or before a time. Returns how many the store refused to delete. */
    long prune(long cutoffMs) {
        return times().headSet(cutoffMs, true).descendingSet().stream()
                .skip(1)
                .filter(takenMs -> {
                    storage.requireInPlace();
                    return !storage.tryDelete(Layout.groups(takenMs));
                })
                .count();
    }

    private NavigableSet<Long> times() {
        return storage.numbers(Layout.GROUPS);
    }
}
