// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceFetch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * The fetches of one link from one source broker. Partitions that are caught up share a long poll. Those that are behind
 * are spread over several fetches, whose size grows while responses are quick, so that a long round trip stays filled.
 */
final class FetchLane {
    static final int BULK_FETCHES = 4;

    private static final int PARTITIONS_MAX = 500;

    /** Under a steady load, this pause between rounds of polls lets each one carry several batches. */
    private static final long LINGER_MS = 10;

    /** Bounds the age of the recovery point and of the log start on an idle partition. */
    static final int POLL_MS = 200;

    /** A lane with more partitions than this rate covers in {@link #POLL_MS} keeps to it, because clients share the source's queues. */
    private static final int POLLED_PER_MS = 10;

    private static final int POLL_MAX_MS = 5_000;

    private static final long QUICK_MS = 1_000;
    private static final long SLOW_MS = 3_000;

    private final CopyLimits limits;
    private final List<PartitionCopier> ready = new ArrayList<>();
    private int partitions;
    private int polls;
    private int bulkFetches;
    private long polledMs = Long.MIN_VALUE;
    private long rateDueMs = Long.MIN_VALUE;
    private int windowBytes;

    FetchLane(CopyLimits limits) {
        this.limits = limits;
        this.windowBytes = limits.chunkBytes();
    }

    int windowBytes() {
        return windowBytes;
    }

    int pollMs() {
        return Math.max(POLL_MS, Math.min(POLL_MAX_MS, partitions / POLLED_PER_MS));
    }

    /** Among how many fetches of this kind the memory is divided. All polls wait at once, in half of it. */
    int fetchesLike(List<PartitionCopier> due) {
        return due.get(0).isBehind() ? BULK_FETCHES : Math.max(BULK_FETCHES, 2 * partitions / PARTITIONS_MAX);
    }

    boolean isUnused() {
        return partitions == 0 && polls == 0 && bulkFetches == 0;
    }

    void clearPartitions() {
        partitions = 0;
        ready.clear();
    }

    void add(PartitionCopier copier, boolean wantsFetch) {
        partitions++;
        if (wantsFetch) {
            ready.add(copier);
        }
    }

    /** The partitions of the next fetch, either all behind or all caught up; empty if none is due. */
    List<PartitionCopier> next(long nowMs) {
        boolean mayPoll = polls * PARTITIONS_MAX < partitions
                && (nowMs >= polledMs + LINGER_MS || nowMs == polledMs)
                && nowMs >= rateDueMs;
        for (PartitionCopier first : ready) {
            if (first.isBehind() ? bulkFetches < BULK_FETCHES : mayPoll) {
                return first.isAlone() ? List.of(first) : alike(first.isBehind());
            }
        }
        return List.of();
    }

    private List<PartitionCopier> alike(boolean behind) {
        int count = behind ? (partitions + BULK_FETCHES - 1) / BULK_FETCHES : partitions;
        return ready.stream()
                .filter(copier -> copier.isBehind() == behind && !copier.isAlone())
                .limit(Math.min(count, PARTITIONS_MAX))
                .toList();
    }

    void onSent(SourceFetch fetch, List<PartitionCopier> copiers, long nowMs) {
        ready.removeAll(new HashSet<>(copiers));
        if (fetch.maxWaitMs() > 0) {
            polls++;
            polledMs = nowMs;
            if (pollMs() > POLL_MS) {
                rateDueMs = Math.max(rateDueMs, nowMs - POLL_MS) + copiers.size() / POLLED_PER_MS;
            }
        } else {
            bulkFetches++;
        }
    }

    void onResponse(SourceFetch fetch, long bytes, long elapsedMs) {
        if (fetch.maxWaitMs() > 0) {
            polls--;
        } else {
            bulkFetches--;
        }
        if (elapsedMs > SLOW_MS) {
            windowBytes = Math.max(limits.chunkBytes() / 16, windowBytes / 2);
        } else if (elapsedMs < QUICK_MS && bytes > windowBytes / 8) {
            windowBytes = Math.min(limits.fetchMaxBytes(), 2 * windowBytes);
        }
    }
}
