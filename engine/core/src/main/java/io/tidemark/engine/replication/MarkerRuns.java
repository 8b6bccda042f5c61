// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sparse index of transaction markers. Markers that lie close together in the log share one run, and a reader finds them by
 * scanning it. So the index's size depends on the log's, and not on the number of transactions. Immutable.
 */
public final class MarkerRuns {
    /** No markers. */
    public static final MarkerRuns NONE = of(List.of());

    /** The last run is apart, so that extending it copies nothing. */
    private final List<Run> earlier;

    private final @Nullable Run last;
    /** No run has more offsets than this between its first offset and its last marker. */
    private final long longest;

    /**
     * Neighbouring markers.
     *
     * @param firstOffset lowest first offset of their transactions
     * @param position bytes that had been appended before the first marker; only differences have a meaning
     */
    public record Run(long firstOffset, long firstMarkerOffset, long lastMarkerOffset, long position) {
        private long length() {
            return lastMarkerOffset - firstOffset;
        }
    }

    private MarkerRuns(List<Run> earlier, @Nullable Run last, long longest) {
        this.earlier = earlier;
        this.last = last;
        this.longest = longest;
    }

    /** An index of runs that are in log order. */
    public static MarkerRuns of(List<Run> runs) {
        int lastIndex = runs.size() - 1;
        return new MarkerRuns(
                List.copyOf(runs.subList(0, Math.max(0, lastIndex))),
                runs.isEmpty() ? null : runs.get(lastIndex),
                runs.stream().mapToLong(Run::length).max().orElse(0));
    }

    /** All runs, in log order. */
    public List<Run> all() {
        List<Run> runs = new ArrayList<>(earlier);
        if (last != null) {
            runs.add(last);
        }
        return runs;
    }

    /** The runs that can hold the marker of a transaction that begins below the offset and ends at or above it. */
    public List<Run> spanning(long offset) {
        List<Run> found = new ArrayList<>();
        int size = last == null ? 0 : earlier.size() + 1;
        for (int i = firstReaching(offset); i < size && get(i).lastMarkerOffset - longest < offset; i++) {
            Run run = get(i);
            if (run.firstOffset < offset && offset <= run.lastMarkerOffset) {
                found.add(run);
            }
        }
        return found;
    }

    MarkerRuns with(long firstOffset, long markerOffset, long position, long runBytes) {
        return with(new Run(firstOffset, markerOffset, markerOffset, position), runBytes);
    }

    MarkerRuns with(Run next, long runBytes) {
        boolean joins = last != null && next.position - last.position < runBytes;
        Run run = joins && last != null
                ? new Run(
                        Math.min(next.firstOffset, last.firstOffset),
                        Math.min(next.firstMarkerOffset, last.firstMarkerOffset),
                        next.lastMarkerOffset,
                        last.position)
                : next;
        return new MarkerRuns(joins ? earlier : all(), run, Math.max(longest, run.length()));
    }

    /** Without the runs that end below an offset. */
    MarkerRuns from(long offset) {
        if (last == null || get(0).lastMarkerOffset >= offset) {
            return this;
        }
        return of(all().stream().filter(run -> run.lastMarkerOffset >= offset).toList());
    }

    private Run get(int index) {
        return index < earlier.size() ? earlier.get(index) : Objects.requireNonNull(last);
    }

    /** Index of the first run that ends at or above the offset; that of the last run if none does. */
    private int firstReaching(long offset) {
        int low = 0;
        int high = earlier.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (earlier.get(middle).lastMarkerOffset < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
