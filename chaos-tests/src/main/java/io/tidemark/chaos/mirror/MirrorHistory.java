// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.client.consumer.ConsumerRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** What clients observed of one partition on both clusters, and the invariants over it. Thread-safe. */
final class MirrorHistory {
    private static final int VIOLATIONS_MAX = 20;
    private static final int ROUNDING_MS = 2;

    /** A record, identified by the unique number in its value. */
    record Entry(long offset, long id, long timestampMs) {
        static Entry of(ConsumerRecord record) {
            return new Entry(
                    record.offset(),
                    ByteBuffer.wrap(Objects.requireNonNull(record.value())).getLong(),
                    record.timestampMs());
        }
    }

    private record Acknowledgement(long id, long timeMs) {}

    private final TreeMap<Long, Acknowledgement> acknowledged = new TreeMap<>();
    private final List<Entry> served = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private long processed;
    private long targetEnd;

    synchronized void acknowledged(long offset, long id, long timeMs) {
        require(
                acknowledged.put(offset, new Acknowledgement(id, timeMs)) == null,
                "offset " + offset + " was acknowledged twice");
    }

    /** The group is about to commit this position on the source. */
    synchronized void processed(long position) {
        processed = Math.max(processed, position);
    }

    /** A consumer of the target, which started at offset 0, received its next record. */
    synchronized void served(Entry entry) {
        served.add(entry);
    }

    synchronized int servedCount() {
        return served.size();
    }

    synchronized long acknowledgedFrom(long offset) {
        return acknowledged.tailMap(offset).size();
    }

    /** Checks a group offset of the target against the end offset that was read after it. Calls are sequential. */
    synchronized void checkGroup(long committed, long end) {
        require(
                committed <= end,
                "the target's group is at " + committed + ", ahead of its data, which ends at " + end);
        require(committed <= processed, "the target's group is at " + committed + ", but processed only " + processed);
        require(end >= targetEnd, "the target's end offset fell from " + targetEnd + " to " + end);
        targetEnd = end;
    }

    /** Checks the target's end offset against the source's high watermark that was read after it. */
    synchronized void checkCommitted(long end, long sourceEnd) {
        require(end <= sourceEnd, "the target ends at " + end + ", above the source's high watermark " + sourceEnd);
    }

    /** Checks a reported recovery point, as a time, against the target's end offset that was read after it. */
    synchronized void checkRecoveryPoint(long completeUntilMs, long end) {
        var missing = acknowledged.ceilingEntry(end);
        if (missing != null) {
            long earlyMs = completeUntilMs - missing.getValue().timeMs();
            require(
                    earlyMs <= ROUNDING_MS,
                    "the target lacks offset " + missing.getKey() + ", acknowledged " + earlyMs
                            + " ms before its recovery point");
        }
    }

    /** Checks the final logs: the source's, and the target's below the fork. */
    synchronized void checkLogs(List<Entry> source, List<Entry> target) {
        checkPrefix("the records that the target served", served, "its final log", target);
        checkPrefix("the target's log", target, "the source's", source);
        acknowledged.forEach((offset, write) -> require(
                offset < source.size() && source.get(offset.intValue()).id() == write.id(),
                "the source lost acknowledged offset " + offset));
    }

    synchronized void checkPrefix(String name, List<Entry> prefix, String logName, List<Entry> log) {
        int index = Arrays.mismatch(prefix.toArray(), log.toArray());
        if (index >= 0 && index < prefix.size()) {
            require(
                    false,
                    "not a prefix: " + prefix.get(index) + " in " + name + ", but "
                            + (index < log.size() ? log.get(index) : "nothing") + " in " + logName);
        }
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    private void require(boolean holds, String violation) {
        if (!holds && violations.size() < VIOLATIONS_MAX) {
            violations.add(violation);
        }
    }
}
