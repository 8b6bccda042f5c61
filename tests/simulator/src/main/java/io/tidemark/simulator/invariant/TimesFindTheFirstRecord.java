// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Operation.Function;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.ReplicaLog;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.history.Step;
import io.tidemark.simulator.history.StoredRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A lookup by timestamp returns the first record at or after that time, as a full log scan would. If it returns none, every
 * record acknowledged before the request is older.
 */
public final class TimesFindTheFirstRecord implements RunInvariant {
    /** Stateless. */
    public TimesFindTheFirstRecord() {}

    @Override
    public List<String> violations(RunRecord run) {
        Map<Integer, ReplicaLog> logs = new HashMap<>();
        // The first matching record is unknown for a log whose start was deleted.
        run.replicas().stream()
                .filter(log -> !run.history().isTrimmed(log.partition()))
                .forEach(log -> logs.merge(log.partition(), log, TimesFindTheFirstRecord::longer));
        Map<Integer, NavigableMap<Long, Long>> firsts = new HashMap<>();
        logs.forEach((partition, log) -> firsts.put(partition, firstByTime(log)));
        Map<Integer, NavigableMap<Long, Long>> acknowledged = acknowledged(run);
        List<String> found = new ArrayList<>();
        for (Operation operation : run.history().operations(Function.TIME)) {
            Step.Listed listed = operation.outcome() == Outcome.OK
                    ? (Step.Listed) operation.steps().get(0)
                    : null;
            if (listed == null || !firsts.containsKey(listed.partition())) {
                continue;
            }
            Map.Entry<Long, Long> first = firsts.get(listed.partition()).ceilingEntry(listed.timestampMs());
            long expected = first == null ? -1 : first.getValue();
            Map.Entry<Long, Long> sure = acknowledged
                    .getOrDefault(listed.partition(), new TreeMap<>())
                    .lowerEntry(operation.invokedNanos());
            boolean wasThere = sure != null && expected >= 0 && expected <= sure.getValue();
            if (listed.offset() >= 0 ? listed.offset() != expected : wasThere) {
                found.add("wrong time: " + operation + ", expected " + expected);
            }
        }
        return found;
    }

    /** Picks the longer log, since an out-of-sync replica may lack the tail. */
    private static ReplicaLog longer(ReplicaLog one, ReplicaLog other) {
        return one.endOffset() >= other.endOffset() ? one : other;
    }

    /** Maps each new maximum timestamp in the log to the offset of the record that first reaches it. */
    private static NavigableMap<Long, Long> firstByTime(ReplicaLog log) {
        NavigableMap<Long, Long> firsts = new TreeMap<>();
        long highest = Long.MIN_VALUE;
        for (StoredRecord record : log.records()) {
            if (record.timestampMs() > highest) {
                highest = record.timestampMs();
                firsts.put(highest, record.offset());
            }
        }
        return firsts;
    }

    /** Maps each completion time to the highest offset acknowledged by then, per partition. */
    private static Map<Integer, NavigableMap<Long, Long>> acknowledged(RunRecord run) {
        Map<Integer, NavigableMap<Long, Long>> byPartition = new HashMap<>();
        run.history().sends().stream().filter(send -> send.isPlaced()).forEach(send -> {
            NavigableMap<Long, Long> known = byPartition.computeIfAbsent(send.partition(), unused -> new TreeMap<>());
            Map.Entry<Long, Long> before = known.floorEntry(send.completedNanos());
            long highest = before == null ? send.offset() : Math.max(before.getValue(), send.offset());
            known.put(send.completedNanos(), highest);
        });
        return byPartition;
    }
}
