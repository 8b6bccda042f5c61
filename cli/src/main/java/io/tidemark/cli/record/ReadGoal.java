// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import java.util.Map;

/** How far to read: to the ends seen at the start, or for ever, and never more than so many records. */
public final class ReadGoal {
    private final Map<TopicPartition, Long> endOffsets;
    private final boolean endless;
    private long remaining;

    private ReadGoal(Map<TopicPartition, Long> endOffsets, boolean endless, long maxRecords) {
        this.endOffsets = endOffsets;
        this.endless = endless;
        this.remaining = maxRecords;
    }

    /** Reads up to {@code ends}, or past them if {@code endless}. */
    public static ReadGoal of(Map<TopicPartition, Long> ends, boolean endless, long maxRecords) {
        return new ReadGoal(endless ? Map.of() : ends, endless, maxRecords);
    }

    /** Reads the records that are still wanted up to later ends. */
    ReadGoal extendedTo(Map<TopicPartition, Long> ends) {
        return new ReadGoal(ends, false, remaining);
    }

    /** Whether fewer records than the maximum have counted. */
    boolean wantsMore() {
        return remaining > 0;
    }

    /** Whether a record that was read counts; counts it. */
    public boolean takes(ConsumerRecord record) {
        Long endOffset = endOffsets.get(new TopicPartition(record.topic(), record.partition()));
        if (remaining == 0 || (endOffset != null && record.offset() >= endOffset)) {
            return false;
        }
        remaining--;
        return true;
    }

    /** Whether reading is complete. */
    public boolean isReached(Consumer consumer) {
        if (remaining == 0) {
            return true;
        }
        return !endless
                && endOffsets.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }
}
