// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.OffsetRange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One step of a live tail: the newest page of what was written since the last step. The page keeps the cursor. */
final class RecordTail {
    /** So that a cursor fits into a query. */
    static final int PARTITIONS_MAX = 200;

    private static final String DELETED = "Some records were deleted before they were shown.";

    /**
     * The result of a step.
     *
     * @param items newest first
     * @param skipped the new offsets that did not fit into the page
     * @param isNewTopic whether the records of earlier steps belong to a deleted topic of the same name
     */
    record Step(
            List<RecordPreview> items, String cursor, long skipped, List<String> gaps, long held, boolean isNewTopic) {}

    private RecordTail() {}

    /** Takes the {@code cursor} of the last step. */
    static Step step(Selection selection, Query query) {
        if (selection.wantedCount() > PARTITIONS_MAX) {
            throw new ApiException(
                    ApiException.Kind.INVALID,
                    "a live view follows at most " + PARTITIONS_MAX + " partitions; enter one");
        }
        String topicId = HexFormat.of().formatHex(selection.topic().getTopicId().toByteArray());
        Cursor last = query.text("cursor").isEmpty()
                ? new Cursor(topicId, selection.topic().getPartitionsCount(), Map.of())
                : Cursor.parse(query.text("cursor"));
        boolean isNewTopic = !last.topicId().equals(topicId);
        Cursor from = isNewTopic ? new Cursor(topicId, 0, Map.of()) : last;
        List<String> gaps = new ArrayList<>(selection.gaps());
        if (isNewTopic) {
            gaps.add("The topic was deleted and created again.");
        }
        Map<Integer, Long> next = new TreeMap<>(from.next());
        Map<TopicPartition, OffsetRange> ranges = new TreeMap<>();
        selection.logs().forEach((partition, log) -> {
            long start = from.startIn(partition.partition(), log);
            if (start < log.start() && !gaps.contains(DELETED)) {
                gaps.add(DELETED);
            }
            if (log.clamp(start) < log.end()) {
                ranges.put(partition, new OffsetRange(log.clamp(start), log.end()));
            }
            next.put(partition.partition(), log.end());
        });
        RecordScan scan = new RecordScan(selection.consumer(), selection.decoder());
        List<RecordPreview> items = RecordPages.merge(scan, ranges, true, selection.wantedCount() > 1);
        if (scan.timedOut()) {
            gaps.add("A read timed out.");
        }
        long written = ranges.values().stream()
                .mapToLong(range -> range.end() - range.start())
                .sum();
        String cursor = new Cursor(topicId, from.firstAdded(), next).text();
        boolean isCut = items.size() == RecordScan.RECORDS_MAX || scan.timedOut();
        return new Step(items, cursor, isCut ? written - items.size() : 0, gaps, selection.held(), isNewTopic);
    }

    /**
     * Where a tail continues.
     *
     * @param firstAdded the first partition that did not exist when the tail began
     * @param next the next offset of each partition that a step has seen
     */
    private record Cursor(String topicId, int firstAdded, Map<Integer, Long> next) {
        private static final Pattern FORM = Pattern.compile("(.+)_(\\d+)_([^_]*)");

        /** Every record of an added partition is new. */
        long startIn(int partition, OffsetRange log) {
            return next.getOrDefault(partition, partition < firstAdded ? log.end() : log.start());
        }

        /** Such as {@code ID_2_0-a.1-7}. */
        String text() {
            return next.entrySet().stream()
                    .map(each -> each.getKey() + "-" + Long.toString(each.getValue(), Character.MAX_RADIX))
                    .collect(Collectors.joining(".", topicId + "_" + firstAdded + "_", ""));
        }

        static Cursor parse(String text) {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw invalid();
            }
            Map<Integer, Long> next = new TreeMap<>();
            try {
                for (String pair : parts.group(3).isEmpty()
                        ? new String[0]
                        : parts.group(3).split("\\.", -1)) {
                    int dash = pair.indexOf('-');
                    next.put(
                            Integer.parseInt(pair.substring(0, Math.max(0, dash))),
                            Long.parseLong(pair.substring(dash + 1), Character.MAX_RADIX));
                }
                return new Cursor(parts.group(1), Integer.parseInt(parts.group(2)), next);
            } catch (NumberFormatException malformed) {
                throw invalid();
            }
        }

        private static ApiException invalid() {
            return new ApiException(
                    ApiException.Kind.INVALID, "the cursor is not one that a step returned; reload the page");
        }
    }
}
