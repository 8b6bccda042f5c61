// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.Pack;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of the repository's history: packs and log start changes, each in the order in which they were read.
 *
 * @param interludes what lies between the gaps that the catalog has merged, in the form that the format reference gives;
 *     null if there are none
 */
public record Index(
        List<Pack> packs,
        List<LogStart> logStarts,
        @Nullable List<List<Long>> interludes) {
    public static final Index EMPTY = new Index(List.of(), List.of());

    /** The number of entries at which an index becomes an object of its own. */
    public static final int ENTRIES_TARGET = 32_768;

    /** From {@code seenMs} on, the source's log began at {@code offset}. */
    public record LogStart(int timelineId, long seenMs, long offset) {}

    public Index {
        packs = List.copyOf(packs);
        logStarts = List.copyOf(logStarts);
        interludes = interludes == null || interludes.isEmpty() ? null : List.copyOf(interludes);
    }

    /** Without interludes. */
    public Index(List<Pack> packs, List<LogStart> logStarts) {
        this(packs, logStarts, null);
    }

    /** The interludes, or an empty list. */
    public List<List<Long>> interludeEntries() {
        return interludes == null ? List.of() : interludes;
    }

    public int entries() {
        return logStarts.size()
                + interludeEntries().size()
                + packs.stream().mapToInt(pack -> pack.chunks().size()).sum();
    }

    /** Passes the timeline of each chunk and log start. */
    public void forEachTimelineId(IntConsumer action) {
        packs.forEach(pack -> pack.chunks().forEach(chunk -> action.accept(chunk.timelineId())));
        logStarts.forEach(start -> action.accept(start.timelineId()));
    }

    /** The chunks and log starts of some timelines, without the packs that have none. */
    public Index only(IntPredicate timelineIds) {
        return new Index(
                packs.stream()
                        .map(pack -> new Pack(
                                pack.key(),
                                pack.chunks().stream()
                                        .filter(chunk -> timelineIds.test(chunk.timelineId()))
                                        .toList()))
                        .filter(pack -> !pack.chunks().isEmpty())
                        .toList(),
                logStarts.stream()
                        .filter(start -> timelineIds.test(start.timelineId()))
                        .toList());
    }

    public Index plus(Index later) {
        return new Index(
                Stream.concat(packs.stream(), later.packs.stream()).toList(),
                Stream.concat(logStarts.stream(), later.logStarts.stream()).toList(),
                Stream.concat(interludeEntries().stream(), later.interludeEntries().stream())
                        .toList());
    }
}
