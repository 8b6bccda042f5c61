// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.Query;
import io.tidemark.console.schema.Decoding;
import io.tidemark.console.source.OffsetRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One step of a search, which reads the partitions in turn, each from its oldest record. The server keeps nothing between steps:
 * the page sends the cursor back to continue, and cancels the search by not doing so.
 */
final class RecordSearch {
    static final int MATCHES_MAX = RecordScan.RECORDS_MAX;

    private static final Duration POLL = Duration.ofMillis(20);
    private static final long STEP_MS = 1_000;

    /** A step that has yet to advance waits this long, since a read from an object store can be slow. */
    private static final long STALLED_MS = 10_000;

    private static final int PROGRESS_MAX = 1_000;

    /**
     * Where a search continues.
     *
     * @param end the partition's end when the search reached it, so that new records cannot keep it there; 0 if it has not
     */
    record Cursor(int partition, long offset, long end) {}

    /**
     * The result of a step.
     *
     * @param next null if the search is complete
     * @param progress thousandths of the offsets that are behind the cursor
     * @param undecoded the records that did not match and could be searched only raw, for the reason in {@code problem}
     */
    record Step(
            List<RecordPreview> items,
            @Nullable Cursor next,
            int progress,
            int scanned,
            int undecoded,
            @Nullable String problem,
            List<String> gaps,
            long held) {}

    private final Selection selection;
    private final Consumer consumer;
    private final RecordFilter filter;
    private final OffsetRange offsets;
    private final long fromMs;
    private final long untilMs;
    private final long startMs = MonotonicClock.nowMs();
    private final List<RecordPreview> matches = new ArrayList<>();
    private boolean hasAdvanced;
    private int scanned;
    private int undecoded;
    private @Nullable String problem;

    private RecordSearch(Selection selection, Query query) {
        this.selection = selection;
        this.consumer = selection.consumer();
        filter = new RecordFilter(query.text("key"), query.text("text"));
        long lastOffset = query.has("lastOffset") ? query.number("lastOffset", Long.MAX_VALUE) : Long.MAX_VALUE;
        offsets = new OffsetRange(
                query.number("firstOffset", Long.MAX_VALUE), Math.min(lastOffset, Long.MAX_VALUE - 1) + 1);
        fromMs = query.has("fromTime") ? query.number("fromTime", Long.MAX_VALUE) : Long.MIN_VALUE;
        untilMs = query.has("untilTime") ? query.number("untilTime", Long.MAX_VALUE) : Long.MAX_VALUE;
        if (lastOffset < offsets.start() || untilMs < fromMs) {
            throw new ApiException(
                    ApiException.Kind.INVALID, "a range ends before it starts; swap its offsets or times");
        }
    }

    /**
     * Takes {@code key}, {@code text}, the inclusive bounds {@code firstOffset}, {@code lastOffset}, {@code fromTime} and {@code
     * untilTime}, and a cursor as {@code nextPartition}, {@code nextOffset} and {@code nextEnd}. All are optional.
     */
    static Step step(Selection selection, Query query) {
        return new RecordSearch(selection, query)
                .run(new Cursor(
                        (int) query.number("nextPartition", Integer.MAX_VALUE),
                        query.number("nextOffset", Long.MAX_VALUE),
                        query.number("nextEnd", Long.MAX_VALUE)));
    }

    private Step run(Cursor start) {
        Cursor next = null;
        // Sums of offsets can exceed a long.
        double total = 0;
        double behind = 0;
        for (Map.Entry<TopicPartition, OffsetRange> log : selection.logs().entrySet()) {
            int number = log.getKey().partition();
            OffsetRange range = new OffsetRange(
                    log.getValue().clamp(offsets.start()), log.getValue().clamp(offsets.end()));
            total += (double) (range.end() - range.start());
            if (next != null) {
                continue;
            }
            if (number >= start.partition() && !range.isEmpty()) {
                next = search(log.getKey(), range, number == start.partition() ? start : new Cursor(number, 0, 0));
            }
            behind += (double) ((next == null ? range.end() : range.clamp(next.offset)) - range.start());
        }
        if (next != null && !hasAdvanced) {
            throw new ApiException(
                    ApiException.Kind.UNAVAILABLE,
                    "partition " + next.partition + " returned no records for " + STALLED_MS / 1_000
                            + " s; check its leader");
        }
        int progress = next == null ? PROGRESS_MAX : (int) Math.min(PROGRESS_MAX - 1, PROGRESS_MAX * behind / total);
        return new Step(matches, next, progress, scanned, undecoded, problem, selection.gaps(), selection.held());
    }

    /** Returns null at the end of the partition's range. */
    private @Nullable Cursor search(TopicPartition partition, OffsetRange range, Cursor cursor) {
        if (isOver()) {
            return cursor;
        }
        boolean isNew = cursor.end == 0;
        long end = isNew ? range.end() : range.clamp(cursor.end);
        long position = range.clamp(cursor.offset);
        if (isNew && fromMs > 0) {
            // Timestamps need not ascend, so only the start of the range can be looked up.
            position =
                    Math.max(position, consumer.offsetForTime(partition, fromMs).orElse(end));
        }
        if (position < end) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, position);
        }
        while (position < end) {
            if (isOver()) {
                return new Cursor(partition.partition(), position, end);
            }
            for (ConsumerRecord record : consumer.poll(POLL)) {
                if (record.offset() < end) {
                    examine(record);
                }
            }
            long reached = consumer.position(partition);
            hasAdvanced |= reached > position;
            position = reached;
        }
        hasAdvanced = true;
        return null;
    }

    private boolean isOver() {
        return matches.size() >= MATCHES_MAX
                || MonotonicClock.nowMs() - startMs >= (hasAdvanced ? STEP_MS : STALLED_MS);
    }

    private void examine(ConsumerRecord record) {
        scanned++;
        if (record.timestampMs() < fromMs || record.timestampMs() > untilMs) {
            return;
        }
        Decoding key = filter.needsKey() ? selection.decoder().key(record.topic(), record.key()) : null;
        boolean hasKey = filter.matchesKey(record.key(), key);
        Decoding value =
                hasKey && filter.needsValue() ? selection.decoder().value(record.topic(), record.value()) : null;
        if (hasKey && filter.matchesText(record, key, value)) {
            matches.add(RecordPreview.of(record, selection.decoder()));
            return;
        }
        String failure =
                value != null && value.problem() != null ? value.problem() : key == null ? null : key.problem();
        if (failure != null) {
            undecoded++;
            problem = failure;
        }
    }
}
