// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.offset;

import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The log start offsets and end offsets of some partitions at one moment. */
public final class LogRanges {
    /** September 2001 in epoch milliseconds. */
    private static final long LIKELY_TIMESTAMP = 1_000_000_000_000L;

    private final Map<TopicPartition, Long> starts;
    private final Map<TopicPartition, Long> ends;

    private LogRanges(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        this.starts = new TreeMap<>(starts);
        this.ends = ends;
    }

    /** Queries the leaders. */
    public static LogRanges of(Consumer consumer, Collection<TopicPartition> partitions) {
        return new LogRanges(consumer.beginningOffsets(partitions), consumer.endOffsets(partitions));
    }

    /** Queries the leaders for the starts only. */
    public static LogRanges upTo(Consumer consumer, Map<TopicPartition, Long> ends) {
        return new LogRanges(consumer.beginningOffsets(ends.keySet()), ends);
    }

    /** Returns the log start offset. */
    public long start(TopicPartition partition) {
        return Objects.requireNonNull(starts.get(partition));
    }

    /** Returns the end offset. */
    public long end(TopicPartition partition) {
        return Objects.requireNonNull(ends.get(partition));
    }

    /** Returns the wanted offset of each partition, moved into its log if necessary, with one warning if any was moved. */
    public Map<TopicPartition, Long> clamp(ToLongFunction<TopicPartition> wanted, Terminal terminal) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        List<String> moved = new ArrayList<>();
        for (TopicPartition partition : starts.keySet()) {
            long offset = wanted.applyAsLong(partition);
            long clamped = Math.min(end(partition), Math.max(start(partition), offset));
            offsets.put(partition, clamped);
            if (offset < clamped) {
                moved.add("offset " + offset + " is before the start of " + partition + "; using " + clamped);
            } else if (offset > clamped) {
                String hint =
                        offset < LIKELY_TIMESTAMP ? "" : " (for a time, write " + Instant.ofEpochMilli(offset) + ")";
                moved.add("offset " + offset + " is past the end of " + partition + "; using " + clamped + hint);
            }
        }
        if (!moved.isEmpty()) {
            terminal.warn(moved.get(0)
                    + (moved.size() == 1 ? "" : "; " + (moved.size() - 1) + " more partition(s) were adjusted"));
        }
        return offsets;
    }
}
