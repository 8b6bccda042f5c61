// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Interlude;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What an index object refers to, in a small fraction of its size. The component names are part of the format.
 *
 * @param index the key of the index
 * @param periods each timeline of the index, in the period of its earliest entry
 * @param packs three numbers per pack: its epoch, its sequence and its size
 * @param sparse all entries of the timelines that have very few, so that their restore need not read the index; null if none
 * @param interludes the times that the index's interludes span; null if it has none
 */
record IndexSummary(
        String index,
        int entries,
        List<Period> periods,
        List<Long> packs,
        @Nullable Index sparse,
        @Nullable Window interludes) {
    private static final int SPARSE_ENTRIES_MAX = 8;

    /** Every restore reads all summaries, so they repeat at most one in this many entries. */
    private static final int SPARSE_RATIO = 256;

    private static final long PERIOD_MS = 600_000;

    /**
     * Timelines that have no entry in the index from before {@code fromMs}.
     *
     * @param timelines half-open ranges of ids, as pairs of a start and an end
     */
    record Period(long fromMs, List<Integer> timelines) {}

    /** The content of a summary object. */
    record Batch(List<IndexSummary> summaries) {}

    static IndexSummary of(String key, Index index) {
        SortedMap<Integer, Long> earliestMs = new TreeMap<>();
        List<Long> packs = new ArrayList<>();
        for (Pack pack : index.packs()) {
            Layout.ObjectId id = Layout.ObjectId.parse(pack.key()).orElseThrow();
            packs.addAll(List.of(id.epoch(), (long) id.sequence(), pack.sizeBytes()));
            pack.chunks()
                    .forEach(chunk ->
                            earliestMs.merge(chunk.timelineId(), chunk.arrival().firstMs(), Math::min));
        }
        index.logStarts().forEach(start -> earliestMs.merge(start.timelineId(), start.seenMs(), Math::min));

        SortedMap<Long, Long> fromMs = new TreeMap<>();
        Map<Long, List<Integer>> ranges = new HashMap<>();
        earliestMs.forEach((timeline, timeMs) -> {
            fromMs.merge(timeMs / PERIOD_MS, timeMs, Math::min);
            List<Integer> ids = ranges.computeIfAbsent(timeMs / PERIOD_MS, period -> new ArrayList<>());
            if (!ids.isEmpty() && ids.get(ids.size() - 1).equals(timeline)) {
                ids.set(ids.size() - 1, timeline + 1);
            } else {
                ids.addAll(List.of(timeline, timeline + 1));
            }
        });
        List<Period> periods = new ArrayList<>();
        fromMs.forEach((period, timeMs) -> periods.add(new Period(timeMs, Objects.requireNonNull(ranges.get(period)))));
        return new IndexSummary(key, index.entries(), periods, packs, sparseOf(index), interludesOf(index));
    }

    private static @Nullable Window interludesOf(Index index) {
        return index.interludeEntries().stream()
                .map(entry -> Interlude.of(entry).times())
                .reduce((one, other) ->
                        new Window(Math.min(one.firstMs(), other.firstMs()), Math.max(one.lastMs(), other.lastMs())))
                .orElse(null);
    }

    private static @Nullable Index sparseOf(Index index) {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        index.forEachTimelineId(id -> counts.merge(id, 1, Integer::sum));
        List<Map.Entry<Integer, Integer>> fewestFirst = counts.entrySet().stream()
                .filter(timeline -> timeline.getValue() <= SPARSE_ENTRIES_MAX)
                .sorted(Map.Entry.comparingByValue())
                .toList();
        BitSet chosen = new BitSet();
        int room = index.entries() / SPARSE_RATIO;
        for (Map.Entry<Integer, Integer> timeline : fewestFirst) {
            room -= timeline.getValue();
            chosen.set(timeline.getKey(), room >= 0);
        }
        return chosen.isEmpty() ? null : index.only(chosen::get);
    }

    /** The index's entries of these timelines and perhaps of others, if the summary has them all. */
    Optional<Index> entriesOf(BitSet timelines) {
        BitSet lacking = (BitSet) timelines.clone();
        Optional.ofNullable(sparse).ifPresent(known -> known.forEachTimelineId(lacking::clear));
        return lacking.isEmpty() ? Optional.ofNullable(sparse) : Optional.empty();
    }

    /** The timelines that may have an entry from this time or earlier. */
    BitSet timelinesBy(long timeMs) {
        BitSet ids = new BitSet();
        for (Period period : periods) {
            for (int i = 0; period.fromMs() <= timeMs && i < period.timelines().size(); i += 2) {
                ids.set(period.timelines().get(i), period.timelines().get(i + 1));
            }
        }
        return ids;
    }

    /** Passes the key and size of each pack. */
    void forEachPack(BiConsumer<String, Long> action) {
        for (int i = 0; i < packs.size(); i += 3) {
            action.accept(
                    new Layout.ObjectId(packs.get(i), packs.get(i + 1).intValue()).key(Layout.PACKS), packs.get(i + 2));
        }
    }
}
