// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads one page of a partition's records, or of several partitions merged by timestamp. Thread-safe. */
public final class RecordBrowser {
    private static final int MERGED_PARTITIONS_MAX = 32;
    private static final int CONCURRENT_READS_MAX = 2;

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
     * @param range the partition's log, if one partition was read
     * @param gaps why records may be missing
     */
    record Records(List<RecordPreview> items, @Nullable OffsetRange range, List<String> gaps) {}

    private final ClusterSource source;
    private final Semaphore reads = new Semaphore(CONCURRENT_READS_MAX);

    public RecordBrowser(ClusterSource source) {
        this.source = source;
    }

    /** Takes {@code name}, and optionally {@code partition} and {@code from} with {@code offset} or {@code time}. */
    public Object read(Query query) {
        Start start = new Start(
                query.choice("from", From.NEWEST),
                query.number("offset", Long.MAX_VALUE),
                query.number("time", Long.MAX_VALUE));
        TopicDescription topic = source.topic(query.required("name"));
        List<PartitionRecord> wanted = query.has("partition")
                ? List.of(topic.getPartitions((int) query.number("partition", topic.getPartitionsCount() - 1L)))
                : topic.getPartitionsList();
        List<TopicPartition> online = wanted.stream()
                .filter(partition -> partition.getLeader() >= 0)
                .map(partition -> new TopicPartition(topic.getName(), partition.getPartition()))
                .toList();
        if (!reads.tryAcquire()) {
            throw new ApiException(ApiException.Kind.BUSY, "other records are still being read");
        }
        try (Consumer consumer = source.newConsumer()) {
            return merge(consumer, OffsetRange.lookUp(consumer, online), start, wanted.size());
        } finally {
            reads.release();
        }
    }

    private static Records merge(
            Consumer consumer, Map<TopicPartition, OffsetRange> logs, Start start, int wantedCount) {
        Comparator<RecordPreview> byOffset = Comparator.comparingLong(RecordPreview::offset);
        Comparator<RecordPreview> order = wantedCount == 1
                ? byOffset
                : Comparator.comparingLong(RecordPreview::timestampMs).thenComparing(byOffset);
        List<String> gaps = new ArrayList<>();
        if (logs.size() < wantedCount) {
            gaps.add("Offline partitions were not read: " + (wantedCount - logs.size()) + " of " + wantedCount + ".");
        }
        var filled = logs.entrySet().stream()
                .filter(log -> !log.getValue().isEmpty())
                .toList();
        if (filled.size() > MERGED_PARTITIONS_MAX) {
            gaps.add("Only the first " + MERGED_PARTITIONS_MAX + " of " + filled.size()
                    + " partitions with records were read. Enter a partition to read another.");
            filled = filled.subList(0, MERGED_PARTITIONS_MAX);
        }
        RecordScan scan = new RecordScan(consumer);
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
                page, wantedCount == 1 ? logs.values().stream().findFirst().orElse(null) : null, gaps);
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
