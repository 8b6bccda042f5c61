// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The model of a partition.
 *
 * @param entries by offset, including those that were removed
 * @param committed the offset of the history's group, or -1
 * @param ownCommit whether a client made that commit in this cluster, rather than a link
 * @param mayBeCopy whether a link may since have replaced an own commit with a copy of the same offset
 */
record Log(List<Entry> entries, long committed, boolean ownCommit, boolean mayBeCopy) {
    static final Log EMPTY = new Log(List.of(), -1, false);

    Log(List<Entry> entries, long committed, boolean ownCommit) {
        this(entries, committed, ownCommit, false);
    }

    int end() {
        return entries.size();
    }

    boolean has(int offset, Entry entry) {
        return offset < end() && entries.get(offset).equals(entry);
    }

    /** The offsets of another log's records that this one lacks, except those that may have been removed by a time. */
    IntStream lacks(Log other, long timeMs) {
        return IntStream.range(0, other.end())
                .filter(offset -> !has(offset, other.entries.get(offset))
                        && !other.entries.get(offset).isRemovable(timeMs));
    }

    /** This log, with the entries of a later state at the offsets where those may have been removed by a time. */
    Log withRemovalsOf(Log later, long timeMs) {
        List<Entry> merged = IntStream.range(0, end())
                .mapToObj(offset ->
                        offset < later.end() && later.entries.get(offset).isRemovable(timeMs)
                                ? later.entries.get(offset)
                                : entries.get(offset))
                .toList();
        return new Log(merged, committed, ownCommit, mayBeCopy);
    }

    IntStream lacks(Log other) {
        return lacks(other, System.currentTimeMillis());
    }
}
