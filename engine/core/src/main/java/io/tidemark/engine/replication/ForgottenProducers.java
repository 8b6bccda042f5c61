// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.engine.replication.ProducerStates.Batch;
import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ids of the producers whose state a copy has given up before it expired. It holds ranges, so it can include other ids
 * too, but it never omits one. A range expires when the last of its producers would have. Owned by one thread.
 */
final class ForgottenProducers {
    static final int RANGES_MAX = 1_024;

    /** A cluster issues ids in blocks of this size, and another cluster's ids can lie between two blocks. */
    private static final long BLOCK = 1_000;

    /** Ascending and disjoint. */
    private final List<Range> ranges = new ArrayList<>(0);

    /** No range has an earlier time. */
    private long earliestMs = Long.MAX_VALUE;

    /** Both ids are included. The time is the latest arrival of a batch, in epoch milliseconds. */
    private record Range(long firstId, long lastId, long arrivalMs) {
        Range join(Range other) {
            return new Range(
                    Math.min(firstId, other.firstId),
                    Math.max(lastId, other.lastId),
                    Math.max(arrivalMs, other.arrivalMs));
        }

        boolean fitsBlock() {
            return Long.compareUnsigned(lastId - firstId, BLOCK) < 0;
        }
    }

    int size() {
        return ranges.size();
    }

    boolean mayInclude(long producerId) {
        int at = firstReaching(producerId);
        return at < ranges.size() && ranges.get(at).firstId <= producerId;
    }

    void add(long producerId, long arrivalMs) {
        earliestMs = Math.min(earliestMs, arrivalMs);
        Range added = new Range(producerId, producerId, arrivalMs);
        int at = firstReaching(producerId);
        if (mayInclude(producerId)
                || (at < ranges.size() && ranges.get(at).join(added).fitsBlock())) {
            ranges.set(at, ranges.get(at).join(added));
        } else if (at > 0 && ranges.get(at - 1).join(added).fitsBlock()) {
            ranges.set(at - 1, ranges.get(at - 1).join(added));
        } else {
            ranges.add(at, added);
            if (ranges.size() > RANGES_MAX) {
                joinClosest();
            }
        }
    }

    void expireArrivedBy(long timeMs) {
        if (earliestMs <= timeMs) {
            ranges.removeIf(range -> range.arrivalMs <= timeMs);
            earliestMs = ranges.stream().mapToLong(Range::arrivalMs).min().orElse(Long.MAX_VALUE);
        }
    }

    /** Each range as an entry without a producer id, so that it is stored and transferred with the producers. */
    Stream<Snapshot> entries() {
        return ranges.stream()
                .map(range -> new Snapshot(
                        RecordBatch.NO_PRODUCER_ID,
                        (short) 0,
                        List.of(new Batch(0, 0, range.firstId), new Batch(0, 0, range.lastId)),
                        range.arrivalMs));
    }

    /** Takes the next of the {@link #entries}. */
    void restore(Snapshot entry) {
        List<Batch> bounds = entry.batches();
        ranges.add(new Range(bounds.get(0).baseOffset(), bounds.get(1).baseOffset(), entry.lastArrivalMs()));
        earliestMs = Math.min(earliestMs, entry.lastArrivalMs());
    }

    /** The index of the first range that ends at or above the id. */
    private int firstReaching(long producerId) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ranges.get(middle).lastId < producerId) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void joinClosest() {
        int closest = 1;
        for (int at = 2; at < ranges.size(); at++) {
            if (Long.compareUnsigned(gapBefore(at), gapBefore(closest)) < 0) {
                closest = at;
            }
        }
        Range removed = ranges.remove(closest);
        ranges.set(closest - 1, ranges.get(closest - 1).join(removed));
    }

    private long gapBefore(int at) {
        return ranges.get(at).firstId - ranges.get(at - 1).lastId;
    }
}
