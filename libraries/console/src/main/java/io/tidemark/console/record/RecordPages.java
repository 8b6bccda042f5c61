// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.OffsetRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads one page of a partition's records, or of several partitions merged by timestamp. */
final class RecordPages {
    private static final int PARTITIONS_MAX = 1_000;

    /** Of more partitions, the first or last timestamps decide which are read. */
    private static final int ALL_READ_MAX = 32;

    private enum From {
        NEWEST,
        OLDEST,
        OFFSET,
        BEFORE,
        TIME
    }

    private record Start(From from, long offset, long timeMs) {
        boolean isBackwards() {
            return from == From.NEWEST || from == From.BEFORE;
        }
    }

    /**
     * One page of records.
     *
     * @param range the readable part of the partition's log, if one partition was read
     * @param gaps why records may be missing
     * @param held the offsets after those that could be read, which open transactions hold back
     */
    record Records(List<RecordPreview> items, @Nullable OffsetRange range, List<String> gaps, long held) {}

    private RecordPages() {}

    static Records read(Selection selection, Query query) {
        Start start = new Start(
                query.choice("from", From.NEWEST),
                query.number("offset", Long.MAX_VALUE),
                query.number("time", Long.MAX_VALUE));
        Map<TopicPartition, OffsetRange> logs = selection.logs();
        List<String> gaps = new ArrayList<>(selection.gaps());
        var filled = logs.entrySet().stream()
                .filter(log -> !log.getValue().isEmpty())
                .toList();
        if (filled.size() > PARTITIONS_MAX) {
            gaps.add("Only the first " + PARTITIONS_MAX + " of " + filled.size()
                    + " partitions with records were read. Enter a partition to read another.");
            filled = filled.subList(0, PARTITIONS_MAX);
        }
        RecordScan scan = new RecordScan(selection.consumer(), selection.decoder());
        Map<TopicPartition, OffsetRange> ranges = new TreeMap<>();
        for (var log : filled) {
            if (!scan.isLate()) {
                ranges.put(log.getKey(), narrow(selection.consumer(), log.getKey(), log.getValue(), start));
            }
        }
        List<RecordPreview> page = merge(scan, ranges, start.isBackwards(), selection.wantedCount() > 1);
        if (scan.timedOut()) {
            gaps.add("The read timed out. Reload, or enter a partition and an offset.");
        }
        return new Records(
                page,
                selection.wantedCount() == 1
                        ? logs.values().stream().findFirst().orElse(null)
                        : null,
                gaps,
                selection.held());
    }

    /** The first page of these ranges, or the last one in descending order. */
    static List<RecordPreview> merge(
            RecordScan scan, Map<TopicPartition, OffsetRange> ranges, boolean backwards, boolean byTime) {
        Comparator<Long> direction = backwards ? Comparator.reverseOrder() : Comparator.naturalOrder();
        Comparator<RecordPreview> byOffset = Comparator.comparing(RecordPreview::offset, direction);
        Comparator<RecordPreview> order = byTime
                ? Comparator.comparing(RecordPreview::timestampMs, direction).thenComparing(byOffset)
                : byOffset;
        boolean isWide = ranges.size() > ALL_READ_MAX;
        Map<TopicPartition, Long> edges = isWide ? scan.edgeTimes(ranges, backwards) : Map.of();
        List<TopicPartition> partitions = isWide
                ? edges.entrySet().stream()
                        .sorted(Map.Entry.comparingByValue(direction))
                        .map(Map.Entry::getKey)
                        .toList()
                : List.copyOf(ranges.keySet());
        List<RecordPreview> page = List.of();
        for (TopicPartition partition : partitions) {
            boolean isDecided = isWide
                    && page.size() == RecordScan.RECORDS_MAX
                    && direction.compare(page.get(page.size() - 1).timestampMs(), edges.get(partition)) <= 0;
            if (isDecided || scan.timedOut()) {
                break;
            }
            OffsetRange range = Objects.requireNonNull(ranges.get(partition));
            List<RecordPreview> found = backwards ? scan.last(partition, range) : scan.first(partition, range);
            page = Stream.concat(page.stream(), found.stream())
                    .sorted(order)
                    .limit(RecordScan.RECORDS_MAX)
                    .toList();
        }
        return page;
    }

    private static OffsetRange narrow(Consumer consumer, TopicPartition partition, OffsetRange log, Start start) {
        return switch (start.from()) {
            case NEWEST, OLDEST -> log;
            case OFFSET -> new OffsetRange(log.clamp(start.offset()), log.end());
            case BEFORE -> new OffsetRange(log.start(), log.clamp(start.offset()));
            case TIME ->
                new OffsetRange(
                        consumer.offsetForTime(partition, start.timeMs()).orElse(log.end()), log.end());
        };
    }
}
