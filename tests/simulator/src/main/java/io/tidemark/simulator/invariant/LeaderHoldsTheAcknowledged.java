// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.ReplicaLog;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.history.SendOperation;
import io.tidemark.simulator.history.StoredBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A leader's log contains every previously acknowledged offset that was written in its leader epoch or an earlier one. This
 * detects a loss even if a later leader repairs it. The exception is an old record that a later leader may have committed:
 * a stale leader that does not know of its successor yet need not have it.
 */
public final class LeaderHoldsTheAcknowledged implements RunInvariant {
    /** Stateless. */
    public LeaderHoldsTheAcknowledged() {}

    @Override
    public List<String> violations(RunRecord run) {
        Map<Integer, NavigableMap<Long, Integer>> epochs = epochsByOffset(run);
        List<SendOperation> sends = new ArrayList<>(run.history().sends().stream()
                .filter(send -> send.isPlaced() && epochs.containsKey(send.partition()))
                .toList());
        sends.sort(Comparator.comparingLong(SendOperation::completedNanos));
        Map<Integer, NavigableMap<Integer, SendOperation>> acknowledged = new HashMap<>();
        Map<Integer, NavigableMap<Integer, Long>> starts = earliestStarts(run);
        List<String> found = new ArrayList<>();
        int next = 0;
        for (NodeSample sample : run.samples()) {
            while (next < sends.size() && sends.get(next).completedNanos() < sample.timeNanos()) {
                SendOperation send = sends.get(next++);
                Map.Entry<Long, Integer> epoch =
                        epochs.getOrDefault(send.partition(), new TreeMap<>()).floorEntry(send.offset());
                if (epoch != null) {
                    acknowledged
                            .computeIfAbsent(send.partition(), unused -> new TreeMap<>())
                            .merge(
                                    epoch.getValue(),
                                    send,
                                    (one, other) -> one.offset() >= other.offset() ? one : other);
                }
            }
            check(sample, acknowledged, starts, found);
        }
        return found;
    }

    private static void check(
            NodeSample sample,
            Map<Integer, NavigableMap<Integer, SendOperation>> acknowledged,
            Map<Integer, NavigableMap<Integer, Long>> starts,
            List<String> found) {
        for (PartitionSample partition : sample.partitions()) {
            NavigableMap<Integer, SendOperation> highest = acknowledged.get(partition.partition());
            Map.Entry<Integer, SendOperation> last =
                    highest == null ? null : highest.floorEntry(partition.leaderEpoch());
            if (partition.isLeader()
                    && last != null
                    && partition.offsets().logEnd() <= last.getValue().offset()
                    && precedesLaterLeaders(last.getValue(), partition, starts)) {
                found.add("leader node " + sample.nodeId() + " lacks " + last.getValue() + ", written in leader epoch "
                        + last.getKey() + ": " + partition);
            }
        }
    }

    /** Whether the send was acknowledged before any later leader could have committed it. */
    private static boolean precedesLaterLeaders(
            SendOperation send, PartitionSample partition, Map<Integer, NavigableMap<Integer, Long>> starts) {
        return starts
                .getOrDefault(partition.partition(), new TreeMap<>())
                .tailMap(partition.leaderEpoch(), false)
                .values()
                .stream()
                .allMatch(startNanos -> send.completedNanos() <= startNanos);
    }

    /** By partition and leader epoch, the time of the leader's last sample before it led. */
    private static Map<Integer, NavigableMap<Integer, Long>> earliestStarts(RunRecord run) {
        Map<Integer, NavigableMap<Integer, Long>> starts = new HashMap<>();
        Map<Integer, Long> previousNanos = new HashMap<>();
        for (NodeSample sample : run.samples()) {
            long startNanos = previousNanos.getOrDefault(sample.nodeId(), 0L);
            sample.partitions().stream().filter(PartitionSample::isLeader).forEach(partition -> starts.computeIfAbsent(
                            partition.partition(), unused -> new TreeMap<>())
                    .putIfAbsent(partition.leaderEpoch(), startNanos));
            previousNanos.put(sample.nodeId(), sample.timeNanos());
        }
        return starts;
    }

    private static Map<Integer, NavigableMap<Long, Integer>> epochsByOffset(RunRecord run) {
        Map<Integer, NavigableMap<Long, Integer>> epochs = new HashMap<>();
        for (ReplicaLog log : run.replicas()) {
            NavigableMap<Long, Integer> starts = epochs.computeIfAbsent(log.partition(), unused -> new TreeMap<>());
            for (StoredBatch batch : log.batches()) {
                starts.putIfAbsent(batch.baseOffset(), batch.leaderEpoch());
            }
        }
        return epochs;
    }
}
