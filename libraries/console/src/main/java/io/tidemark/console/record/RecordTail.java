// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.LagCounts;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.v1.CommittedOffset;
import java.util.ArrayList;
import java.util.HashMap;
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
     * @param skipped the new records that did not fit into the page
     * @param isNewTopic whether the records of earlier steps belong to a deleted topic of the same name
     */
    record Step(
            List<RecordPreview> items, String cursor, long skipped, List<String> gaps, long held, boolean isNewTopic) {}

    private RecordTail() {}

    /** Takes the {@code cursor} of the last step. */
    static Step step(Selection selection, Query query, ClusterSource source) {
        if (selection.wantedCount() > PARTITIONS_MAX) {
            throw new ApiException(
                    ApiException.Kind.INVALID,
                    "a live view follows at most " + PARTITIONS_MAX + " partitions; enter one");
        }
        String topicId = HexFormat.of().formatHex(selection.topic().getTopicId().toByteArray());
        boolean isFirst = query.text("cursor").isEmpty();
        Cursor last = isFirst
                ? new Cursor(topicId, selection.topic().getPartitionsCount(), System.currentTimeMillis(), Map.of())
                : Cursor.parse(query.text("cursor"));
        boolean isNewTopic = !last.topicId().equals(topicId);
        Cursor from = isNewTopic ? new Cursor(topicId, 0, 0, Map.of()) : last;
        List<String> gaps = new ArrayList<>(selection.gaps());
        if (isNewTopic) {
            gaps.add("The topic was deleted and created again.");
        }
        Map<Integer, Long> next = new TreeMap<>(from.next());
        Map<TopicPartition, OffsetRange> ranges = new TreeMap<>();
        selection.logs().forEach((partition, log) -> {
            long start = isFirst ? log.end() : from.startIn(partition, log, selection.consumer());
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
        String cursor = new Cursor(topicId, from.firstAdded(), from.beganMs(), next).text();
        boolean isCut = items.size() == RecordScan.RECORDS_MAX || scan.timedOut();
        long skipped = isCut ? Math.max(0, records(selection, ranges, source) - items.size()) : 0;
        return new Step(items, cursor, skipped, gaps, selection.held(), isNewTopic);
    }

    /** Markers, and aborted and retracted records, are not skipped ones. */
    private static long records(Selection selection, Map<TopicPartition, OffsetRange> ranges, ClusterSource source) {
        Map<CommittedOffset, OffsetRange> starts = new HashMap<>();
        ranges.forEach((partition, range) -> starts.put(
                CommittedOffset.newBuilder()
                        .setTopicId(selection.topic().getTopicId())
                        .setPartition(partition.partition())
                        .setOffset(range.start())
                        .build(),
                range));
        LagCounts counts = source.lagCounts(List.copyOf(starts.keySet()));
        return starts.entrySet().stream()
                .mapToLong(
                        start -> counts.lag(start.getKey(), 0, start.getValue().end()))
                .sum();
    }

    /**
     * Where a tail continues.
     *
     * @param firstAdded the first partition that did not exist when the tail began
     * @param next the next offset of each partition that a step has seen
     */
    private record Cursor(String topicId, int firstAdded, long beganMs, Map<Integer, Long> next) {
        private static final Pattern FORM = Pattern.compile("(.+)_(\\d+)t(\\d+)_([^_]*)");

        /** Every record of an added partition is new. Of one that was offline at first, those since then are. */
        long startIn(TopicPartition partition, OffsetRange log, Consumer consumer) {
            Long known = next.get(partition.partition());
            if (known != null) {
                return known;
            }
            return partition.partition() < firstAdded
                    ? consumer.offsetForTime(partition, beganMs).orElse(log.end())
                    : log.start();
        }

        /** Such as {@code ID_2t1700000000000_0-a.1-7}. */
        String text() {
            return next.entrySet().stream()
                    .map(each -> each.getKey() + "-" + Long.toString(each.getValue(), Character.MAX_RADIX))
                    .collect(Collectors.joining(".", topicId + "_" + firstAdded + "t" + beganMs + "_", ""));
        }

        static Cursor parse(String text) {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw invalid();
            }
            Map<Integer, Long> next = new TreeMap<>();
            try {
                for (String pair : parts.group(4).isEmpty()
                        ? new String[0]
                        : parts.group(4).split("\\.", -1)) {
                    int dash = pair.indexOf('-');
                    next.put(
                            Integer.parseInt(pair.substring(0, Math.max(0, dash))),
                            Long.parseLong(pair.substring(dash + 1), Character.MAX_RADIX));
                }
                return new Cursor(
                        parts.group(1), Integer.parseInt(parts.group(2)), Long.parseLong(parts.group(3)), next);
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
