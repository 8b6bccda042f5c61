// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.v1.TierExtent;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which small data objects become one. Each object of a run at least doubles, so a byte is rewritten only a few times. It has
 * no clock or I/O.
 *
 * @param objectBytes the largest result; 0 for no merges
 * @param delayMs how much later than before a record may expire, because an object expires with its newest record
 */
public record MergePolicy(long objectBytes, long delayMs) {
    static final int OBJECTS_MIN = 8;
    private static final int OBJECTS_MAX = 64;

    /** A merge lets a partition exceed its retention by at most this fraction. */
    private static final int RETENTION_PARTS = 20;

    /** The retention may be shortened later. */
    private static final long ARRIVALS_MAX_MS = 7 * 86_400_000L;

    public static MergePolicy of(RetentionPolicy retention, long objectBytes) {
        return new MergePolicy(
                Math.min(objectBytes, partOf(retention.retentionBytes())), partOf(retention.retentionMs()));
    }

    private static long partOf(long limit) {
        return limit < 0 ? Long.MAX_VALUE : limit / RETENTION_PARTS;
    }

    /** The oldest run of consecutive extents that is worth a merge; empty if there is none. */
    List<TierExtent> run(List<TierExtent> extents, Predicate<TierExtent> isEligible) {
        for (int from = 0; from + OBJECTS_MIN <= extents.size(); from++) {
            List<TierExtent> run =
                    longestRun(extents.subList(from, Math.min(extents.size(), from + OBJECTS_MAX)), isEligible);
            if (!run.isEmpty()) {
                return run;
            }
        }
        return List.of();
    }

    private List<TierExtent> longestRun(List<TierExtent> extents, Predicate<TierExtent> isEligible) {
        int count = 0;
        long bytes = 0;
        long largestBytes = 0;
        for (int i = 0; i < extents.size(); i++) {
            TierExtent next = extents.get(i);
            bytes += next.getSizeBytes();
            largestBytes = Math.max(largestBytes, next.getSizeBytes());
            if (bytes > objectBytes || !isEligible.test(next)) {
                break;
            }
            if (i + 1 >= OBJECTS_MIN && 2 * largestBytes <= bytes && keepsRetention(extents.subList(0, i + 1))) {
                count = i + 1;
            }
        }
        return List.copyOf(extents.subList(0, count));
    }

    /** Records without timestamps count from their arrival, so older timestamps beside them could make them expire early. */
    private boolean keepsRetention(List<TierExtent> run) {
        RetainedSegment merged = TierFormat.retained(TierFormat.summary(run).build());
        return run.stream().map(TierFormat::retained).allMatch(part -> {
            long laterMs = merged.newestTimestampMs() - part.newestTimestampMs();
            return laterMs >= 0
                    && laterMs <= delayMs
                    && merged.lastAppendMs() - part.lastAppendMs() <= Math.min(delayMs, ARRIVALS_MAX_MS);
        });
    }
}
