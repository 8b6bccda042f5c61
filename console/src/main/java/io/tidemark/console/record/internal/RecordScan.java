// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record.internal;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.console.schema.internal.RecordDecoder;
import io.tidemark.console.source.OffsetRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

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
            if (MonotonicClock.nowMs() >= deadlineMs) {
                timedOut = true;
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
