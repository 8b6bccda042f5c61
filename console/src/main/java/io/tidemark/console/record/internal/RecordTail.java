// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record.internal;

import io.tidemark.client.TopicPartition;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One step of a live tail: the newest page of what was written since the last step. The page keeps the cursor. */
final class RecordTail {
    /** So that a cursor fits into a query. */
    static final int PARTITIONS_MAX = 200;

    /**
     * The result of a step.
     *
     * @param items newest first
     * @param cursor pairs of a partition and its next offset, such as {@code 0-a.1-7}
     * @param skipped the new offsets that did not fit into the page
     */
    record Step(List<RecordPreview> items, String cursor, long skipped, List<String> gaps, long held) {}

    private RecordTail() {}

    /** Takes the {@code cursor} of the last step. A partition that is not in it starts at its end. */
    static Step step(Selection selection, Query query) {
        if (selection.wantedCount() > PARTITIONS_MAX) {
            throw new ApiException(
                    ApiException.Kind.INVALID,
                    "a live view follows at most " + PARTITIONS_MAX + " partitions; enter one");
        }
        Map<Integer, Long> next = parse(query.text("cursor"));
        Map<TopicPartition, OffsetRange> ranges = new TreeMap<>();
        selection.logs().forEach((partition, log) -> {
            long start = log.clamp(next.getOrDefault(partition.partition(), log.end()));
            if (start < log.end()) {
                ranges.put(partition, new OffsetRange(start, log.end()));
            }
            next.put(partition.partition(), log.end());
        });
        RecordScan scan = new RecordScan(selection.consumer(), selection.decoder());
        List<RecordPreview> items = RecordPages.merge(scan, ranges, true, selection.wantedCount() > 1);
        List<String> gaps = new ArrayList<>(selection.gaps());
        if (scan.timedOut()) {
            gaps.add("A read timed out.");
        }
        long written = ranges.values().stream()
                .mapToLong(range -> range.end() - range.start())
                .sum();
        String cursor = next.entrySet().stream()
                .map(each -> each.getKey() + "-" + Long.toString(each.getValue(), Character.MAX_RADIX))
                .collect(Collectors.joining("."));
        boolean isCut = items.size() == RecordScan.RECORDS_MAX || scan.timedOut();
        return new Step(items, cursor, isCut ? written - items.size() : 0, gaps, selection.held());
    }

    private static Map<Integer, Long> parse(String cursor) {
        Map<Integer, Long> next = new TreeMap<>();
        try {
            for (String pair : cursor.isEmpty() ? new String[0] : cursor.split("\\.", -1)) {
                int dash = pair.indexOf('-');
                next.put(
                        Integer.parseInt(pair.substring(0, Math.max(0, dash))),
                        Long.parseLong(pair.substring(dash + 1), Character.MAX_RADIX));
            }
        } catch (NumberFormatException invalid) {
            throw new ApiException(
                    ApiException.Kind.INVALID, "the cursor is not one that a step returned; reload the page");
        }
        return next;
    }
}
