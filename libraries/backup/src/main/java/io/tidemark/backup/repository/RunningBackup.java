// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.format.Author;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.RetractedSpans;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A backup that runs beside an erasure has records that no search can see, until the commit that stores that erasure. */
final class RunningBackup {
    private static final int INTERVALS_AWAITED = 3;
    private static final long WAIT_MAX_MS = 60_000;
    private static final long POLL_MS = 250;

    private RunningBackup() {}

    /** Waits for that commit, for a few of the backup's intervals. */
    static void awaitErasure(Repository repository, String erasureId) {
        Repository latest = repository.refresh();
        long deadlineMs = MonotonicClock.nowMs() + Math.min(WAIT_MAX_MS, INTERVALS_AWAITED * intervalMs(latest));
        while (intervalMs(latest) > 0 && !has(latest, erasureId) && MonotonicClock.nowMs() < deadlineMs) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
            latest = latest.refresh();
        }
    }

    /** Whether it may have records in memory that the cluster removed before the search of one of these erasures. */
    static boolean mayHoldUnseen(Repository repository, TopicHistory topic, List<Retraction> erasures) {
        if (erasures.isEmpty() || !topic.isActive() || intervalMs(repository) == 0) {
            return false;
        }
        Map<Integer, Long> endOffsets = new HashMap<>();
        repository.storedCatalog().timelines(topic).forEach(each -> endOffsets.put(each.partition(), each.endOffset()));
        return erasures.stream()
                .flatMap(row -> row.getSearch().getPartitionsList().stream())
                .anyMatch(log -> Math.max(log.getStartOffset(), log.getCompactedEndOffset())
                        > endOffsets.getOrDefault(log.getPartition(), 0L));
    }

    private static boolean has(Repository repository, String erasureId) {
        return repository.storedCatalog().topics().stream()
                .flatMap(topic -> new StoredRetractions(topic).erasures().stream())
                .anyMatch(row -> RetractedSpans.idOf(row).equals(erasureId));
    }

    private static long intervalMs(Repository repository) {
        return repository
                .state()
                .author(Author.Role.BACKUP)
                .map(Author::intervalMs)
                .orElse(0L);
    }
}
