// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.console.schema.RecordDecoder;
import io.tidemark.console.source.OffsetRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the first or last records of offset ranges, within one deadline. Results are in offset order and skip no record. */
final class RecordScan {
    static final int RECORDS_MAX = 50;

    private static final Duration POLL = Duration.ofMillis(20);
    private static final long TIMEOUT_MS = 10_000;

    private final Consumer consumer;
    private final RecordDecoder decoder;
    private final long deadlineMs = MonotonicClock.nowMs() + TIMEOUT_MS;
    private boolean timedOut;

    /** The consumer must return one record per poll. */
    RecordScan(Consumer consumer, RecordDecoder decoder) {
        this.decoder = decoder;
        this.consumer = consumer;
    }

    boolean timedOut() {
        return timedOut;
    }

    /** Whether the deadline has passed, which {@link #timedOut} then reports. */
    boolean isLate() {
        timedOut |= MonotonicClock.nowMs() >= deadlineMs;
        return timedOut;
    }

    /** Null if the range has no record, or the read timed out. */
    @Nullable
    ConsumerRecord firstRecord(TopicPartition partition, OffsetRange range) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, range.start());
        while (consumer.position(partition) < range.end() && !isLate()) {
            List<ConsumerRecord> polled = consumer.poll(POLL);
            if (!polled.isEmpty()) {
                return polled.get(0).offset() < range.end() ? polled.get(0) : null;
            }
        }
        return null;
    }

    /** The timestamp of the first or last record of each range that has one. It reads the partitions together. */
    Map<TopicPartition, Long> edgeTimes(Map<TopicPartition, OffsetRange> ranges, boolean last) {
        Map<TopicPartition, Long> times = new HashMap<>();
        Map<TopicPartition, OffsetRange> left = new HashMap<>(ranges);
        // A range can end with transaction markers, or with records that are hidden.
        for (long window = 2; !left.isEmpty() && !isLate(); window = Math.min(window, Long.MAX_VALUE / 8) * 8) {
            long width = last ? window : Long.MAX_VALUE;
            Map<TopicPartition, OffsetRange> windows = new HashMap<>();
            left.forEach((partition, range) ->
                    windows.put(partition, new OffsetRange(range.clamp(range.end() - width), range.end())));
            readTimes(new HashMap<>(windows), last, times);
            windows.forEach((partition, read) -> left.computeIfPresent(
                    partition,
                    (same, range) -> times.containsKey(partition) || read.start() == range.start()
                            ? null
                            : new OffsetRange(range.start(), read.start())));
        }
        return times;
    }

    private void readTimes(Map<TopicPartition, OffsetRange> unread, boolean last, Map<TopicPartition, Long> times) {
        consumer.assign(List.copyOf(unread.keySet()));
        unread.forEach((partition, range) -> consumer.seek(partition, range.start()));
        while (!unread.isEmpty() && !isLate()) {
            List<ConsumerRecord> polled = consumer.poll(POLL);
            for (ConsumerRecord record : polled) {
                TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                OffsetRange range = unread.get(partition);
                if (range != null && record.offset() < range.end()) {
                    times.put(partition, record.timestampMs());
                }
                if (range != null && (!last || record.offset() + 1 >= range.end())) {
                    unread.remove(partition);
                    consumer.pause(List.of(partition));
                }
            }
            if (polled.isEmpty()) {
                unread.entrySet()
                        .removeIf(each -> consumer.position(each.getKey())
                                >= each.getValue().end());
            }
        }
        consumer.resume(consumer.paused());
    }

    List<RecordPreview> first(TopicPartition partition, OffsetRange range) {
        return read(partition, range, true);
    }

    /** Compaction leaves gaps between offsets, so this reads backwards in windows of doubling size. */
    List<RecordPreview> last(TopicPartition partition, OffsetRange range) {
        List<RecordPreview> found = new ArrayList<>();
        long upper = range.end();
        while (upper > range.start() && found.size() < RECORDS_MAX) {
            long lower = range.clamp(upper - Math.max(RECORDS_MAX, range.end() - upper));
            List<RecordPreview> window = read(partition, new OffsetRange(lower, upper), false);
            if (timedOut) {
                break;
            }
            found.addAll(0, window);
            upper = lower;
        }
        return found.subList(Math.max(0, found.size() - RECORDS_MAX), found.size());
    }

    private List<RecordPreview> read(TopicPartition partition, OffsetRange range, boolean stopWhenFull) {
        Deque<RecordPreview> found = new ArrayDeque<>();
        consumer.assign(List.of(partition));
        consumer.seek(partition, range.start());
        while (consumer.position(partition) < range.end() && !(stopWhenFull && found.size() == RECORDS_MAX)) {
            if (isLate()) {
                break;
            }
            for (ConsumerRecord record : consumer.poll(POLL)) {
                if (record.offset() < range.end()) {
                    found.addLast(RecordPreview.of(record, decoder));
                }
                if (found.size() > RECORDS_MAX) {
                    found.removeFirst();
                }
            }
        }
        return List.copyOf(found);
    }
}
