// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record.internal;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.OffsetRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads one page of a partition's records, or of several partitions merged by timestamp. */
final class RecordPages {
    private static final int MERGED_PARTITIONS_MAX = 32;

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
        Consumer consumer = selection.consumer();
        Map<TopicPartition, OffsetRange> logs = selection.logs();
        int wantedCount = selection.wantedCount();
        Comparator<RecordPreview> byOffset = Comparator.comparingLong(RecordPreview::offset);
        Comparator<RecordPreview> order = wantedCount == 1
                ? byOffset
                : Comparator.comparingLong(RecordPreview::timestampMs).thenComparing(byOffset);
        List<String> gaps = new ArrayList<>(selection.gaps());
        var filled = logs.entrySet().stream()
                .filter(log -> !log.getValue().isEmpty())
                .toList();
        if (filled.size() > MERGED_PARTITIONS_MAX) {
            gaps.add("Only the first " + MERGED_PARTITIONS_MAX + " of " + filled.size()
                    + " partitions with records were read. Enter a partition to read another.");
            filled = filled.subList(0, MERGED_PARTITIONS_MAX);
        }
        RecordScan scan = new RecordScan(consumer, selection.decoder());
        List<RecordPreview> page = List.of();
        for (var log : filled) {
            OffsetRange range = narrow(consumer, log.getKey(), log.getValue(), start);
            List<RecordPreview> found =
                    start.isBackwards() ? scan.last(log.getKey(), range) : scan.first(log.getKey(), range);
            page = Stream.concat(page.stream(), found.stream())
                    .sorted(start.isBackwards() ? order.reversed() : order)
                    .limit(RecordScan.RECORDS_MAX)
                    .toList();
            if (scan.timedOut()) {
                gaps.add("The read timed out. Reload, or enter a partition and an offset.");
                break;
            }
        }
        return new Records(
                page,
                wantedCount == 1 ? logs.values().stream().findFirst().orElse(null) : null,
                gaps,
                selection.held());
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
